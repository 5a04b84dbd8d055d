package io.quorate.proto.tls;

import com.google.protobuf.ByteString;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/**
 * A certificate authority that a tenant has registered. A client certificate that it has issued
 * itself signs in to that tenant. Longer chains are not followed: a tenant could otherwise register
 * an intermediate authority of another tenant, and receive the requests of its clients.
 */
public record ClientCa(X509Certificate certificate) {
  public static final int MAX_PER_TENANT = 4;

  /** Every gateway and node holds the authorities of all tenants. */
  private static final int MAX_BYTES = 4 << 10;

  private static final int PEM_LINE = 64;
  private static final String CLIENT_AUTHENTICATION = "1.3.6.1.5.5.7.3.2";

  /**
   * Parses certificates in PEM or DER.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  public static List<ClientCa> parse(byte[] bytes) {
    try {
      List<ClientCa> all = new ArrayList<>();
      for (var parsed :
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(bytes))) {
        X509Certificate certificate = (X509Certificate) parsed;
        if (certificate.getBasicConstraints() < 0 || certificate.getEncoded().length > MAX_BYTES) {
          throw QuorateException.invalid(
              "invalid client CA: %s must be the certificate of an authority, of at most 4 KiB"
                  .formatted(certificate.getSubjectX500Principal()));
        }
        all.add(new ClientCa(certificate));
      }
      if (all.isEmpty()) {
        throw QuorateException.invalid("invalid client CA: it has no certificate in PEM form");
      }
      return all;
    } catch (CertificateException e) {
      throw ErrorCode.INVALID_ARGUMENT.error(
          "invalid client CA: it has no certificate in PEM form", e);
    }
  }

  /** Reads a certificate as the catalog stores it. */
  public static ClientCa of(ByteString der) {
    return parse(der.toByteArray()).get(0);
  }

  public ByteString der() {
    try {
      return ByteString.copyFrom(certificate.getEncoded());
    } catch (CertificateException e) {
      throw new IllegalStateException("a parsed certificate has no encoding", e);
    }
  }

  public String pem() {
    String lines =
        Base64.getMimeEncoder(PEM_LINE, new byte[] {'\n'}).encodeToString(der().toByteArray());
    return "-----BEGIN CERTIFICATE-----\n" + lines + "\n-----END CERTIFICATE-----\n";
  }

  /** The SHA-256 of the certificate, in hexadecimal. */
  public String fingerprint() {
    return HexFormat.of().formatHex(Sha256.of(der().toByteArray()));
  }

  /**
   * A digest that is equal for authorities with one key, each of which verifies what the other has
   * signed.
   */
  public ByteString keyDigest() {
    PublicKey key = certificate.getPublicKey();
    // One key can have several encodings.
    byte[] identity =
        key instanceof RSAKey rsa
            ? rsa.getModulus().toByteArray()
            : key instanceof ECPublicKey curve
                ? curve.getW().getAffineX().toByteArray()
                : key.getEncoded();
    return ByteString.copyFrom(Sha256.of(identity));
  }

  /** Whether this authority's key verifies a certificate's signature. Nothing else is checked. */
  public boolean hasSigned(X509Certificate client) {
    try {
      client.verify(certificate.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }

  /**
   * Checks that this authority has issued a certificate for clients, and that both are valid.
   *
   * @throws GeneralSecurityException with the reason
   */
  public void verify(X509Certificate client, Instant now) throws GeneralSecurityException {
    certificate.checkValidity(Date.from(now));
    PKIXParameters rules = new PKIXParameters(Set.of(new TrustAnchor(certificate, null)));
    rules.setRevocationEnabled(false);
    rules.setDate(Date.from(now));
    CertPathValidator.getInstance("PKIX")
        .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(client)), rules);
    List<String> uses = client.getExtendedKeyUsage();
    if (uses != null && !uses.contains(CLIENT_AUTHENTICATION)) {
      throw new CertificateException("the certificate is not for client authentication");
    }
  }

  /** The common name of a certificate's subject; empty if it has none. */
  public static String commonName(X509Certificate client) {
    try {
      return new LdapName(client.getSubjectX500Principal().getName())
          .getRdns().stream()
              .filter(part -> part.getType().equalsIgnoreCase("CN"))
              .map(part -> part.getValue().toString())
              .reduce("", (earlier, later) -> later);
    } catch (InvalidNameException e) {
      throw new IllegalStateException("the JDK can't parse a name that it has printed", e);
    }
  }
}
