package io.quorate.proto.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;

/**
 * Gives each connection the TLS of BoringSSL or of the JDK. A provider's context is created at its
 * first use, because most processes never need the JDK's. Thread-safe.
 */
final class SelectingSslContext extends SslContext {
  private final TlsProviderChoice choice;
  private final BooleanSupplier keysSuit;
  private final TlsContexts contexts;

  // Guarded by this.
  private @Nullable SslContext boringSsl;
  private @Nullable SslContext jdk;

  /**
   * Creates the context.
   *
   * @param keysSuit whether BoringSSL supports the current certificates and authorities
   */
  SelectingSslContext(TlsContexts contexts, TlsProviderChoice choice, BooleanSupplier keysSuit) {
    this.contexts = contexts;
    this.choice = choice;
    this.keysSuit = keysSuit;
  }

  @Override
  protected SslHandler newHandler(
      ByteBufAllocator allocator, String host, int port, boolean startTls, Executor executor) {
    boolean suits = keysSuit.getAsBoolean();
    if (!contexts.verifiesPeers()) {
      return context(suits).newHandler(allocator, host, port, executor);
    }
    boolean isBoringSsl = suits && !choice.needsJdk(host);
    SslHandler handler = context(isBoringSsl).newHandler(allocator, host, port, executor);
    choice.observe(handler, host, isBoringSsl);
    return handler;
  }

  private synchronized SslContext context(boolean isBoringSsl) {
    try {
      if (isBoringSsl) {
        boringSsl = boringSsl == null ? contexts.boringSsl() : boringSsl;
        return boringSsl;
      }
      jdk = jdk == null ? contexts.jdk() : jdk;
      return jdk;
    } catch (SSLException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public boolean isClient() {
    return contexts.isClient();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return context(false).newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
    return context(false).newEngine(allocator, host, port);
  }

  @Override
  public List<String> cipherSuites() {
    return context(false).cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // Netty's abstract method returns a deprecated type.
  public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return context(false).applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return context(false).sessionContext();
  }
}
