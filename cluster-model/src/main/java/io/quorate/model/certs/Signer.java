package io.quorate.model.certs;

import io.quorate.model.machine.MachineSignatures;
import io.quorate.model.secret.RandomBytes;
import io.quorate.proto.tls.QuorateRoot;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** Generates keys (ECDSA, P-256) and signs X.509 certificates for them. */
public final class Signer {
  /** Certificates are backdated by this much to tolerate clock skew. */
  private static final Duration CLOCK_DIFFERENCE = Duration.ofHours(1);

  private static final SecureRandom RANDOM = new SecureRandom();

  private Signer() {}

  /** A certificate with its key. */
  public record Signed(X509Certificate certificate, PrivateKey key) {}

  /** The period in which a certificate is valid. */
  public record Validity(Instant from, Instant until) {
    /**
     * A short lifetime is backdated less, since renewals and warnings go by the share that is left.
     */
    public static Validity of(Instant now, Duration lifetime) {
      return new Validity(
          now.minus(Collections.min(List.of(CLOCK_DIFFERENCE, lifetime.dividedBy(20)))),
          now.plus(lifetime));
    }

    /** This period without its part before a time. */
    public Validity notBefore(Instant earliest) {
      return from.isBefore(earliest) ? new Validity(earliest, until) : this;
    }
  }

  /** The backdated period of a certificate that is issued now. */
  public static Validity fromNow(Duration lifetime) {
    Instant now = Instant.now();
    return new Validity(now.minus(CLOCK_DIFFERENCE), now.plus(lifetime));
  }

  /** Creates a self-signed CA. Its name has a random suffix, to distinguish it from other CAs. */
  public static Signed authority(Duration lifetime) {
    return authority(authorityName(), 0, fromNow(lifetime), null);
  }

  /** Creates a self-signed CA that signs issuing authorities. */
  static Signed root(Duration lifetime) {
    return authority(QuorateRoot.subject(RandomBytes.hex(4)), 1, fromNow(lifetime), null);
  }

  /** Creates a CA below a root, which it does not outlast. */
  static Signed issuer(Signed root, Duration lifetime) {
    Validity wanted = fromNow(lifetime);
    Instant end = root.certificate().getNotAfter().toInstant();
    return authority(
        authorityName(),
        0,
        new Validity(wanted.from(), Collections.min(List.of(wanted.until(), end))),
        root);
  }

  private static String authorityName() {
    return "CN=Quorate authority " + RandomBytes.hex(4) + ",OU=authority";
  }

  private static Signed authority(
      String subject, int pathLength, Validity validity, @Nullable Signed parent) {
    X500Name name = new X500Name(subject);
    try {
      KeyPair keys = newKeys();
      JcaX509v3CertificateBuilder builder =
          builder(parent == null ? name : nameOf(parent), name, keys.getPublic(), validity);
      builder
          .addExtension(Extension.basicConstraints, true, new BasicConstraints(pathLength))
          .addExtension(
              Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      if (parent != null) {
        builder.addExtension(Extension.authorityKeyIdentifier, false, keyIdOf(parent));
      }
      return new Signed(
          sign(builder, parent == null ? keys.getPrivate() : parent.key()), keys.getPrivate());
    } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("this JDK can't sign", e);
    }
  }

  private static X500Name nameOf(Signed authority) {
    return X500Name.getInstance(authority.certificate().getSubjectX500Principal().getEncoded());
  }

  /**
   * Names only the key. With the serial number, the JDK would reject the certificate once the
   * authority is issued again.
   */
  private static AuthorityKeyIdentifier keyIdOf(Signed authority) throws GeneralSecurityException {
    return new AuthorityKeyIdentifier(
        new JcaX509ExtensionUtils()
            .createAuthorityKeyIdentifier(authority.certificate())
            .getKeyIdentifierObject()
            .getOctets());
  }

  /**
   * Issues a leaf certificate.
   *
   * @param hosts the subject alternative names: a server's DNS names and IP addresses
   */
  public static Signed leaf(
      Signed authority,
      CertificateKind holder,
      String name,
      List<GeneralName> hosts,
      Duration lifetime) {
    return leaf(authority, holder, name, hosts, fromNow(lifetime));
  }

  /** Issues a leaf certificate for a given period. */
  public static Signed leaf(
      Signed authority,
      CertificateKind holder,
      String name,
      List<GeneralName> hosts,
      Validity validity) {
    KeyPair keys = newKeys();
    return new Signed(
        certify(authority, holder, name, hosts, keys.getPublic(), validity), keys.getPrivate());
  }

  /** Issues a leaf certificate for a key that was generated elsewhere. */
  static X509Certificate certify(
      Signed authority,
      CertificateKind holder,
      String name,
      List<GeneralName> hosts,
      PublicKey key,
      Validity validity,
      Extension... further) {
    try {
      JcaX509v3CertificateBuilder builder =
          builder(nameOf(authority), new X500Name(holder.subject(name)), key, validity);
      builder
          .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
          .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
          .addExtension(Extension.authorityKeyIdentifier, false, keyIdOf(authority))
          .addExtension(
              Extension.extendedKeyUsage,
              false,
              new ExtendedKeyUsage(
                  holder.isServer()
                      ? new KeyPurposeId[] {
                        KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                      }
                      : new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth}));
      if (!hosts.isEmpty()) {
        builder.addExtension(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(hosts.toArray(GeneralName[]::new)));
      }
      for (Extension extension : further) {
        builder.addExtension(extension);
      }
      return sign(builder, authority.key());
    } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("this JDK can't sign", e);
    }
  }

  private static JcaX509v3CertificateBuilder builder(
      X500Name issuer, X500Name subject, PublicKey key, Validity validity)
      throws IOException, GeneralSecurityException {
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(127, RANDOM).add(BigInteger.ONE),
            Date.from(validity.from()),
            Date.from(validity.until()),
            subject,
            key);
    builder.addExtension(
        Extension.subjectKeyIdentifier,
        false,
        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    return builder;
  }

  private static X509Certificate sign(JcaX509v3CertificateBuilder builder, PrivateKey by)
      throws GeneralSecurityException, OperatorCreationException {
    return new JcaX509CertificateConverter()
        .getCertificate(
            builder.build(new JcaContentSignerBuilder(MachineSignatures.algorithm(by)).build(by)));
  }

  /** Issues a certificate that has only a common name, and discards its key. */
  public static X509Certificate named(Signed authority, String name, Duration lifetime)
      throws IOException, GeneralSecurityException, OperatorCreationException {
    KeyPair keys = newKeys();
    return sign(
        builder(
            nameOf(authority),
            new X500Name(CertificateKind.CLIENT.subject(name)),
            keys.getPublic(),
            fromNow(lifetime)),
        authority.key());
  }

  public static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has P-256", e);
    }
  }
}
