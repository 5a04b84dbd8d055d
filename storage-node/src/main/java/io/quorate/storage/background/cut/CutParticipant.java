package io.quorate.storage.background.cut;

import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.ObserveRequest;
import io.quorate.internal.v1.RoundReply;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Serves both rounds of a cut for the groups that this node leads. Round one may report a stale
 * revision, and its hold may end early: round two then fails. Thread-safe and non-blocking.
 */
public final class CutParticipant {
  /** Round two replies for the other groups when one has found no quorum in the requested time. */
  private static final int MIN_QUORUM_MS = 400;

  private final Groups groups;
  private final StuckCommits stuck = new StuckCommits();
  private final GroupHolds holds = new GroupHolds();
  private final CommitPauses pauses = new CommitPauses(stuck);

  public CutParticipant(Groups groups) {
    this.groups = groups;
  }

  /** Round one: each group's revision; with a hold, once its entries in flight are applied. */
  CompletionStage<RoundReply> observe(ObserveRequest request) {
    List<CompletionStage<RoundReply>> replies = new ArrayList<>();
    for (String groupId : request.getGroupsList()) {
      Optional<Group> led = groups.led(groupId);
      replies.add(
          led.isPresent()
              ? observe(led.get(), request)
              : CompletableFuture.completedStage(notLed(groupId)));
    }
    return merged(replies);
  }

  private CompletionStage<RoundReply> observe(Group group, ObserveRequest request) {
    if (request.getPause()) {
      // A hold would stop the participants too, so the pause has a round of its own before it.
      return pauses.begin(group, request).thenApply(drained -> observed(group).build());
    } else if (request.getHoldMs() <= 0) {
      return CompletableFuture.completedStage(observed(group).build());
    }
    int payer = request.getIsPeriodic() ? HoldLimiter.PERIODIC : request.getTenantId();
    return holds
        .begin(group, request.getHoldId(), payer, request.getHoldMs())
        .map(held -> held.thenApply(drained -> observed(group).build()))
        .orElseGet(
            () -> CompletableFuture.completedStage(observed(group).setHoldRefused(true).build()));
  }

  private static RoundReply.Builder observed(Group group) {
    long revision = group.machine().position().revision();
    return RoundReply.newBuilder()
        .putPoints(group.groupId(), HistoryPoint.newBuilder().setRevision(revision).build());
  }

  /** Round two: whether each group's keys are as they were at a revision. Ends the holds. */
  CompletionStage<RoundReply> confirm(ConfirmRequest request) {
    int payer = request.getIsPeriodic() ? HoldLimiter.PERIODIC : request.getTenantId();
    List<CompletionStage<RoundReply>> replies = new ArrayList<>();
    request
        .getRevisionsMap()
        .forEach((groupId, revision) ->
            replies.add(
                confirmGroup(groupId, revision, request)
                    .whenComplete((reply, error) -> release(request.getHoldId(), groupId))
                    .thenApply(reply -> withHoldWait(reply, groupId, payer))));
    return merged(replies);
  }

  private RoundReply withHoldWait(RoundReply reply, String groupId, int payer) {
    int waitMs = holds.waitMs(groupId, payer);
    return waitMs == 0 ? reply : reply.toBuilder().putHoldWaitMs(groupId, waitMs).build();
  }

  /**
   * This is a ReadIndex read. A leader that has applied its commit index checks its state at once,
   * so that writes need not wait while its quorum confirms that it led in that term.
   */
  private CompletionStage<RoundReply> confirmGroup(
      String groupId, long revision, ConfirmRequest request) {
    Group group = groups.led(groupId).orElse(null);
    if (group == null) {
      return CompletableFuture.completedStage(notLed(groupId));
    }
    Supplier<GroupCheck> check =
        () -> GroupCheck.of(groupId, group.machine(), revision, request, stuck);
    long term = group.leaderTerm();
    long committedIndex = group.replica().status().committedIndex();
    Optional<GroupCheck> early =
        term != 0 && group.machine().appliedIndex() >= committedIndex
            ? Optional.of(check.get())
            : Optional.empty();
    if (early.isPresent()) {
      release(request.getHoldId(), groupId);
    }
    RoundReply late = failed(groupId, "its leader did not reach a quorum in time").build();
    return group
        .readState(
            view -> early.filter(made -> group.leaderTerm() == term).orElseGet(check).reply(view))
        .exceptionally(error ->
            failed(groupId, String.valueOf(GrpcFailure.unwrap(error).getMessage())).build())
        .toCompletableFuture()
        .completeOnTimeout(
            late, Math.max(MIN_QUORUM_MS, request.getTimeoutMs()), TimeUnit.MILLISECONDS);
  }

  private void release(long holdId, String groupId) {
    pauses.end(holdId, groupId);
    holds.end(holdId, groupId);
  }

  private RoundReply notLed(String groupId) {
    Optional<Group> group = groups.serving(groupId);
    RoundReply.Builder reply =
        failed(
            groupId, group.isEmpty() ? groups.whyNotServing(groupId) : "its leader was not found");
    group
        .map(follower -> follower.replica().leaderId())
        .ifPresent(leaderId -> reply.putLeaders(groupId, leaderId));
    return reply.build();
  }

  private static RoundReply.Builder failed(String groupId, String why) {
    return RoundReply.newBuilder().putFailed(groupId, why);
  }

  /** Combines the replies for disjoint sets of groups. */
  static CompletionStage<RoundReply> merged(List<CompletionStage<RoundReply>> replies) {
    List<CompletableFuture<RoundReply>> parts =
        replies.stream().map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> {
          RoundReply.Builder all = RoundReply.newBuilder();
          parts.forEach(part -> all.mergeFrom(part.join()));
          return all.build();
        });
  }
}
