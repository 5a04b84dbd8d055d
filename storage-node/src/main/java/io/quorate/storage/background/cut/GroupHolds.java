package io.quorate.storage.background.cut;

import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Hold;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The holds of proposals that cuts have at this node's leaders. Each ends by itself. It is charged
 * from the moment at which the entries in flight are applied, because until then the group works.
 * Thread-safe and non-blocking.
 */
final class GroupHolds {
  /** No request holds a group for longer. */
  static final int MAX_HOLD_MS = 50 + 2 * RoundTimes.MAX_ROUND_MS;

  private final HoldLimiter limiter = new HoldLimiter(System.nanoTime());

  /** Completing a value ends its hold. The rate limit bounds their number. */
  private final Map<Key, CompletableFuture<Boolean>> holds = new ConcurrentHashMap<>();

  private record Key(long holdId, String groupId) {}

  /**
   * Begins a hold, unless the rate limit is reached.
   *
   * @param payer a tenant's id, 0, or {@link HoldLimiter#PERIODIC}
   * @return completes when the entries in flight are applied, or when the hold has ended
   */
  Optional<CompletionStage<?>> begin(Group group, long holdId, int payer, int holdMs) {
    String groupId = group.groupId();
    long holdNanos = TimeUnit.MILLISECONDS.toNanos(Math.min(holdMs, MAX_HOLD_MS));
    if (!limiter.tryAcquire(groupId, payer, holdNanos, System.nanoTime())) {
      return Optional.empty();
    }
    Key key = new Key(holdId, groupId);
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    holds.put(key, ended);
    long startNanos = System.nanoTime();
    Hold hold = group.holdProposals();
    CompletableFuture<Long> drained =
        hold.drained().thenApply(done -> System.nanoTime()).toCompletableFuture();
    var _ =
        ended
            .completeOnTimeout(false, holdNanos, TimeUnit.NANOSECONDS)
            .thenRun(() -> {
              holds.remove(key);
              long nowNanos = System.nanoTime();
              long usedNanos = nowNanos - drained.getNow(startNanos);
              limiter.refund(groupId, payer, Math.max(0, holdNanos - usedNanos), nowNanos);
              hold.release();
            });
    return Optional.of(drained);
  }

  /** Idempotent. */
  void end(long holdId, String groupId) {
    CompletableFuture<Boolean> ended = holds.get(new Key(holdId, groupId));
    if (ended != null) {
      ended.complete(true);
    }
  }

  /** The time until the rate limit allows a hold. */
  int waitMs(String groupId, int payer) {
    long nanos = limiter.waitNanos(groupId, payer, System.nanoTime());
    return nanos == 0 ? 0 : (int) TimeUnit.NANOSECONDS.toMillis(nanos) + 1;
  }
}
