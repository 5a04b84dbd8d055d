package io.quorate.system.acceptance.tls;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Probes a local port with a plain or a TLS socket. */
record Port(int number) {
  private static final int TIMEOUT_MS = 5_000;
  private static final String REQUEST = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n";

  static Port of(String address) {
    return new Port(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
  }

  /**
   * A client.
   *
   * @param ca whom it trusts; null: everybody
   * @param certificate what it shows; null: nothing
   */
  static SSLContext client(@Nullable Path ca, @Nullable Path certificate, @Nullable Path privateKey)
      throws IOException {
    SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
    if (ca == null) {
      builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
    } else {
      builder.trustManager(ca.toFile());
    }
    if (certificate != null && privateKey != null) {
      builder.keyManager(certificate.toFile(), privateKey.toFile());
    }
    return ((JdkSslContext) builder.build()).context();
  }

  /** Sends bytes, and returns what comes until the connection ends or nothing more comes. */
  byte[] answerTo(byte[] bytes) throws IOException {
    try (Socket socket = open()) {
      socket.getOutputStream().write(bytes);
      return rest(socket.getInputStream());
    }
  }

  /**
   * Asks by HTTP/1.1 over TLS.
   *
   * @return the first line of the answer
   * @throws IOException when TLS ends it, as it does without the right certificate
   */
  String statusLine(SSLContext client) throws IOException {
    try (SSLSocket socket = secure(client)) {
      socket.getOutputStream().write(REQUEST.getBytes(StandardCharsets.US_ASCII));
      String answer = new String(rest(socket.getInputStream()), StandardCharsets.ISO_8859_1);
      return answer.lines().findFirst().orElse("");
    }
  }

  /** The issuer of the port's certificate. */
  String issuer(SSLContext client) throws IOException {
    try (SSLSocket socket = secure(client)) {
      return ((X509Certificate) socket.getSession().getPeerCertificates()[0])
          .getIssuerX500Principal()
          .getName();
    }
  }

  private SSLSocket secure(SSLContext client) throws IOException {
    SSLSocket socket =
        (SSLSocket) client.getSocketFactory().createSocket(open(), "localhost", number, true);
    socket.startHandshake();
    return socket;
  }

  private Socket open() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), number);
    socket.setSoTimeout(TIMEOUT_MS);
    return socket;
  }

  private static byte[] rest(InputStream in) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    byte[] some = new byte[4_096];
    try {
      for (int read = in.read(some); read >= 0; read = in.read(some)) {
        all.write(some, 0, read);
        if (in.available() == 0 && all.toString(StandardCharsets.ISO_8859_1).contains("\r\n\r\n")) {
          break; // An answer, on a connection that stays open.
        }
      }
    } catch (SocketTimeoutException silence) {
      return all.toByteArray();
    } catch (SocketException reset) {
      return all.toByteArray();
    }
    return all.toByteArray();
  }
}
