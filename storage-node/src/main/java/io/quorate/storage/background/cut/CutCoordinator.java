package io.quorate.storage.background.cut;

import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.ObserveRequest;
import io.quorate.internal.v1.RoundReply;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.client.GroupLeaders;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/**
 * Takes validated cuts. Round one collects a committed revision from each group's leader. Round two
 * starts when all have replied, and confirms by linearizable reads that the keys have not changed
 * since. So all groups had those states at the instant between the rounds. If keys have changed,
 * the next attempt asks the leaders to hold back proposals between the rounds, each time for
 * longer. If transactions over several groups were in flight, an earlier round pauses their
 * commits.
 *
 * <p>Thread-safe and non-blocking. Each round makes one call per node.
 */
public final class CutCoordinator implements Cuts {
  private static final int FIRST_HOLD_MS = 50;
  private static final long LONGEST_PAUSE_MS = 200;

  /** For a cut that needs all its groups: long enough for an election. */
  private static final Patience WHOLE = new Patience(5_000, 1_500, false);

  private static final Patience PARTIAL =
      new Patience(2_000, CutParticipant.CONFIRM_TIMEOUT_MS + 200, true);

  /** A partial cut follows redirects to a group's leader in this many attempts. */
  private static final int REDIRECTED_ATTEMPTS = 2;

  private record Patience(long totalMs, long callMs, boolean leavesOut) {}

  private final CatalogFeed feed;
  private final CutRounds rounds;
  private final LongSupplier wallClockMs;
  private final GroupLeaders leaders = new GroupLeaders();

  public CutCoordinator(CatalogFeed feed, CutRounds rounds, LongSupplier wallClockMs) {
    this.feed = feed;
    this.rounds = rounds;
    this.wallClockMs = wallClockMs;
  }

  @Override
  public CompletionStage<Cut> take(Collection<String> groupIds, int tenantId) {
    return start(new Attempts(groupIds, tenantId, WHOLE), Map.of());
  }

  /**
   * Takes a cut of all keys, without the groups that have no leader or do not reply promptly. It
   * excludes the tenants whose commits are stuck.
   *
   * @param expected where the groups probably still are. If it has all groups, it replaces the
   *     first round one, so it must come from an earlier cut.
   */
  CompletionStage<Cut> takePartial(
      Collection<String> groupIds, Map<String, HistoryPoint> expected) {
    return start(new Attempts(groupIds, 0, PARTIAL), expected);
  }

  private CompletionStage<Cut> start(Attempts attempts, Map<String, HistoryPoint> expected) {
    if (feed.current().filter(FormatLevel.RECOVERY::isActiveIn).isEmpty()) {
      return CompletableFuture.failedStage(
          ErrorCode.UNAVAILABLE.error(
              "can't take a consistent cut: not all nodes are known to run a version that"
                  + " supports it; finish the upgrade and retry"));
    }
    return attempts.next(expected);
  }

  /** The attempts at one cut. They run one after the other, on changing threads. */
  private final class Attempts {
    private final Set<String> groupIds;
    private final int tenantId;
    private final Patience patience;
    private final boolean mayExclude;
    private final long startNanos = System.nanoTime();
    private int number;
    private int holdMs;
    private long holdId;
    private boolean pausesCommits;

    /** Whether the cut needs a stuck commit to end. Holding writes meanwhile would not help. */
    private boolean awaitsCommit;

    Attempts(Collection<String> groupIds, int tenantId, Patience patience) {
      this.groupIds = new TreeSet<>(groupIds);
      this.tenantId = tenantId;
      this.patience = patience;
      this.mayExclude =
          patience.leavesOut()
              && feed.current().filter(FormatLevel.LONG_RUNNING::isActiveIn).isPresent();
    }

    CompletionStage<Cut> next(Map<String, HistoryPoint> expected) {
      number++;
      holdId = ThreadLocalRandom.current().nextLong();
      Map<String, List<String>> byNode = byLeader(groupIds);
      CompletionStage<RoundReply> roundOne =
          expected.keySet().equals(groupIds)
              ? CompletableFuture.completedStage(
                  RoundReply.newBuilder().putAllPoints(expected).build())
              : paused(byNode)
                  .thenCompose(
                      paused ->
                          round(
                              byNode,
                              patience.callMs() + holdMs,
                              (node, led) -> observe(node, led, false)));
      return roundOne.thenCompose(
          observed -> {
            long atMs = wallClockMs.getAsLong();
            // Round two also runs after a failure of round one, since it ends the holds.
            byNode.values().forEach(led -> led.removeIf(id -> !observed.containsPoints(id)));
            byNode.values().removeIf(List::isEmpty);
            return round(byNode, patience.callMs(), (node, led) -> confirm(node, led, observed))
                .thenCompose(
                    confirmed ->
                        decide(
                            observed.toBuilder().clearPoints().mergeFrom(confirmed).build(), atMs));
          });
    }

    /** Its failures are ignored, because round one meets them too. */
    private CompletionStage<RoundReply> paused(Map<String, List<String>> byNode) {
      return pausesCommits && holdMs > 0 && !awaitsCommit
          ? round(byNode, patience.callMs(), (node, led) -> observe(node, led, true))
          : CompletableFuture.completedStage(RoundReply.getDefaultInstance());
    }

    private CompletionStage<RoundReply> observe(String nodeId, List<String> led, boolean isPause) {
      ObserveRequest.Builder request = ObserveRequest.newBuilder().addAllGroups(led);
      request
          .setTenantId(tenantId)
          .setHoldMs(awaitsCommit ? 0 : holdMs)
          .setHoldId(holdId)
          .setPause(isPause);
      request.addAllCutGroups(isPause ? groupIds : Set.of());
      return rounds.observe(nodeId, request.build(), patience.callMs() + holdMs);
    }

    private CompletionStage<RoundReply> confirm(
        String nodeId, List<String> led, RoundReply observed) {
      ConfirmRequest.Builder request =
          ConfirmRequest.newBuilder().setTenantId(tenantId).setHoldId(holdId);
      request.addAllCutGroups(observed.getPointsMap().keySet());
      request.setMayExclude(mayExclude);
      led.forEach(id -> request.putRevisions(id, observed.getPointsOrThrow(id).getRevision()));
      return rounds.confirm(nodeId, request.build(), patience.callMs());
    }

    /** Ends with a cut or an error, or starts the next attempt. */
    private CompletionStage<Cut> decide(RoundReply result, long atMs) {
      if (patience.leavesOut()) {
        groupIds.removeIf(
            id ->
                result.containsFailed(id)
                    && (!result.containsLeaders(id) || number > REDIRECTED_ATTEMPTS));
      }
      boolean isLate =
          System.nanoTime() - startNanos > TimeUnit.MILLISECONDS.toNanos(patience.totalMs());
      if (result.getPointsCount() == groupIds.size() || (isLate && patience.leavesOut())) {
        return CompletableFuture.completedStage(
            Cut.newBuilder()
                .setAtMs(atMs)
                .putAllGroups(result.getPointsMap())
                .addAllExcludedTenants(
                    mayExclude ? new TreeSet<>(result.getStuckTenantsMap().keySet()) : Set.of())
                .build());
      }
      awaitsCommit = !patience.leavesOut() && result.getStuckTenantsCount() > 0;
      if (isLate
          || (awaitsCommit
              && Collections.max(result.getStuckTenantsMap().values()) > patience.totalMs())) {
        return CompletableFuture.failedStage(failure(result));
      }
      pausesCommits |= result.getHasTransactions();
      boolean isStalled = awaitsCommit || result.getFailedCount() > 0 || result.getHoldRefused();
      if (result.getFailedCount() > 0 && !patience.leavesOut()) {
        // No group is held while another one elects a leader.
        holdMs = 0;
      } else if (result.getChangedCount() > 0 && !result.getHoldRefused()) {
        holdMs = Math.min(Math.max(FIRST_HOLD_MS, 2 * holdMs), CutParticipant.MAX_HOLD_MS);
      }
      long pauseMs = isStalled ? Math.min(LONGEST_PAUSE_MS, 20L * (number - 1)) : 0;
      return new CompletableFuture<Map<String, HistoryPoint>>()
          .completeOnTimeout(Map.of(), pauseMs, TimeUnit.MILLISECONDS)
          .thenCompose(this::next);
    }

    private QuorateException failure(RoundReply result) {
      for (String groupId : groupIds) {
        if (!result.containsPoints(groupId) && !result.getChangedList().contains(groupId)) {
          return ErrorCode.UNAVAILABLE.error(
              "can't take a consistent cut: group %s did not take part (%s); retry later"
                  .formatted(
                      groupId, result.getFailedOrDefault(groupId, "it is not in the catalog")));
        }
      }
      if (awaitsCommit) {
        int stuck = Collections.min(result.getStuckTenantsMap().keySet());
        // A gateway takes UNAVAILABLE for a failure of this node, and would drop the message.
        return ErrorCode.OVERLOADED.error(
            "can't take a consistent cut: a committed transaction of tenant %s has not reached all its groups; see quorate cluster health, and retry later"
                .formatted(
                    feed.tenants().find(stuck).map(TenantRecord::getName).orElse("#" + stuck)));
      }
      return ErrorCode.OVERLOADED.error(
          "can't take a consistent cut: keys of group %s changed in every attempt%s; retry later"
              .formatted(
                  result.getChanged(0),
                  result.getHoldRefused()
                      ? ", and the rate limit on holding writes is reached"
                      : ""));
    }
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

  private void learn(String groupId, String nodeId, RoundReply reply) {
    if (reply.containsFailed(groupId)) {
      leaders.refused(groupId, nodeId, reply.getLeadersOrDefault(groupId, ""));
    } else {
      leaders.answered(groupId, nodeId);
    }
  }

  /** Calls each node once. A call that fails counts as a failure of each of its groups. */
  private CompletionStage<RoundReply> round(
      Map<String, List<String>> byNode,
      long timeoutMs,
      BiFunction<String, List<String>, CompletionStage<RoundReply>> call) {
    List<CompletionStage<RoundReply>> replies = new ArrayList<>();
    byNode.forEach(
        (nodeId, led) ->
            replies.add(
                call.apply(nodeId, led)
                    .toCompletableFuture()
                    .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                    .exceptionally(error -> unanswered(nodeId, led, GrpcFailure.unwrap(error)))
                    .thenApply(
                        reply -> {
                          led.forEach(groupId -> learn(groupId, nodeId, reply));
                          return reply;
                        })));
    return CutParticipant.merged(replies);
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
}
