package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.data.raft.LeaderChange.Cause;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.Member;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One leadership transfer. JRaft waits only until the target has stored the log, so this class
 * first waits until it {@link Member#canLead can lead}. JRaft only starts the transfer, so this
 * class also watches for the outcome.
 */
record LeadershipTransfer(
    String selfId,
    ReplicaNode node,
    Cause cause,
    ReplicaStateMachine machine,
    Supplier<RaftReplica.Status> replica,
    ReplicaOptions options,
    ScheduledExecutorService scheduler) {
  private static final long APPLIED_WAIT_MS = 3_000;
  private static final long APPLIED_CHECK_MS = 20;

  /** Completes with the new leader's id; JRaft itself gives up after an election timeout. */
  CompletionStage<String> to(@Nullable String target) {
    CompletableFuture<String> result = new CompletableFuture<>();

    Consumer<String> listener =
        leader -> {
          if (target == null ? !leader.equals(selfId) : leader.equals(target)) {
            result.complete(leader);
          } else if (!leader.equals(selfId)) {
            fail(result, ErrorCode.CONFLICT, "node " + leader + " was elected instead");
          }
        };
    machine.addLeaderListener(listener);
    var _ = result.whenComplete((leader, error) -> machine.removeLeaderListener(listener));
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(APPLIED_WAIT_MS);
    scheduler.execute(() -> beginOnceApplied(target, deadlineNanos, result));
    return result;
  }

  private void beginOnceApplied(
      @Nullable String target, long deadlineNanos, CompletableFuture<String> result) {
    if (result.isDone()) {
      return;
    }
    List<Member> candidates =
        replica.get().members().stream()
            .filter(member -> !member.learner() && !member.nodeId().equals(selfId))
            .filter(member -> target == null || member.nodeId().equals(target))
            .toList();
    Optional<Member> ready =
        candidates.stream()
            .filter(Member::canLead)
            .max(Comparator.comparingLong(Member::matchIndex));
    if (ready.isPresent()) {
      begin(PeerIds.of(ready.get().nodeId()), result);
    } else if (candidates.isEmpty() || !node.isLeader()) {
      // JRaft says what is wrong with the request.
      begin(target == null ? PeerId.ANY_PEER : PeerIds.of(target), result);
    } else if (System.nanoTime() - deadlineNanos < 0) {
      var _ =
          scheduler.schedule(
              () -> beginOnceApplied(target, deadlineNanos, result),
              APPLIED_CHECK_MS,
              TimeUnit.MILLISECONDS);
    } else if (candidates.stream().anyMatch(member -> member.alive() && member.isImpaired())) {
      fail(
          result,
          ErrorCode.CONFLICT,
          (target == null ? "the target" : target)
              + " has not applied its log, or is too slow to lead; see quorate cluster health");
    } else if (candidates.stream().anyMatch(Member::alive)) {
      fail(
          result,
          ErrorCode.CONFLICT,
          "the target has not applied its log yet; retry when it has caught up");
    } else {
      fail(result, ErrorCode.DEADLINE_EXCEEDED, "the target does not reply to the leader");
    }
  }

  private void begin(PeerId peer, CompletableFuture<String> result) {
    Status status = node.transferLeadershipTo(peer, cause);
    if (!status.isOk()) {
      fail(result, code(status), String.valueOf(status.getErrorMsg()));
    } else if (PeerIds.nodeId(peer).equals(selfId)) {
      result.complete(selfId);
    } else {
      var _ =
          scheduler.schedule(
              () -> fail(result, ErrorCode.DEADLINE_EXCEEDED, "the target did not take over"),
              2L * options.electionTimeoutMs() + 1_000,
              TimeUnit.MILLISECONDS);
    }
  }

  static ErrorCode code(Status status) {
    return switch (status.getRaftError()) {
      case EBUSY -> ErrorCode.CONFLICT;
      case EPERM -> ErrorCode.NOT_LEADER;
      case EINVAL -> ErrorCode.INVALID_ARGUMENT;
      default -> ErrorCode.UNAVAILABLE;
    };
  }

  private void fail(CompletableFuture<String> result, ErrorCode code, String detail) {
    result.completeExceptionally(
        code.error("transfer of group " + node.getGroupId() + ": " + detail));
  }
}
