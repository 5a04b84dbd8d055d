package io.quorate.client;

import io.quorate.proto.error.QuorateException;
import java.util.concurrent.CompletableFuture;

/**
 * The non-blocking API of a {@link QuorateClient}: calls return a {@link CompletableFuture}.
 *
 * <ul>
 *   <li>The rules of blocking calls apply: transient errors are retried, each write is applied at
 *       most once, and one deadline covers all attempts.
 *   <li>A future fails only with a {@link QuorateException}; in a dependent stage, the JDK wraps it
 *       in a {@code CompletionException}. Invalid arguments throw immediately.
 *   <li>Cancelling the future that a method returned, or completing it with {@code orTimeout},
 *       cancels the request. A write may still be applied.
 *   <li>No thread blocks on a call. Dependent stages run on threads that other calls share, so run
 *       long work on your own executor ({@code thenApplyAsync}).
 *   <li>The caller must bound the number of calls in flight. Each holds its request in memory and,
 *       over HTTP/1.1, one connection; by default a gateway accepts 10,000 connections in total.
 * </ul>
 *
 * <p>Sign in once with {@link QuorateClient#auth()}; token refreshes do not block the threads of
 * calls. Thread-safe.
 */
public final class AsyncClient {
  private final Transport transport;

  AsyncClient(Transport transport) {
    this.transport = transport;
  }

  public AsyncKv kv() {
    return new AsyncKv(transport);
  }

  public AsyncLeases leases() {
    return new AsyncLeases(transport);
  }
}
