package io.quorate.storage.data.commit;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnCall;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.data.group.Failures;
import io.quorate.storage.data.group.GroupClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A circuit breaker for the participants of one home group. A group is suspect from a failed
 * prepare until it responds again. Transactions wait for that without locks, and share one probe: a
 * resolve of no intents, which passes through the group's log. Only availability depends on this.
 * Thread-safe and non-blocking.
 */
final class SuspectGroups {
  private static final long PROBE_MS = 1_000;
  private static final long RETRY_MS = 10;

  /**
   * For this long, a follower's redirect does not replace the error of the leader that it names.
   */
  private static final long CAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A frame has 1 KiB for the message of a rejection. */
  private static final int MAX_CAUSE_CHARS = 250;

  private final GroupClock clock;
  private final TxnPeers peers;
  private final Map<String, Cause> causes = new ConcurrentHashMap<>();

  /** The waits for each group that is being probed; the lock queue bounds them. Guarded by this. */
  private final Map<String, List<CompletableFuture<Boolean>>> waits = new HashMap<>();

  private record Cause(QuorateException error, long atNanos) {}

  SuspectGroups(GroupClock clock, TxnPeers peers) {
    this.clock = clock;
    this.peers = peers;
  }

  boolean contains(String groupId) {
    return causes.containsKey(groupId);
  }

  void responded(String groupId) {
    causes.remove(groupId);
  }

  void failed(String groupId, QuorateException error) {
    causes.merge(
        groupId,
        new Cause(error, clock.nanoTime()),
        (last, next) ->
            error.code() == ErrorCode.NOT_LEADER
                    && last.error().code() != ErrorCode.NOT_LEADER
                    && next.atNanos() - last.atNanos() < CAUSE_NANOS
                ? last
                : next);
  }

  /** The outcome of a transaction that needs the group. */
  Outcome refusal(String groupId) {
    Cause cause = causes.get(groupId);
    String why = cause == null ? "it responded too late" : cause.error().detail();
    return new Outcome.Refused(
        ErrorCode.UNAVAILABLE,
        "the transaction could not be prepared in group %s (%s); this attempt changed nothing, so retry"
            .formatted(groupId, shortened(why)));
  }

  static String shortened(String cause) {
    return cause.substring(0, Math.min(cause.length(), MAX_CAUSE_CHARS));
  }

  /** Completes with true when the group responds to a probe, or with false after the wait. */
  CompletionStage<Boolean> awaitResponse(String groupId, int tenantId, long waitMs) {
    CompletableFuture<Boolean> wait = new CompletableFuture<>();
    Runnable cancel = clock.timer().after(waitMs, () -> wait.complete(false));
    boolean isFirst;
    synchronized (this) {
      isFirst = !waits.containsKey(groupId);
      waits.computeIfAbsent(groupId, first -> new ArrayList<>()).add(wait);
    }
    if (isFirst) {
      TxnCall.Builder call = TxnCall.newBuilder().setGroupId(groupId);
      call.getCommandBuilder()
          .setTenantId(tenantId)
          .setResolve(CommitCommand.Resolve.getDefaultInstance());
      probe(call.build());
    }
    return wait.whenComplete((hasResponded, error) -> cancel.run());
  }

  private void probe(TxnCall call) {
    String groupId = call.getGroupId();
    clock
        .timer()
        .delay(RETRY_MS)
        .thenCompose(due -> peers.call(call, PROBE_MS))
        .whenComplete((reply, error) -> {
          if (error == null) {
            responded(groupId);
            endWaits(groupId).forEach(wait -> wait.complete(true));
            return;
          }
          failed(groupId, Failures.of(error));
          if (isStillAwaited(groupId)) {
            probe(call);
          }
        });
  }

  private synchronized List<CompletableFuture<Boolean>> endWaits(String groupId) {
    return Objects.requireNonNull(waits.remove(groupId));
  }

  private synchronized boolean isStillAwaited(String groupId) {
    Objects.requireNonNull(waits.get(groupId)).removeIf(CompletableFuture::isDone);
    return !waits.remove(groupId, List.of());
  }
}
