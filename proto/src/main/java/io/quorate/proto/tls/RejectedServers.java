package io.quorate.proto.tls;

import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The servers whose certificates this process has rejected in the last minute, with the reasons.
 * Vert.x reports every such failure as "Failed to create SSL connection", so the reason is recorded
 * here, and logged once a minute for each server. Thread-safe.
 */
public final class RejectedServers {
  private static final Logger log = LoggerFactory.getLogger(RejectedServers.class);

  private static final int MAX_SERVERS = 32;
  private static final long EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * A rejected certificate.
   *
   * @param isNameMismatch whether a trusted CA issued it, but for other names
   * @param detail names the server and the remedy
   */
  public record Rejection(boolean isNameMismatch, String detail) {}

  private record Entry(Rejection rejection, long atNanos) {}

  private final Map<String, Entry> byAddress = new LinkedHashMap<>();

  public synchronized List<Rejection> recent() {
    expire();
    return byAddress.values().stream().map(Entry::rejection).toList();
  }

  synchronized void accepted(String host, int port) {
    byAddress.remove(host + ":" + port);
  }

  synchronized void rejected(
      String host, int port, X509Certificate certificate, CertificateException error) {
    expire();
    String address = host + ":" + port;
    if (byAddress.size() < MAX_SERVERS && !byAddress.containsKey(address)) {
      Rejection rejection = rejection(host, address, certificate, error);
      byAddress.put(address, new Entry(rejection, System.nanoTime()));
      log.warn("TLS handshake failed: {}", rejection.detail());
    }
  }

  private void expire() {
    long now = System.nanoTime();
    byAddress.values().removeIf(entry -> now - entry.atNanos() > EXPIRY_NANOS);
  }

  private static Rejection rejection(
      String host, String address, X509Certificate certificate, CertificateException error) {
    if (CertificateFault.of(error).equals(Optional.of(CertificateFault.WRONG_HOST))) {
      String option = host.matches("[0-9.]+|.*:.*") ? "--ip " : "--host ";
      return new Rejection(
          true,
          "the certificate of %s is for %s, not for %s; issue it again with %s"
              .formatted(address, names(certificate), host, option + host));
    }
    Throwable cause = error;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return new Rejection(
        false,
        "the certificate of %s, issued by %s, is not trusted: %s; check its dates and the CA file"
            .formatted(address, certificate.getIssuerX500Principal(), cause.getMessage()));
  }

  private static String names(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null
          ? certificate.getSubjectX500Principal().toString()
          : names.stream().map(typeAndName -> typeAndName.get(1)).toList().toString();
    } catch (CertificateParsingException e) {
      return "names that can't be parsed";
    }
  }
}
