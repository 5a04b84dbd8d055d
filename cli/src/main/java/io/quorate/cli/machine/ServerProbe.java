package io.quorate.cli.machine;

import io.quorate.proto.config.HostPort;
import io.quorate.proto.tls.ClusterCertificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Finds the running servers of a cluster by the certificates that they show. An expired one counts
 * too. It ends each handshake there, so it needs no certificate of its own, and sends nothing. A
 * program of somebody else at a reused address does not count. Blocks.
 */
record ServerProbe(List<X509Certificate> authorities) {
  private static final int TIMEOUT_MS = 10_000;
  private static final int THREADS = 64;

  /** The first of these addresses at which a server of the cluster responds. */
  Optional<String> firstResponding(Collection<String> addresses) {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      List<CompletableFuture<Optional<String>>> probes =
          addresses.stream()
              .map(
                  address ->
                      CompletableFuture.supplyAsync(
                          () -> Optional.of(address).filter(this::responds), threads))
              .toList();
      return probes.stream().flatMap(probe -> probe.join().stream()).findFirst();
    } finally {
      threads.shutdownNow();
    }
  }

  private boolean responds(String address) {
    HostPort server = HostPort.parse(address);
    Recognizer recognizer = new Recognizer(authorities, new AtomicBoolean());
    try {
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, new TrustManager[] {recognizer}, null);
      try (SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket()) {
        socket.setSoTimeout(TIMEOUT_MS);
        socket.connect(new InetSocketAddress(server.host(), server.port()), TIMEOUT_MS);
        socket.startHandshake();
      }
    } catch (IOException expected) {
      // Nobody listens, or the recognizer has ended the handshake.
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has TLS", e);
    }
    return recognizer.hasSeenOurs().get();
  }

  private record Recognizer(List<X509Certificate> authorities, AtomicBoolean hasSeenOurs)
      implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      hasSeenOurs.set(
          ClusterCertificate.ofSubject(chain[0].getSubjectX500Principal().getName()).isPresent()
              && Stream.of(chain)
                  .anyMatch(shown -> authorities.stream().anyMatch(one -> signs(one, shown))));
      throw new CertificateException("a probe trusts nobody");
    }

    private static boolean signs(X509Certificate authority, X509Certificate shown) {
      try {
        shown.verify(authority.getPublicKey());
        return true;
      } catch (GeneralSecurityException otherAuthority) {
        return false;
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
}
