package io.quorate.system.harness.http;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** Creates TLS sockets that accept any certificate. */
final class AnyCertificate {
  private static final SSLContext CONTEXT = context();

  private AnyCertificate() {}

  private static SSLContext context() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Shakes hands on a connection that is open. */
  static Socket secure(Socket plain, InetSocketAddress address) throws IOException {
    SSLSocket secure =
        (SSLSocket)
            CONTEXT
                .getSocketFactory()
                .createSocket(plain, address.getHostString(), address.getPort(), true);
    secure.startHandshake();
    return secure;
  }
}
