package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Supplies access tokens and refreshes them before they expire. A token store may block on other
 * processes, so each refresh runs on its own thread. Calls with the same stale token share one
 * refresh. Thread-safe.
 */
final class TokenSupplier implements TokenSource {
  private final TokenStore store;
  private final UnaryOperator<Tokens> exchange;
  private @Nullable Renewal renewal;
  private volatile @Nullable Refreshed refreshed;

  /** The result of the last refresh, and the middle of its lifetime. */
  private record Refreshed(String accessToken, Instant halfLife) {}

  private record Renewal(Tokens stale, CompletableFuture<Tokens> renewed) {}

  /**
   * Creates a supplier that is backed by a store.
   *
   * @param exchange exchanges old tokens for new ones; may block
   */
  TokenSupplier(TokenStore store, UnaryOperator<Tokens> exchange) {
    this.store = store;
    this.exchange = exchange;
  }

  @Override
  public void save(Tokens tokens) {
    store.save(tokens);
  }

  @Override
  public void clear() {
    store.clear();
  }

  @Override
  public boolean canRenew(Tokens tokens) {
    return tokens.renewable();
  }

  /** The stored refresh token, unless it is an API key, which has no session. */
  @Override
  public Optional<String> sessionToken() {
    return store.load().map(Tokens::refreshToken).filter(token -> !token.startsWith(Auth.API_KEY));
  }

  /** The tokens, refreshed if about to expire; fails with UNAUTHENTICATED if not signed in. */
  @Override
  public CompletableFuture<Tokens> current() {
    Optional<Tokens> stored = store.load();
    if (stored.isEmpty()) {
      return CompletableFuture.failedFuture(ErrorCode.UNAUTHENTICATED.error("not signed in"));
    }
    Tokens tokens = stored.get();
    return tokens.renewable() && isDue(tokens, Instant.now())
        ? renew(tokens)
        : CompletableFuture.completedFuture(tokens);
  }

  @Override
  public synchronized CompletableFuture<Tokens> renew(Tokens stale) {
    Renewal running = renewal;
    if (running == null || running.renewed().isDone() || !running.stale().equals(stale)) {
      running =
          new Renewal(
              stale,
              CompletableFuture.supplyAsync(
                  () -> store.renew(stale, this::refresh), TokenSource::runInOwnThread));
      renewal = running;
    }
    return running.renewed().copy();
  }

  /** A short-lived token is about to expire from the start, but is used for half its lifetime. */
  private boolean isDue(Tokens tokens, Instant now) {
    if (!tokens.expiring(now)) {
      return false;
    }
    Refreshed last = refreshed;
    return last == null
        || !last.accessToken().equals(tokens.accessToken())
        || now.isAfter(last.halfLife());
  }

  private Tokens refresh(Tokens stale) {
    Tokens fresh = exchange.apply(stale);
    Instant expiresAt = fresh.expiresAt();
    if (expiresAt != null) {
      Duration lifetime = Duration.between(Instant.now(), expiresAt);
      refreshed = new Refreshed(fresh.accessToken(), expiresAt.minus(lifetime.dividedBy(2)));
    }
    return fresh;
  }
}
