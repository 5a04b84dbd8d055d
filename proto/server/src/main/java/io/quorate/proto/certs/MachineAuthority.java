package io.quorate.proto.certs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.netty.util.NetUtil;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.machine.MachineSignatures;
import io.quorate.proto.machine.MachineTokens;
import java.io.IOException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;

/** A certificate authority that certifies the keys of machines' servers. Immutable. */
public record MachineAuthority(Signer.Signed signer) {
  /**
   * Finds the certificate of a key in a bundle. During a rotation, it need not be the first one.
   *
   * @throws ConfigException if the two are not an authority
   */
  public static MachineAuthority parse(String bundle, String keyText) {
    try {
      PrivateKey key =
          Pem.privateKey(keyText)
              .orElseThrow(
                  () ->
                      new ConfigException(
                          "the authority's key is not in PEM form, or has a passphrase"));
      for (X509Certificate certificate : Pem.certificates(bundle.getBytes(UTF_8))) {
        if (certificate.getBasicConstraints() >= 0
            && MachineSignatures.isPair(certificate.getPublicKey(), key)) {
          return new MachineAuthority(new Signer.Signed(certificate, key));
        }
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
   */
  public String issue(
      CertificateKind kind,
      String name,
      Collection<String> hosts,
      PublicKey key,
      Signer.Validity validity,
      Extension... further)
      throws IOException {
    List<GeneralName> names =
        hosts.stream()
            .distinct()
            .map(
                host ->
                    new GeneralName(
                        isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
            .toList();
    return Pem.of(
        List.of(
            Signer.certify(signer, kind, name, names, key, validity, further),
            signer.certificate()));
  }

  private static boolean isAddress(String host) {
    return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
  }

  @Override
  public String toString() {
    return signer.certificate().getSubjectX500Principal().getName();
  }
}
