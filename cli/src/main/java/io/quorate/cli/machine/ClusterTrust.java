package io.quorate.cli.machine;

import com.google.protobuf.ByteString;
import io.quorate.cli.certs.PemFiles;
import io.quorate.model.machine.MachineTokens;
import io.quorate.proto.tls.ClusterCertificate;
import io.quorate.proto.tls.QuorateRoot;
import io.quorate.proto.tls.TrustManagers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Trusts the cluster's own servers, by a file of authorities or by the pin of one. The JDK checks
 * the host's name for a trust manager of this type.
 *
 * @param anchors selects the authorities, given the chain that a server shows
 */
record ClusterTrust(UnaryOperator<List<X509Certificate>> anchors) implements X509TrustManager {
  /** The server is not one of this cluster, so a retry would not help. */
  static final class ForeignServerException extends CertificateException {
    private static final long serialVersionUID = 1L;

    ForeignServerException(String message) {
      super(message);
    }
  }

  static ClusterTrust of(Path file) throws IOException {
    List<X509Certificate> trusted = PemFiles.certificates(file);
    return new ClusterTrust(shown -> trusted);
  }

  /** Trusts what the servers with this file trust, which is not the cluster's root. */
  static ClusterTrust asServers(Path file) throws IOException {
    List<X509Certificate> trusted = QuorateRoot.without(PemFiles.certificates(file));
    return new ClusterTrust(shown -> trusted);
  }

  static ClusterTrust pinned(ByteString pin) {
    return new ClusterTrust(shown ->
        shown.stream()
            .skip(1)
            .filter(certificate -> MachineTokens.pin(certificate).equals(pin))
            .toList());
  }

  /** Whether a gateway of the cluster responds at an address. */
  boolean accepts(String gateway, Duration timeout) throws InterruptedException {
    try {
      newClient()
          .send(
              HttpRequest.newBuilder(URI.create("https://" + gateway + "/livez"))
                  .timeout(timeout)
                  .build(),
              HttpResponse.BodyHandlers.discarding());
      return true;
    } catch (IOException absentOrForeign) {
      return false;
    }
  }

  HttpClient newClient() {
    try {
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, new TrustManager[] {this}, null);
      return HttpClient.newBuilder()
          .sslContext(tls)
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(10))
          .build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has TLS", e);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    List<X509Certificate> trusted = anchors.apply(List.of(chain));
    if (trusted.isEmpty()
        || ClusterCertificate.ofSubject(chain[0].getSubjectX500Principal().getName()).isEmpty()) {
      throw new ForeignServerException(
          "its certificate is from another authority than this cluster's, so nothing was sent to it");
    }
    Instant from = chain[0].getNotBefore().toInstant();
    Instant until = chain[0].getNotAfter().toInstant();
    Instant now = Instant.now();
    if (now.isBefore(from) || now.isAfter(until)) {
      throw new CertificateException(
          "its certificate is valid from %s to %s, and this machine's clock shows %s"
              .formatted(from, until, now));
    }
    verifier(trusted).checkServerTrusted(chain, authType);
  }

  private static X509TrustManager verifier(List<X509Certificate> trusted)
      throws CertificateException {
    try {
      return TrustManagers.of(trusted);
    } catch (GeneralSecurityException | IOException e) {
      throw new CertificateException("the authorities can't be loaded", e);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("this process is only a client");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
