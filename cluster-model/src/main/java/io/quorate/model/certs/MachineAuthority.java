package io.quorate.model.certs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.model.machine.MachineSignatures;
import io.quorate.model.machine.MachineTokens;
import io.quorate.proto.config.ConfigException;
import java.io.IOException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;

/** A certificate authority that certifies the keys of machines' servers. Immutable. */
public record MachineAuthority(Signer.Signed signer, AuthorityChain chain) {
  /** An authority without those above it. */
  public MachineAuthority(Signer.Signed signer) {
    this(signer, new AuthorityChain(List.of(signer.certificate())));
  }

  /**
   * Finds the certificate of a key in a bundle. During a rotation, it need not be the first one. Of
   * an authority that was issued again, the certificate that lasts longest counts.
   *
   * @throws ConfigException if the two are not an authority
   */
  public static MachineAuthority parse(String bundle, String keyText) {
    try {
      PrivateKey key =
          Pem.privateKey(keyText)
              .orElseThrow(() ->
                  new ConfigException(
                      "the authority's key is not in PEM form, or has a passphrase"));
      List<X509Certificate> all = Pem.certificates(bundle.getBytes(UTF_8));
      Optional<X509Certificate> own =
          all.stream()
              .filter(certificate ->
                  certificate.getBasicConstraints() >= 0 || certificate.getVersion() < 3)
              .filter(certificate -> MachineSignatures.isPair(certificate.getPublicKey(), key))
              .max(AuthorityChain.BY_EXPIRY);
      if (own.isPresent()) {
        return new MachineAuthority(
            new Signer.Signed(own.get(), key), AuthorityChain.of(own.get(), all));
      }
    } catch (IOException
        | CertificateException
        | IllegalArgumentException
        | IllegalStateException e) {
      throw new ConfigException("the authority's certificate or key is not valid PEM", e);
    }
    throw new ConfigException("the authority's key belongs to none of the trusted authorities");
  }

  public ByteString pin() {
    return MachineTokens.pin(signer.certificate());
  }

  /**
   * Issues a certificate. The authority's own follows it, for clients that have only a pin or the
   * root.
   *
   * @param hosts DNS names and IP addresses
   * @return both in PEM form
   * @throws ConfigException if {@link #check} does
   */
  public String issue(
      CertificateKind kind,
      String name,
      Collection<String> hosts,
      PublicKey key,
      Signer.Validity validity,
      Extension... further)
      throws IOException {
    List<GeneralName> names = check(kind, name, hosts);
    return Pem.of(
        List.of(
            Signer.certify(signer, kind, name, names, key, validity, further),
            signer.certificate()));
  }

  /**
   * Checks that all clients would accept a certificate that is issued now.
   *
   * @return its alternative names
   * @throws ConfigException with the reason and the remedy
   */
  public List<GeneralName> check(CertificateKind kind, String name, Collection<String> hosts) {
    chain.requireUsable(kind, Instant.now());
    // Only nodes see a client's certificate, and they trust its authority directly.
    return kind.isServer() ? new PermittedNames(chain).of(kind, name, hosts) : List.of();
  }

  @Override
  public String toString() {
    return signer.certificate().getSubjectX500Principal().getName();
  }
}
