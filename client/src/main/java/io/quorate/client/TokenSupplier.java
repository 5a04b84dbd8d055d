package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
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
final class TokenSupplier {
  private final TokenStore store;
  private final UnaryOperator<Tokens> exchange;
  private @Nullable Renewal renewal;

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

  TokenStore store() {
    return store;
  }

  /** The tokens, refreshed if about to expire; fails with UNAUTHENTICATED if not signed in. */
  CompletableFuture<Tokens> current() {
    Optional<Tokens> stored = store.load();
    if (stored.isEmpty()) {
      return CompletableFuture.failedFuture(ErrorCode.UNAUTHENTICATED.error("not signed in"));
    }
    Tokens tokens = stored.get();
    return tokens.renewable() && tokens.expiring(Instant.now())
        ? renew(tokens)
        : CompletableFuture.completedFuture(tokens);
  }

  /** Refreshes {@code stale}. Cancelling the future does not cancel the shared refresh. */
  synchronized CompletableFuture<Tokens> renew(Tokens stale) {
    Renewal running = renewal;
    if (running == null || running.renewed().isDone() || !running.stale().equals(stale)) {
      running =
          new Renewal(
              stale,
              CompletableFuture.supplyAsync(
                  () -> store.renew(stale, exchange), TokenSupplier::runInOwnThread));
      renewal = running;
    }
    return running.renewed().copy();
  }

  private static void runInOwnThread(Runnable task) {
    Thread thread = new Thread(task, "quorate-sign-in");
    thread.setDaemon(true);
    thread.start();
  }
}
