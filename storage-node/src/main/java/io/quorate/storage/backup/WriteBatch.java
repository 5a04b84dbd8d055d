package io.quorate.storage.backup;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.group.Group;
import io.quorate.storage.throttle.BackgroundThrottle;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Batches the writes of a restore into a group's log. Batches are small and throttled, so that
 * client writes see little delay, and rejected writes are retried. Blocks; for one thread.
 */
final class WriteBatch {
  /** Batch limit under load: client writes wait while all replicas apply a batch. */
  private static final int MAX_KEYS_BESIDE_REQUESTS = 40;

  private static final int MAX_KEYS = 200;

  private static final int FIRST_KEYS = 10;

  /** Keys read (to be compared or skipped) between two throttle pauses. */
  private static final int READ_KEYS = 500;

  private static final int MAX_BYTES = 256 << 10;
  private static final long RETRY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** How long to retry on overload: a full queue or a temporarily full disk clears by then. */
  private static final long LONGEST_OVERLOAD_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final Group group;
  private final BackgroundThrottle throttle;
  private final BooleanSupplier cancelled;
  private final LongSupplier nanoTime;

  /** Coalesces the writes to a key: the last one wins. */
  private final Map<TenantKey, Operation> writes = new LinkedHashMap<>();

  private int bytes;
  private int readKeys;

  /** The first batches are small, until the replicas' JIT has compiled the apply path. */
  private int fullKeys = FIRST_KEYS;

  /** A key of a tenant. */
  private record TenantKey(int tenantId, String key) {}

  /**
   * @param cancelled checked before each batch; true makes it throw {@link CancellationException}
   */
  WriteBatch(
      Group group, BackgroundThrottle throttle, BooleanSupplier cancelled, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.group = group;
    this.throttle = throttle;
    this.cancelled = cancelled;
  }

  /** Adds a write, and writes the batch when it is full. */
  void add(Operation write, byte[] key, int valueBytes) {
    writes.put(
        new TenantKey(write.tenantId(), new String(key, StandardCharsets.ISO_8859_1)), write);
    bytes += key.length + valueBytes;
    if (writes.size() >= fullKeys || bytes >= MAX_BYTES) {
      flush();
    }
  }

  /** Counts a key that was read, so that reading is throttled and cancellable too. */
  void keyRead() {
    BackupStore.throwIfCancelled(cancelled);
    if (++readKeys == READ_KEYS) {
      readKeys = 0;
      throttle.pass(0, cancelled);
    }
  }

  /**
   * Blocks until the batch is written. Writes rejected by an election, a full queue or a full disk
   * are retried. A disk that stays full fails the restore, whose keys take space that all tenants
   * need.
   */
  void flush() {
    List<Operation> left = List.copyOf(writes.values());
    long acceptedNanos = nanoTime.getAsLong();
    while (!left.isEmpty()) {
      BackupStore.throwIfCancelled(cancelled);
      CompletableFuture<Reply<Outcome>> reply = new CompletableFuture<>();
      group.restore(left, reply::complete);
      left = rejected(left, reply.join());
      if (!isOverloaded(reply.join())) {
        acceptedNanos = nanoTime.getAsLong();
      } else if (nanoTime.getAsLong() - acceptedNanos > LONGEST_OVERLOAD_NANOS) {
        throw ErrorCode.CONFLICT.error(
            "the group has accepted no keys for minutes; its leader's disk may be full: free some"
                + " space and restore again");
      }
      if (!left.isEmpty()) {
        LockSupport.parkNanos(RETRY_PAUSE_NANOS);
      }
    }
    throttle.pass(bytes, cancelled);
    fullKeys =
        Math.min(
            fullKeys + FIRST_KEYS, throttle.isGivingWay() ? MAX_KEYS_BESIDE_REQUESTS : MAX_KEYS);
    writes.clear();
    bytes = 0;
  }

  private static boolean isOverloaded(Reply<Outcome> reply) {
    return reply instanceof Reply.Failed<Outcome> failed && failed.code() == ErrorCode.OVERLOADED;
  }

  private static List<Operation> rejected(List<Operation> batch, Reply<Outcome> reply) {
    if (reply instanceof Reply.Failed<Outcome> failed) {
      requireRetryable(failed.code());
      return batch;
    }
    List<Outcome> outcomes = ((Reply.Results<Outcome>) reply).results();
    List<Operation> rejected = new ArrayList<>();
    for (int i = 0; i < outcomes.size(); i++) {
      if (outcomes.get(i) instanceof Outcome.Refused refused) {
        // The routing epoch is stale until the group learns that it holds the tenant's shards.
        requireRetryable(refused.code());
        rejected.add(batch.get(i));
      }
    }
    return rejected;
  }

  private static void requireRetryable(ErrorCode code) {
    if (!code.retryable() && code != ErrorCode.OUTCOME_UNKNOWN) {
      throw code.error("the group rejected a restored key: " + code.title());
    }
  }
}
