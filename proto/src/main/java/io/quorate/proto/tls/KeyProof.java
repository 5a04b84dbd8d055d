package io.quorate.proto.tls;

import com.google.protobuf.ByteString;
import io.quorate.proto.error.ErrorCode;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.RSAKeyGenParameterSpec;
import java.time.Instant;
import java.util.List;

/**
 * The proof that the holder of an authority's key wants it registered for a tenant: a certificate
 * from that authority whose common name names the tenant. An authority's own certificate is public,
 * and proves nothing.
 */
public record KeyProof(X509Certificate certificate) {
  /**
   * The common name of a tenant's proofs. No user can have it, and it fits X.509's 64 characters.
   */
  public static String name(String clusterId, int tenantId) {
    return "quorate-tenant:" + tenantId + ":" + clusterId;
  }

  /**
   * Parses certificates in PEM or DER.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  public static List<KeyProof> parse(byte[] bytes) {
    try {
      return CertificateFactory.getInstance("X.509")
          .generateCertificates(new ByteArrayInputStream(bytes))
          .stream()
          .map(parsed -> new KeyProof((X509Certificate) parsed))
          .toList();
    } catch (CertificateException e) {
      throw ErrorCode.INVALID_ARGUMENT.error("invalid proof: it is no certificate in PEM form", e);
    }
  }

  public ByteString der() {
    return new ClientCa(certificate).der();
  }

  /**
   * Requires a proof for an authority.
   *
   * @throws QuorateException PERMISSION_DENIED, with the reason
   */
  public static void require(ClientCa authority, List<KeyProof> proofs, String name, Instant now) {
    String subject = authority.certificate().getSubjectX500Principal().getName();
    if (!resistsSubstitution(authority.certificate().getPublicKey())) {
      throw ErrorCode.PERMISSION_DENIED.error(
          "only operators can register %s: its key is not ECDSA, EdDSA, or RSA with the exponent 65537"
              .formatted(subject));
    }
    String reason = "none was given";
    for (KeyProof proof : proofs) {
      try {
        authority.verify(proof.certificate, now);
        if (ClientCa.commonName(proof.certificate).equals(name)) {
          return;
        }
        reason = "the given one has another common name";
      } catch (GeneralSecurityException e) {
        reason = "the given one is not a valid certificate from it: " + e.getMessage();
      }
    }
    throw ErrorCode.PERMISSION_DENIED.error(
        "registering %s needs proof of its key, and %s. Give quorate etcd trust the authority's --key, or as --proof a certificate from it with the common name %s"
            .formatted(subject, reason, name));
  }

  /**
   * With free parameters, an attacker can make a key of its own that verifies another tenant's
   * certificate, and so lock that out.
   */
  private static boolean resistsSubstitution(PublicKey key) {
    return key instanceof ECPublicKey
        || key instanceof EdECPublicKey
        || (key instanceof RSAPublicKey rsa
            && rsa.getPublicExponent().equals(RSAKeyGenParameterSpec.F4));
  }
}
