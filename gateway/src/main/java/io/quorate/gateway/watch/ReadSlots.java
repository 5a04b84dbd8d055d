package io.quorate.gateway.watch;

import io.quorate.gateway.batch.LoopTimer;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Limits the history reads that a tenant has in flight at a group. After a move, all its watches
 * read at once, and would otherwise use up its limit of operations. A queue holds at most one read
 * for each watch. On its event loop only.
 */
final class ReadSlots {
  private static final int SLOTS = 64;

  private final LoopTimer timer;
  private final long maxWaitNanos;
  private final Map<Key, Reads> active = new HashMap<>();

  private record Key(int tenantId, String groupId) {}

  private static final class Reads {
    int inFlight;
    final Deque<Promise<Void>> queued = new ArrayDeque<>(0);
  }

  ReadSlots(LoopTimer timer, long maxWaitNanos) {
    this.timer = timer;
    this.maxWaitNanos = maxWaitNanos;
  }

  /** Starts a read when it has a slot; fails with OVERLOADED if that has taken too long. */
  <T> Future<T> run(int tenantId, String groupId, Supplier<Future<T>> read) {
    Key key = new Key(tenantId, groupId);
    Reads reads = active.computeIfAbsent(key, none -> new Reads());
    Promise<Void> slot = Promise.promise();
    if (reads.inFlight < SLOTS) {
      reads.inFlight++;
      slot.complete();
    } else {
      reads.queued.add(slot);
    }
    long sinceNanos = timer.nanoTime();
    return slot.future()
        .compose(free ->
            timer.nanoTime() - sinceNanos < maxWaitNanos
                ? read.get()
                : Future.failedFuture(
                    ErrorCode.OVERLOADED.error(
                        "too many watches are reading the history of group "
                            + groupId
                            + "; retry later")))
        .andThen(ended -> release(key, reads));
  }

  private void release(Key key, Reads reads) {
    Promise<Void> next = reads.queued.poll();
    if (next != null) {
      // Reads that fail at once would otherwise nest as deeply as the queue is long.
      timer.soon(next::complete);
    } else if (--reads.inFlight == 0) {
      active.remove(key);
    }
  }
}
