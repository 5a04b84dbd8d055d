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
 * <p>It is lost when the server says so, and when no keep-alive was answered for its whole time:
 * whether the server still has it can't be known then, and others may hold what its keys stood for.
 * No thread waits for it. Safe for many threads.
 */
public final class Lease implements AutoCloseable {
  /** No keep-alive waits longer for its answer, though the lease may have years. */
  private static final long MAX_CALL_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** With less time left than this, no further keep-alive is tried. */
  private static final long MIN_CALL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final AsyncLeases leases;
  private final long id;
  private final long ttlNanos;
  private final CompletableFuture<QuorateException> lost = new CompletableFuture<>();

  /** Counted from before a call: the server's time began after that. */
  private volatile long aliveSinceNanos;

  private final StepInFlight nextRenewal = new StepInFlight();

  /**
   * A lease that was granted.
   *
   * @param calledNanos before the grant was sent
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
   * Completes with the reason when the lease is lost, never otherwise; on a thread of the client,
   * which is not to be held up.
   */
  public CompletionStage<QuorateException> onLost() {
    return lost.minimalCompletionStage();
  }

  public boolean isLost() {
    return lost.isDone();
  }

  /** What is left of its time since the last keep-alive that was answered; zero when it is lost. */
  public Duration remaining() {
    long leftNanos = leftNanos(System.nanoTime());
    return isLost() || leftNanos < 0 ? Duration.ZERO : Duration.ofNanos(leftNanos);
  }

  private long leftNanos(long nowNanos) {
    return ttlNanos - (nowNanos - aliveSinceNanos);
  }

  private void keepAliveLater() {
    nextRenewal.set(Timer.in(Duration.ofNanos(pauseNanos()), this::keepAlive));
  }

  private void keepAlive() {
    if (nextRenewal.isCancelled()) {
      return;
    }
    long calledNanos = System.nanoTime();
    var unused =
        leases
            .keepAlive(id, callTimeout(calledNanos))
            .whenComplete(
                (ttlMs, error) -> {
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
      // Whatever became of the last call, which may have timed out.
      String detail = "the lease was not renewed in time: " + why.getMessage();
      lost.complete(ErrorCode.UNAVAILABLE.error(detail, why));
    } else {
      keepAliveLater();
    }
  }

  /**
   * A third of its time after the last keep-alive that was answered; a tenth after a failure, and
   * less before its end.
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

  /** Stops renewing it without revoking it: it expires, with its keys, after its TTL. */
  public void abandon() {
    nextRenewal.cancel();
  }

  /**
   * Revokes it, which deletes its keys. Nothing when it was lost.
   *
   * @throws QuorateException when the server did not confirm it; then it ends by itself
   */
  @Override
  public void close() {
    nextRenewal.cancel();
    if (isLost()) {
      return;
    }
    try {
      var unused = Blocking.write(leases.revoke(id));
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.LEASE_NOT_FOUND) {
        throw e;
      }
    }
  }
}
