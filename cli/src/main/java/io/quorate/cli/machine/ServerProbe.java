package io.quorate.cli.machine;

import io.quorate.cli.certs.CertificateRow;
import io.quorate.cli.certs.PemFiles;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.tls.ClusterCertificate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Which machine of the cluster has a server at an address, by the certificate that it shows. An
 * expired certificate counts too. The handshake ends there, so nothing is sent to the server.
 *
 * @param machine empty if there is no server of this cluster
 * @param hosts those in its certificate
 * @param hangs whether something has accepted the connection, and has not replied in time
 */
record ServerProbe(String machine, List<String> hosts, boolean hangs) {
  private static final int HANDSHAKE_TIMEOUT_MS = 15_000;

  static ServerProbe at(String address, MachineFiles files) throws IOException {
    return at(address, PemFiles.certificates(files.authorities()));
  }

  static ServerProbe at(String address, List<X509Certificate> authorities) {
    HostPort target = HostPort.parse(address);
    ChainReader shown = new ChainReader();
    boolean hangs = false;
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(target.host(), target.port()), Preflight.CONNECT_TIMEOUT_MS);
      socket.setSoTimeout(HANDSHAKE_TIMEOUT_MS);
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, new TrustManager[] {shown}, null);
      try (SSLSocket secured =
          (SSLSocket)
              tls.getSocketFactory().createSocket(socket, target.host(), target.port(), true)) {
        secured.startHandshake();
      } catch (SocketTimeoutException e) {
        hangs = true;
      }
    } catch (IOException endedOrUnreachable) {
      // Every probe ends here. The chain says how far it has come.
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has TLS", e);
    }
    if (shown.chain.stream()
        .noneMatch(one -> authorities.stream().anyMatch(ca -> signs(ca, one)))) {
      return new ServerProbe("", List.of(), hangs);
    }
    X509Certificate leaf = shown.chain.get(0);
    return new ServerProbe(
        ClusterCertificate.ofSubject(leaf.getSubjectX500Principal().getName())
            .map(ClusterCertificate::name)
            .orElse(""),
        CertificateRow.hosts(leaf),
        false);
  }

  private static boolean signs(X509Certificate authority, X509Certificate certificate) {
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException ofAnother) {
      return false;
    }
  }

  private static final class ChainReader implements X509TrustManager {
    List<X509Certificate> chain = List.of();

    @Override
    public void checkServerTrusted(X509Certificate[] shown, String authType)
        throws CertificateException {
      chain = List.of(shown);
      throw new CertificateException("a probe needs only the certificate");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] shown, String authType)
        throws CertificateException {
      throw new CertificateException("this process is only a client");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
