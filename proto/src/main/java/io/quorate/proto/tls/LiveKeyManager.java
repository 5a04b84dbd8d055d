package io.quorate.proto.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager that gives each handshake the current key. A handshake first gets an alias and then
 * looks up its key, and a reload may happen in between. So each alias carries the number of its
 * reload, and the previous keys are kept. Thread-safe.
 */
final class LiveKeyManager extends X509ExtendedKeyManager {
  private record Reading(long number, X509ExtendedKeyManager keys, @Nullable Reading previous) {
    @Nullable String named(@Nullable String alias) {
      return alias == null ? null : number + ":" + alias;
    }
  }

  private volatile Reading present;

  LiveKeyManager(X509ExtendedKeyManager first) {
    present = new Reading(0, first, null);
  }

  /** Must not be called concurrently. */
  void replace(X509ExtendedKeyManager keys) {
    Reading before = present;
    present =
        new Reading(before.number() + 1, keys, new Reading(before.number(), before.keys(), null));
  }

  private X509ExtendedKeyManager keysOf(String alias) {
    Reading now = present;
    Reading before = now.previous();
    return before != null && alias.startsWith(before.number() + ":") ? before.keys() : now.keys();
  }

  private static String plain(String alias) {
    return alias.substring(alias.indexOf(':') + 1);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    Reading now = present;
    return now.named(now.keys().chooseEngineServerAlias(keyType, issuers, engine));
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    Reading now = present;
    return now.named(now.keys().chooseEngineClientAlias(keyTypes, issuers, engine));
  }

  @Override
  public @Nullable String chooseServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
    Reading now = present;
    return now.named(now.keys().chooseServerAlias(keyType, issuers, socket));
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
    Reading now = present;
    return now.named(now.keys().chooseClientAlias(keyTypes, issuers, socket));
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    return keysOf(alias).getCertificateChain(plain(alias));
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    return keysOf(alias).getPrivateKey(plain(alias));
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    Reading now = present;
    return named(now, now.keys().getServerAliases(keyType, issuers));
  }

  @Override
  public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    Reading now = present;
    return named(now, now.keys().getClientAliases(keyType, issuers));
  }

  private static String @Nullable [] named(Reading reading, String @Nullable [] aliases) {
    return aliases == null
        ? null
        : Stream.of(aliases).map(alias -> reading.number() + ":" + alias).toArray(String[]::new);
  }
}
