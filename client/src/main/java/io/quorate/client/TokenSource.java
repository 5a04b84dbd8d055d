package io.quorate.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The source of a client's access tokens. Implementations are thread-safe. */
sealed interface TokenSource permits TokenSupplier, ExchangedTokens, TenantCheck {
  /** The tokens for a request that is sent now; fails with UNAUTHENTICATED if there are none. */
  CompletableFuture<Tokens> current();

  /** As {@link #current}, for a caller that uses the token later, and can't renew it. */
  default CompletableFuture<Tokens> lasting() {
    return current();
  }

  boolean canRenew(Tokens tokens);

  /** Replaces {@code stale}. Cancelling the future does not cancel a renewal that calls share. */
  CompletableFuture<Tokens> renew(Tokens stale);

  /** The refresh token, if the sign-in has a session. */
  Optional<String> sessionToken();

  /** Keeps the tokens of a login. */
  void save(Tokens tokens);

  void clear();

  /** A renewal may block on a file or on another process. */
  static void runInOwnThread(Runnable renewal) {
    Thread thread = new Thread(renewal, "quorate-sign-in");
    thread.setDaemon(true);
    thread.start();
  }
}
