package io.quorate.cli.bench.wire;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.quorate.proto.tls.CaFile;
import java.net.URI;
import java.nio.file.Path;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A server's address, and whether it uses TLS.
 *
 * @param authority the host and port as they appear in requests
 * @param http2 whether to use HTTP/2: by ALPN with TLS, by prior knowledge without
 * @param trust verifies the server's certificate; null for the JVM's trust store
 */
public record Server(
    String host,
    int port,
    boolean tls,
    String authority,
    boolean http2,
    @Nullable TrustManager trust) {

  public static Server http1(URI url) {
    return of(url, false);
  }

  public static Server http2(URI url) {
    return of(url, true);
  }

  private static Server of(URI url, boolean http2) {
    boolean tls = "https".equals(url.getScheme());
    int port = url.getPort() >= 0 ? url.getPort() : tls ? 443 : 80;
    return new Server(url.getHost(), port, tls, url.getAuthority(), http2, null);
  }

  /** Trusts only the CAs of a PEM file; null keeps the JVM's trust store. */
  public Server trusting(@Nullable String caFile) {
    return caFile == null
        ? this
        : new Server(host, port, tls, authority, http2, CaFile.trustManager(Path.of(caFile)));
  }

  public String scheme() {
    return tls ? "https" : "http";
  }

  SslContext sslContext() {
    // The JDK's TLS takes more of the CPU time that the generator may share with the servers.
    SslProvider provider = OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
    SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(provider);
    if (trust != null) {
      builder.trustManager(trust);
    }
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
