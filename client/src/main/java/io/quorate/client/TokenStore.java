package io.quorate.client;

import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Stores a client's tokens: in memory, or in a file that several processes share.
 *
 * <p>A refresh token may be single-use, so two threads or processes must not use the same one. Only
 * {@link #renew} refreshes tokens, and an implementation runs it under a lock that covers all users
 * of its storage. Implementations must be thread-safe.
 */
public interface TokenStore {
  /**
   * Returns the stored tokens. Must not block on a refresh, whose response may need the calling
   * thread.
   */
  Optional<Tokens> load();

  /** Stores the tokens of a login. */
  void save(Tokens tokens);

  /** Deletes the stored tokens. */
  void clear();

  /**
   * Replaces {@code stale} with the result of {@code exchange}, and returns the stored tokens. If
   * another caller has already replaced them, {@code exchange} is not called.
   */
  Tokens renew(Tokens stale, UnaryOperator<Tokens> exchange);

  /** Returns an empty in-memory store. */
  static TokenStore inMemory() {
    return new InMemory();
  }

  /** Returns an in-memory store that holds {@code tokens}. */
  static TokenStore of(Tokens tokens) {
    TokenStore store = new InMemory();
    store.save(tokens);
    return store;
  }

  /** An in-memory store. Writes take its monitor, which a refresh holds during its request. */
  final class InMemory implements TokenStore {
    private volatile @Nullable Tokens tokens;

    private InMemory() {}

    @Override
    public Optional<Tokens> load() {
      return Optional.ofNullable(tokens);
    }

    @Override
    public synchronized void save(Tokens newTokens) {
      tokens = newTokens;
    }

    @Override
    public synchronized void clear() {
      tokens = null;
    }

    @Override
    public synchronized Tokens renew(Tokens stale, UnaryOperator<Tokens> exchange) {
      Tokens current = tokens;
      if (current != null && !current.equals(stale)) {
        return current;
      }
      Tokens renewed = exchange.apply(stale);
      tokens = renewed;
      return renewed;
    }
  }
}
