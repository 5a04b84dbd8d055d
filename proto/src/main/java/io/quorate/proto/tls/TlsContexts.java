package io.quorate.proto.tls;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslContext;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslSessionTicketKey;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Takes the TLS settings of one server or client from Vert.x, and builds the contexts of both
 * providers from them. Both verify certificates with the JDK's trust manager, so they accept the
 * same chains and give the same reasons.
 */
final class TlsContexts implements SslContextFactory {
  /**
   * BoringSSL keeps this buffer for each connection, although only handshakes and alerts use it.
   */
  private static final int HANDSHAKE_BUFFER_BYTES = 256;

  private final TlsProviderChoice choice;
  private final BooleanSupplier keysSuit;
  private boolean isClient;
  private ClientAuth clientAuth = ClientAuth.NONE;
  private @Nullable SNIServerName serverName;
  private String hostVerification = "HTTPS";
  private Set<String> versions = Set.of();
  private Set<String> ciphers = Set.of();
  private List<String> protocols = List.of();
  private @Nullable KeyManagerFactory keys;
  private @Nullable TrustManagerFactory trust;

  private TlsContexts(TlsProviderChoice choice, BooleanSupplier keysSuit) {
    this.choice = choice;
    this.keysSuit = keysSuit;
  }

  /** The option that makes Vert.x use this factory. */
  static SSLEngineOptions options(TlsProviderChoice choice, BooleanSupplier keysSuit) {
    return new SSLEngineOptions() {
      @Override
      public SSLEngineOptions copy() {
        return options(choice, keysSuit);
      }

      @Override
      public SslContextFactory sslContextFactory() {
        return new TlsContexts(choice, keysSuit);
      }
    };
  }

  @Override
  public SslContextFactory forClient(@Nullable SNIServerName name, @Nullable String algorithm) {
    isClient = true;
    serverName = name;
    hostVerification = requireNonNullElse(algorithm, "");
    return this;
  }

  @Override
  public SslContextFactory forServer(@Nullable ClientAuth wanted) {
    clientAuth = requireNonNullElse(wanted, ClientAuth.NONE);
    return this;
  }

  @Override
  public SslContextFactory enabledProtocols(Set<String> enabled) {
    versions = enabled;
    return this;
  }

  @Override
  public SslContextFactory enabledCipherSuites(Set<String> enabled) {
    ciphers = enabled;
    return this;
  }

  @Override
  public SslContextFactory applicationProtocols(@Nullable List<String> offered) {
    protocols = requireNonNullElse(offered, List.of());
    return this;
  }

  @Override
  public SslContextFactory keyMananagerFactory(KeyManagerFactory factory) {
    keys = factory;
    return this;
  }

  @Override
  public SslContextFactory trustManagerFactory(TrustManagerFactory factory) {
    trust = factory;
    return this;
  }

  @Override
  public SslContext create() {
    return new SelectingSslContext(this, choice, keysSuit);
  }

  boolean isClient() {
    return isClient;
  }

  /** Whether the other side of a connection can present a certificate. */
  boolean verifiesPeers() {
    return isClient || clientAuth != ClientAuth.NONE;
  }

  SslContext jdk() throws SSLException {
    return builder(requireNonNull(keys))
        .sslProvider(SslProvider.JDK)
        .applicationProtocolConfig(
            alpn(SelectorFailureBehavior.FATAL_ALERT, SelectedListenerFailureBehavior.FATAL_ALERT))
        .build();
  }

  SslContext boringSsl() throws SSLException {
    // Without the cache, each connection parses and keeps its own copy of the key and the chain.
    OpenSslContext context =
        (OpenSslContext)
            builder(new OpenSslCachingX509KeyManagerFactory(requireNonNull(keys)))
                .sslProvider(SslProvider.OPENSSL)
                .option(OpenSslContextOption.USE_TASKS, false)
                .applicationProtocolConfig(
                    alpn(
                        SelectorFailureBehavior.NO_ADVERTISE,
                        SelectedListenerFailureBehavior.ACCEPT))
                .build();
    context.setBioNonApplicationBufferSize(HANDSHAKE_BUFFER_BYTES);
    // Servers resume sessions from tickets, which cost them no memory. Clients don't resume, so
    // that
    // they verify each server with the current authorities.
    context.sessionContext().setSessionCacheEnabled(false);
    if (!isClient) {
      context.sessionContext().setTicketKeys(new OpenSslSessionTicketKey[0]);
    }
    return context;
  }

  private SslContextBuilder builder(KeyManagerFactory own) {
    SslContextBuilder builder =
        isClient
            ? SslContextBuilder.forClient()
                .keyManager(own)
                .endpointIdentificationAlgorithm(hostVerification)
            : SslContextBuilder.forServer(own).clientAuth(clientAuth);
    if (serverName != null) {
      builder.serverName(serverName);
    }
    return (trust == null ? builder : builder.trustManager(trust))
        .protocols(versions)
        .ciphers(ciphers);
  }

  private @Nullable ApplicationProtocolConfig alpn(
      SelectorFailureBehavior selector, SelectedListenerFailureBehavior listener) {
    return protocols.isEmpty()
        ? null
        : new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN, selector, listener, protocols);
  }
}
