package io.quorate.storage.background.backup.rows;

import io.quorate.model.kv.RevertEffect;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.WaitingCalls;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Sliding window of a restore's batches that are in flight in a group's log, bounded in number and
 * in bytes.
 *
 * <p>Writes that are rejected by an election, a full queue or a full disk are retried, and so are
 * those with an unknown outcome. So a write must be harmless if it is applied twice, or after a
 * later batch. A disk that stays full fails the restore, whose keys take space that all tenants
 * need. Blocks; for one thread.
 */
final class InFlightBatches {
  /** Enough for the log, the followers and the apply thread to work at the same time. */
  static final int MAX_BATCHES = 4;

  private static final int MAX_BYTES = 2 << 20;
  private static final long RETRY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** How long to retry on overload: a full queue or a temporarily full disk clears by then. */
  private static final long LONGEST_OVERLOAD_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** The same while the tenant's clients wait. */
  private static final long LONGEST_PAUSED_OVERLOAD_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final Group group;
  private final BooleanSupplier cancelled;
  private final LongSupplier nanoTime;
  private final Deque<SentBatch> inFlight = new ArrayDeque<>();
  private final Map<RevertEffect, Long> failedConditions = new EnumMap<>(RevertEffect.class);
  private int bytesInFlight;
  private boolean hasMoreToDelete;

  private record SentBatch(
      List<Command.Data> writes, int bytes, CompletableFuture<Reply<Outcome>> reply) {}

  /**
   * @param cancelled checked before each attempt; true makes it throw {@link
   *     java.util.concurrent.CancellationException}
   */
  InFlightBatches(Group group, BooleanSupplier cancelled, LongSupplier nanoTime) {
    this.group = group;
    this.cancelled = cancelled;
    this.nanoTime = nanoTime;
  }

  /** Sends a batch as soon as the window has room for it. */
  void send(List<Command.Data> writes, int bytes) {
    while (inFlight.size() >= MAX_BATCHES
        || (!inFlight.isEmpty() && bytesInFlight + bytes > MAX_BYTES)) {
      awaitOldest();
    }
    inFlight.addLast(new SentBatch(writes, bytes, attempt(writes)));
    bytesInFlight += bytes;
  }

  /** Blocks until all batches are applied. */
  void drain() {
    while (!inFlight.isEmpty()) {
      awaitOldest();
    }
  }

  /** It includes a write that is retried after an unknown outcome, and had been applied. */
  Map<RevertEffect, Long> failedConditions() {
    return Map.copyOf(failedConditions);
  }

  /** Whether the last applied deletion of a range has left keys. */
  boolean hasMoreToDelete() {
    return hasMoreToDelete;
  }

  private CompletableFuture<Reply<Outcome>> attempt(List<Command.Data> writes) {
    BackupStore.throwIfCancelled(cancelled);
    // A rollback may use the reserve, but not the part that the log and other groups need.
    if (group.isDiskFull()
        && group.machine().disk().isExhausted()
        && writes.stream().anyMatch(write -> write.operation().adds())) {
      return CompletableFuture.completedFuture(
          new Reply.Failed<>(ErrorCode.OVERLOADED, "disk full"));
    }
    CompletableFuture<Reply<Outcome>> reply = new CompletableFuture<>();
    WaitingCalls.of(group).restore(writes, reply::complete);
    return reply;
  }

  private void awaitOldest() {
    SentBatch oldest = inFlight.removeFirst();
    bytesInFlight -= oldest.bytes();
    long acceptedNanos = nanoTime.getAsLong();
    Reply<Outcome> reply = oldest.reply().join();
    List<Command.Data> left = rejected(oldest.writes(), reply);
    while (!left.isEmpty()) {
      if (!isOverloaded(reply)) {
        acceptedNanos = nanoTime.getAsLong();
      } else if (nanoTime.getAsLong() - acceptedNanos
          > (isPaused(left) ? LONGEST_PAUSED_OVERLOAD_NANOS : LONGEST_OVERLOAD_NANOS)) {
        throw ErrorCode.CONFLICT.error(
            "the group accepts no keys; its leader's disk may be full: free some space and restore again");
      }
      LockSupport.parkNanos(RETRY_PAUSE_NANOS);
      reply = attempt(left).join();
      left = rejected(left, reply);
    }
  }

  private boolean isPaused(List<Command.Data> writes) {
    return group.machine().ownership().pause(writes.getFirst().operation().tenantId()).isActive();
  }

  /** Whether all writes were rejected for overload, before the log or when they were applied. */
  private static boolean isOverloaded(Reply<Outcome> reply) {
    if (reply instanceof Reply.Failed<Outcome> failed) {
      return failed.code() == ErrorCode.OVERLOADED;
    }
    return ((Reply.Results<Outcome>) reply)
        .results().stream()
            .allMatch(outcome ->
                outcome instanceof Outcome.Refused refused
                    && (refused.code() == ErrorCode.OVERLOADED
                        || refused.code() == ErrorCode.LEASE_NOT_FOUND));
  }

  private List<Command.Data> rejected(List<Command.Data> batch, Reply<Outcome> reply) {
    if (reply instanceof Reply.Failed<Outcome> failed) {
      requireRetryable(failed.code());
      return batch;
    }
    List<Outcome> outcomes = ((Reply.Results<Outcome>) reply).results();
    List<Command.Data> rejected = new ArrayList<>();
    for (int i = 0; i < outcomes.size(); i++) {
      Command.Data write = batch.get(i);
      switch (outcomes.get(i)) {
        case Outcome.Refused refused when refused.code() == ErrorCode.LEASE_EXISTS -> {}
        case Outcome.Refused refused when refused.code() == ErrorCode.LEASE_NOT_FOUND -> {
          if (rejected.isEmpty()) {
            failedConditions.merge(intent(write), 1L, Long::sum);
          } else {
            rejected.add(write); // The grant of its lease may be among the rejected writes.
          }
        }
        case Outcome.Refused refused -> {
          // The routing epoch is stale until the group learns that it holds the tenant's shards.
          requireRetryable(refused.code());
          rejected.add(write);
        }
        case Outcome.Ingested block when block.skipped() > 0 ->
            failedConditions.merge(intent(write), (long) block.skipped(), Long::sum);
        case Outcome.ConditionFailed _ -> failedConditions.merge(intent(write), 1L, Long::sum);
        case Outcome.Deleted step -> hasMoreToDelete = step.more();
        default -> {}
      }
    }
    return rejected;
  }

  private static RevertEffect intent(Command.Data write) {
    Operation operation = write.operation();
    if (operation instanceof Operation.Delete) {
      return RevertEffect.DELETE;
    }
    boolean replaces =
        operation instanceof Operation.Ingest block
            ? block.mode() == Operation.Ingest.Mode.IF_UNCHANGED
            : operation instanceof Operation.Put put
                && put.condition().kind() == Condition.Kind.REVISIONS;
    return replaces ? RevertEffect.OVERWRITE : RevertEffect.UNDELETE;
  }

  private static void requireRetryable(ErrorCode code) {
    if (!code.isTransient()) {
      throw code.error("the group rejected a restored key: " + code.title());
    }
  }
}
