package io.quorate.cli.bench.wire;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.URI;
import javax.net.ssl.SSLException;

/**
 * A server's address, and whether it uses TLS.
 *
 * @param authority the host and port as they appear in requests
 * @param http2 whether to use HTTP/2: by ALPN with TLS, by prior knowledge without
 */
public record Server(String host, int port, boolean tls, String authority, boolean http2) {

  public static Server http1(URI url) {
    return of(url, false);
  }

  public static Server http2(URI url) {
    return of(url, true);
  }

  private static Server of(URI url, boolean http2) {
    boolean tls = "https".equals(url.getScheme());
    int port = url.getPort() >= 0 ? url.getPort() : tls ? 443 : 80;
    return new Server(url.getHost(), port, tls, url.getAuthority(), http2);
  }

  public String scheme() {
    return tls ? "https" : "http";
  }

  /** A TLS context that uses the JVM's trust store. */
  SslContext sslContext() {
    SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
    if (http2) {
      builder.applicationProtocolConfig(
          new ApplicationProtocolConfig(
              ApplicationProtocolConfig.Protocol.ALPN,
              ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
              ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
              "h2"));
    }
    try {
      return builder.build();
    } catch (SSLException e) {
      throw new IllegalStateException("the JVM has no TLS", e);
    }
  }

  @Override
  public String toString() {
    return scheme() + "://" + authority;
  }
}
