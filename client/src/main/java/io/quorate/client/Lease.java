package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A lease that is renewed after each third of its TTL, until it is closed or lost.
 *
 * <pre>{@code
 * try (Lease lease = client.leases().hold(Duration.ofSeconds(15))) {
 *   lease.onLost().thenAccept(why -> stopWorking());
 *   client.kv().put(me, address, PutOptions.DEFAULT.endsWith(lease));
 *   work();
 * }
 * }</pre>
 *
 * <p>The lease is lost when the server no longer has it, or when no keep-alive succeeds for a whole
 * TTL. In the second case it may have expired, and other clients may hold its locks. Renewal blocks
 * no thread. Thread-safe.
 */
public final class Lease implements AutoCloseable {
  /** The maximum timeout of a keep-alive, however long the TTL is. */
  private static final long MAX_CALL_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** With less time left than this, no further keep-alive is tried. */
  private static final long MIN_CALL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final AsyncLeases leases;
  private final long id;
  private final long ttlNanos;
  private final CompletableFuture<QuorateException> lost = new CompletableFuture<>();

  /** When the last successful grant or keep-alive was sent; the server's TTL began later. */
  private volatile long aliveSinceNanos;

  private final StepInFlight nextRenewal = new StepInFlight();

  /**
   * Starts renewing a granted lease.
   *
   * @param calledNanos the time just before the grant was sent
   */
  Lease(AsyncLeases leases, long id, Duration ttl, long calledNanos) {
    this.leases = leases;
    this.id = id;
    this.ttlNanos = ttl.toNanos();
    this.aliveSinceNanos = calledNanos;
    keepAliveLater();
  }

  public long id() {
    return id;
  }

  /**
   * Completes with the cause if the lease is lost, and never otherwise. Callbacks run on a thread
   * of the client, or in {@link #isLost}, and must not block.
   */
  public CompletionStage<QuorateException> onLost() {
    return lost.minimalCompletionStage();
  }

  /** Checks the clock too, so it is true directly after a pause that outlasted the TTL. */
  public boolean isLost() {
    if (!nextRenewal.isCancelled() && leftNanos(System.nanoTime()) <= 0) {
      lost.complete(ErrorCode.UNAVAILABLE.error("the lease was not renewed in time"));
    }
    return lost.isDone();
  }

  /** Returns the remaining TTL, counted from the last successful keep-alive; zero if lost. */
  public Duration remaining() {
    long leftNanos = leftNanos(System.nanoTime());
    return lost.isDone() || leftNanos < 0 ? Duration.ZERO : Duration.ofNanos(leftNanos);
  }

  private long leftNanos(long nowNanos) {
    return ttlNanos - (nowNanos - aliveSinceNanos);
  }

  private void keepAliveLater() {
    nextRenewal.set(Timer.in(Duration.ofNanos(pauseNanos()), this::keepAlive));
  }

  private void keepAlive() {
    if (nextRenewal.isCancelled() || lost.isDone()) {
      return;
    }
    long calledNanos = System.nanoTime();
    var _ =
        leases
            .keepAlive(id, callTimeout(calledNanos))
            .whenComplete((ttlMs, error) -> {
              if (error == null) {
                aliveSinceNanos = calledNanos;
                keepAliveLater();
              } else {
                failed(AsyncChain.unwrapped(error));
              }
            });
  }

  private void failed(Throwable error) {
    if (!(error instanceof QuorateException why)) {
      lost.complete(ErrorCode.INTERNAL.error("the lease could not be renewed", error));
    } else if (why.code() == ErrorCode.LEASE_NOT_FOUND) {
      lost.complete(why);
    } else if (leftNanos(System.nanoTime()) <= MIN_CALL_NANOS) {
      // The TTL has run out, whatever the last error was; it may be a timeout.
      String detail = "the lease was not renewed in time: " + why.getMessage();
      lost.complete(ErrorCode.UNAVAILABLE.error(detail, why));
    } else {
      keepAliveLater();
    }
  }

  /**
   * The delay until the next keep-alive: a third of the TTL after a success, a tenth after a
   * failure, and less just before expiry.
   */
  private long pauseNanos() {
    long leftNanos = leftNanos(System.nanoTime());
    long untilThird = leftNanos - (ttlNanos - ttlNanos / 3);
    return untilThird > 0 ? untilThird : Math.min(ttlNanos / 10, leftNanos - MIN_CALL_NANOS);
  }

  private Duration callTimeout(long nowNanos) {
    long leftNanos = Math.max(MIN_CALL_NANOS, leftNanos(nowNanos));
    return Duration.ofNanos(Math.min(leftNanos, MAX_CALL_NANOS));
  }

  /** Stops renewing the lease without revoking it. It expires, with its keys, after its TTL. */
  public void abandon() {
    nextRenewal.cancel();
  }

  /**
   * Revokes the lease, which deletes its keys. Only the first call reports a loss.
   *
   * @throws QuorateException with {@link ErrorCode#LEASE_NOT_FOUND} if the lease was lost, so that
   *     a block that relied on it does not succeed; with another code if the server did not confirm
   *     the revocation, and the lease then expires after its TTL
   */
  @Override
  public void close() {
    boolean isFirst = !nextRenewal.isCancelled();
    try {
      try {
        requireAlive();
      } finally {
        nextRenewal.cancel();
      }
      var _ = Blocking.write(leases.revoke(id));
    } catch (QuorateException e) {
      if (isFirst || e.code() != ErrorCode.LEASE_NOT_FOUND) {
        throw e;
      }
    }
  }

  void requireAlive() {
    if (isLost()) {
      QuorateException why = lost.join();
      throw ErrorCode.LEASE_NOT_FOUND.error("the lease was lost: " + why.detail(), why);
    }
  }
}
