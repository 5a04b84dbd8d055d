package io.quorate.storage.background.cut;

import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.ObserveRequest;
import io.quorate.internal.v1.RoundReply;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.data.group.Hold;
import io.quorate.storage.data.group.LockQueue;
import io.quorate.storage.data.group.LockWait;
import io.quorate.storage.data.group.TaskTimer;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.RevisionException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Serves both rounds of a cut for the groups that this node leads. Round one may report a stale
 * revision, and its hold may end early: round two then fails. Thread-safe and non-blocking.
 */
public final class CutParticipant {
  /** No request holds a group for longer. */
  static final int MAX_HOLD_MS = 400;

  /** Round two replies for the other groups when one has found no quorum for this long. */
  static final int CONFIRM_TIMEOUT_MS = 400;

  /** How long a pause waits for the committed transactions to be applied in all their groups. */
  static final int PAUSE_DRAIN_MS = 250;

  private final Groups groups;
  private final StuckCommits stuck = new StuckCommits();
  private final HoldLimiter limiter = new HoldLimiter(System.nanoTime());

  /** Completing a value ends its hold. The rate limit bounds their number. */
  private final Map<HeldGroup, CompletableFuture<Boolean>> holds = new ConcurrentHashMap<>();

  /** The pauses of commits, which end with the holds. Each ends by itself too. */
  private final Map<HeldGroup, LockQueue.Ticket> pauses = new ConcurrentHashMap<>();

  private record HeldGroup(long holdId, String groupId) {}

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
      return pause(group, request);
    } else if (request.getHoldMs() <= 0) {
      return CompletableFuture.completedStage(observed(group).build());
    }
    String groupId = group.groupId();
    int tenantId = request.getTenantId();
    long holdNanos = TimeUnit.MILLISECONDS.toNanos(Math.min(request.getHoldMs(), MAX_HOLD_MS));
    long startNanos = System.nanoTime();
    if (!limiter.tryAcquire(groupId, tenantId, holdNanos, startNanos)) {
      return CompletableFuture.completedStage(observed(group).setHoldRefused(true).build());
    }
    HeldGroup key = new HeldGroup(request.getHoldId(), groupId);
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    holds.put(key, ended);
    Hold hold = group.holdProposals();
    var unused =
        ended
            .completeOnTimeout(false, holdNanos, TimeUnit.NANOSECONDS)
            .thenRun(
                () -> {
                  holds.remove(key);
                  long nowNanos = System.nanoTime();
                  long unusedNanos = Math.max(0, holdNanos - (nowNanos - startNanos));
                  limiter.refund(groupId, tenantId, unusedNanos, nowNanos);
                  hold.release();
                });
    return hold.drained().thenApply(drained -> observed(group).build());
  }

  /** A hold would stop the participants too, so the pause has a round of its own before it. */
  private CompletionStage<RoundReply> pause(Group group, ObserveRequest request) {
    HeldGroup key = new HeldGroup(request.getHoldId(), group.groupId());
    int tenantId = request.getTenantId();
    List<String> cutGroups = request.getCutGroupsList();
    Set<Integer> stuckTenants =
        stuck
            .among(group.machine().transactions().oldestRecordsWithin(tenantId, cutGroups))
            .keySet();
    LockQueue.Ticket pause = group.locks().enter(LockWait.pause(tenantId, cutGroups, stuckTenants));
    pauses.put(key, pause);
    TaskTimer timer = group.clock().timer();
    timer.after(
        PAUSE_DRAIN_MS + MAX_HOLD_MS,
        () -> {
          pauses.remove(key);
          pause.leave();
        });
    return pause
        .turn()
        .applyToEither(
            timer.delay(PAUSE_DRAIN_MS).thenApply(due -> false),
            isDrained -> {
              if (!isDrained) {
                OpenTransactions open = group.machine().transactions();
                stuck.mark(group.groupId(), open, open.oldestRecordsWithin(tenantId, cutGroups));
              }
              return observed(group).build();
            });
  }

  private static RoundReply.Builder observed(Group group) {
    long revision = group.machine().position().revision();
    return RoundReply.newBuilder()
        .putPoints(group.groupId(), HistoryPoint.newBuilder().setRevision(revision).build());
  }

  /** Round two: whether each group's keys are as they were at a revision. Ends the holds. */
  CompletionStage<RoundReply> confirm(ConfirmRequest request) {
    List<CompletionStage<RoundReply>> replies = new ArrayList<>();
    request
        .getRevisionsMap()
        .forEach(
            (groupId, revision) ->
                replies.add(
                    confirm(groupId, revision, request)
                        .whenComplete((reply, error) -> release(request.getHoldId(), groupId))));
    return merged(replies);
  }

  private CompletionStage<RoundReply> confirm(
      String groupId, long revision, ConfirmRequest request) {
    Optional<Group> led = groups.led(groupId);
    if (led.isEmpty()) {
      return CompletableFuture.completedStage(notLed(groupId));
    }
    RoundReply late = failed(groupId, "its leader did not reach a quorum in time").build();
    return led.get()
        .readOwn(keys -> confirmed(groupId, keys.view(), revision, request))
        .exceptionally(
            error ->
                failed(groupId, String.valueOf(GrpcFailure.unwrap(error).getMessage())).build())
        .toCompletableFuture()
        .completeOnTimeout(late, CONFIRM_TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  private RoundReply confirmed(
      String groupId, StateView view, long revision, ConfirmRequest request) {
    int tenantId = request.getTenantId();
    boolean hasChanged =
        tenantId == 0
            ? view.position().revision() != revision
            : view.mayHaveChanged(List.of(StoreKeys.rangeOf(tenantId)), revision);
    // A transaction can be applied in only some groups while its home group has the record.
    Map<Integer, TxnRecord> records =
        view.transactions().oldestRecordsWithin(tenantId, request.getCutGroupsList());
    Map<Integer, Long> stuckMs = stuck.among(records);
    Set<Integer> excluded = request.getMayExclude() ? stuckMs.keySet() : Set.of();
    RoundReply changed =
        RoundReply.newBuilder().addChanged(groupId).putAllStuckTenants(stuckMs).build();
    if (!excluded.containsAll(records.keySet())
        || mayHaveChangedRecords(view, revision, tenantId)) {
      return changed.toBuilder().setHasTransactions(true).build();
    } else if (hasChanged) {
      return changed;
    }
    try {
      long historyId = TimeMark.historyIdAt(view, revision);
      HistoryPoint.Builder point = HistoryPoint.newBuilder().setRevision(revision);
      return RoundReply.newBuilder()
          .putAllStuckTenants(stuckMs)
          .putPoints(groupId, point.setHistoryId(historyId).build())
          .build();
    } catch (RevisionException compactedMeanwhile) {
      return changed;
    }
  }

  private static boolean mayHaveChangedRecords(StateView view, long revision, int tenantId) {
    byte[] prefix =
        tenantId == 0
            ? StoreKeys.of(StoreKeys.OWN_TENANT, StoreKeys.COMMIT_RECORDS, new byte[0])
            : StoreKeys.ownOfTenant(StoreKeys.COMMIT_RECORDS, tenantId);
    return view.mayHaveChanged(
        List.of(new MvccStore.KeyRange(prefix, KeyPrefix.end(prefix))), revision);
  }

  private void release(long holdId, String groupId) {
    LockQueue.Ticket pause = pauses.remove(new HeldGroup(holdId, groupId));
    if (pause != null) {
      pause.leave();
    }
    CompletableFuture<Boolean> ended = holds.get(new HeldGroup(holdId, groupId));
    if (ended != null) {
      ended.complete(true);
    }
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

  static RoundReply.Builder failed(String groupId, String why) {
    return RoundReply.newBuilder().putFailed(groupId, why);
  }

  /** Combines the replies for disjoint sets of groups. */
  static CompletionStage<RoundReply> merged(List<CompletionStage<RoundReply>> replies) {
    List<CompletableFuture<RoundReply>> parts =
        replies.stream().map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done -> {
              RoundReply.Builder all = RoundReply.newBuilder();
              parts.forEach(part -> all.mergeFrom(part.join()));
              return all.build();
            });
  }
}
