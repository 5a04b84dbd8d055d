package io.quorate.cli.certs;

import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** An output row of {@code quorate certs show}. */
public record CertificateRow(
    String file,
    String subject,
    List<String> hosts,
    String issuer,
    String notBefore,
    String notAfter,
    String serial) {

  static CertificateRow of(Path file, X509Certificate certificate) {
    return new CertificateRow(
        file.toString(),
        certificate.getSubjectX500Principal().getName(),
        hosts(certificate),
        certificate.getIssuerX500Principal().getName(),
        certificate.getNotBefore().toInstant().toString(),
        certificate.getNotAfter().toInstant().toString(),
        certificate.getSerialNumber().toString(16));
  }

  /** The subject alternative names of a certificate. */
  public static List<String> hosts(X509Certificate certificate) {
    List<String> hosts = new ArrayList<>();
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      if (names != null) {
        names.forEach(name -> hosts.add(String.valueOf(name.get(1))));
      }
    } catch (CertificateParsingException e) {
      hosts.add("(unreadable)");
    }
    return hosts;
  }
}
