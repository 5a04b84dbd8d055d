package io.quorate.storage.background.cut;

import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ObserveRequest;
import io.quorate.internal.v1.RoundReply;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.client.GroupLeaders;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Sends the rounds of cuts to the groups' probable leaders, with one call per node, and measures
 * them. A call that fails counts as a failure of each of its groups. Thread-safe and non-blocking.
 */
final class LeaderRounds {
  /** A reply that is this late is still measured, so that timeouts grow with a slow link. */
  private static final long LATE_MS = 1_000;

  /** What a call gets besides a round, and besides the time that its node may wait. */
  private static final long SLACK_MS = 600;

  private final CatalogFeed feed;
  private final CutRounds rounds;
  private final LongSupplier nanoTime;
  private final RoundTimes times = new RoundTimes();
  private final GroupLeaders leaders = new GroupLeaders();

  LeaderRounds(CatalogFeed feed, CutRounds rounds, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.feed = feed;
    this.rounds = rounds;
  }

  RoundTimes times() {
    return times;
  }

  /** Pauses commits until round two. Its failures don't matter, because round one meets them. */
  CompletionStage<?> pause(Set<String> groupIds, int tenantId, long holdId) {
    ObserveRequest pause =
        ObserveRequest.newBuilder()
            .setPause(true)
            .setTenantId(tenantId)
            .setHoldId(holdId)
            .addAllCutGroups(groupIds)
            .setDrainMs(times.drainMs())
            .build();
    long startNanos = nanoTime.getAsLong();
    return observe(groupIds, pause, pause.getDrainMs(), tookMs -> {})
        .thenRun(() -> times.paused(msSince(startNanos)));
  }

  /** Round one. It follows one redirect for each group. */
  CompletionStage<RoundReply> observe(Set<String> groupIds, ObserveRequest request) {
    return observe(groupIds, request, request.getHoldMs(), times::observed)
        .thenCompose(first -> {
          Set<String> redirected = first.getLeadersMap().keySet();
          RoundReply.Builder others = first.toBuilder().clearLeaders();
          redirected.forEach(others::removeFailed);
          return observe(redirected, request, request.getHoldMs(), times::observed)
              .thenApply(second -> others.mergeFrom(second).build());
        });
  }

  private CompletionStage<RoundReply> observe(
      Set<String> groupIds, ObserveRequest request, long waitMs, LongConsumer measure) {
    long timeoutMs = waitMs + times.roundMs() + SLACK_MS;
    return round(
        groupIds,
        timeoutMs,
        measure,
        (nodeId, led) ->
            rounds.observe(
                nodeId, request.toBuilder().addAllGroups(led).build(), timeoutMs + LATE_MS));
  }

  /**
   * Round two, for the groups that have replied in round one.
   *
   * @return with the failures of round one
   */
  CompletionStage<RoundReply> confirm(RoundReply observed, ConfirmRequest.Builder options) {
    Set<String> groupIds = observed.getPointsMap().keySet();
    ConfirmRequest all = options.addAllCutGroups(groupIds).setTimeoutMs(times.quorumMs()).build();
    long timeoutMs = all.getTimeoutMs() + times.roundMs() + SLACK_MS;
    return round(
            groupIds,
            timeoutMs,
            times::confirmed,
            (nodeId, led) -> {
              ConfirmRequest.Builder request = all.toBuilder();
              led.forEach(
                  id -> request.putRevisions(id, observed.getPointsOrThrow(id).getRevision()));
              return rounds.confirm(nodeId, request.build(), timeoutMs + LATE_MS);
            })
        .thenApply(confirmed -> observed.toBuilder().clearPoints().mergeFrom(confirmed).build());
  }

  private CompletionStage<RoundReply> round(
      Set<String> groupIds,
      long timeoutMs,
      LongConsumer measure,
      BiFunction<String, List<String>, CompletionStage<RoundReply>> call) {
    List<CompletionStage<RoundReply>> replies = new ArrayList<>();
    long startNanos = nanoTime.getAsLong();
    byLeader(groupIds)
        .forEach((nodeId, led) ->
            replies.add(
                call.apply(nodeId, led)
                    .thenApply(reply -> {
                      measure.accept(msSince(startNanos));
                      return reply;
                    })
                    .toCompletableFuture()
                    // The timeout must not complete the stage that measures.
                    .copy()
                    .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                    .exceptionally(error -> unanswered(nodeId, led, GrpcFailure.unwrap(error)))
                    .thenApply(reply -> learn(nodeId, led, reply))));
    return CutParticipant.merged(replies);
  }

  /** The groups by their probable leader. Groups that the catalog lacks are left out. */
  private Map<String, List<String>> byLeader(Set<String> groupIds) {
    Map<String, List<String>> byNode = new HashMap<>();
    for (GroupRecord group : feed.require().getGroupsList()) {
      if (groupIds.contains(group.getGroupId()) && group.getReplicasCount() > 0) {
        String nodeId = leaders.target(group.getGroupId(), group.getReplicasList());
        byNode.computeIfAbsent(nodeId, absent -> new ArrayList<>()).add(group.getGroupId());
      }
    }
    return byNode;
  }

  private RoundReply learn(String nodeId, Collection<String> groupIds, RoundReply reply) {
    for (String groupId : groupIds) {
      if (reply.containsFailed(groupId)) {
        leaders.refused(groupId, nodeId, reply.getLeadersOrDefault(groupId, ""));
      } else {
        leaders.answered(groupId, nodeId);
      }
    }
    return reply;
  }

  private static RoundReply unanswered(String nodeId, List<String> groupIds, Throwable error) {
    String why =
        error instanceof TimeoutException
            ? "node " + nodeId + " did not reply in time"
            : String.valueOf(error.getMessage());
    RoundReply.Builder reply = RoundReply.newBuilder();
    groupIds.forEach(groupId -> reply.putFailed(groupId, why));
    return reply.build();
  }

  /** The time until the rate limits of all groups in a reply allow a hold. */
  static int holdWaitMs(RoundReply reply) {
    return reply.getHoldWaitMsMap().values().stream().reduce(0, Math::max);
  }

  private long msSince(long startNanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - startNanos);
  }
}
