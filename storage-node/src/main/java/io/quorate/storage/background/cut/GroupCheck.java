package io.quorate.storage.background.cut;

import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.internal.v1.GroupActivity;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.RoundReply;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.TenantChanges;
import io.quorate.storage.data.apply.state.TenantPause;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.mvcc.RevisionException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Round two in one group: compares its applied state with the revision of round one. The result
 * counts only if that state had all committed entries, and a quorum has then confirmed the leader.
 *
 * @param verdict the reply without points
 * @param activity since the previous periodic cut, without its history id
 */
record GroupCheck(
    String groupId, long revision, RoundReply verdict, Optional<GroupActivity> activity) {

  /** In place of a tenant's id, for a cut of all keys. */
  private static final int ALL_TENANTS = 0;

  /** Reads only memory. */
  static GroupCheck of(
      String groupId,
      GroupStateMachine machine,
      long revision,
      ConfirmRequest request,
      StuckCommits stuck) {
    int tenantId = request.getTenantId();
    // A cut can leave tenants out instead of failing: those whose commit is stuck, or, if it is
    // periodic, all that have changed.
    boolean leavesOutStuck = request.getMayExclude();
    boolean leavesOutChanged = request.getMayExcludeBusy();
    long current = machine.position().revision();
    // A transaction can be applied in only some groups while its home group has a record or a
    // stage. The changes are read later, so they include the end of any record that is missing.
    Map<Integer, TxnRecord> open =
        machine.transactions().oldestRecordsWithin(tenantId, request.getCutGroupsList());
    TenantChanges changes = machine.tenantChanges();
    Set<Integer> written = changes.withDataAfter(revision, tenantId);
    Set<Integer> committed = changes.withCommitsAfter(revision, tenantId);
    boolean isKnown = revision <= current && changes.reachesBackTo(revision);

    Map<Integer, Long> stuckMs = stuck.among(open);
    Set<Integer> committing = new TreeSet<>(open.keySet());
    committing.removeAll(leavesOutStuck ? stuckMs.keySet() : Set.of());
    committing.addAll(committed);
    Set<Integer> paused = pausedSince(machine, revision, tenantId);
    RoundReply.Builder verdict = RoundReply.newBuilder().putAllStuckTenants(stuckMs);
    boolean hasChanged = tenantId == ALL_TENANTS ? current != revision : !written.isEmpty();
    boolean listsBusyTenants = isKnown && leavesOutChanged;
    if (listsBusyTenants) {
      verdict.addAllBusyTenants(written).addAllBusyTenants(committing).addAllBusyTenants(paused);
      verdict.addAllBusyGroups(written.isEmpty() && paused.isEmpty() ? Set.of() : Set.of(groupId));
    } else if (!committing.isEmpty()) {
      verdict.addChanged(groupId).setHasTransactions(true);
    } else if (!isKnown || !paused.isEmpty() || hasChanged) {
      verdict.addChanged(groupId);
    }
    if (!leavesOutStuck && !leavesOutChanged) {
      // No hold ends a pause, so the cut waits for it as for a commit that has just got stuck.
      paused.stream()
          .filter(id -> machine.ownership().pause(id).isActive())
          .forEach(id -> verdict.putStuckTenants(id, 0));
    }
    Set<Integer> busyPaused = listsBusyTenants ? paused : Set.of();
    Optional<GroupActivity> activity =
        Optional.ofNullable(request.getPreviousRevisionsMap().get(groupId))
            .filter(previous -> previous <= revision)
            .flatMap(previous -> activity(changes, previous, open.keySet(), busyPaused));
    return new GroupCheck(groupId, revision, verdict.build(), activity);
  }

  /** The tenants whose keys may have had only a part of a job's writes. */
  private static Set<Integer> pausedSince(GroupStateMachine machine, long revision, int tenantId) {
    return machine
        .ownership()
        .pauses()
        .filter(pause -> pause.reachesPast(revision))
        .map(TenantPause::tenantId)
        .filter(paused -> tenantId == ALL_TENANTS || paused == tenantId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** It omits paused tenants, for which holds gain nothing. The cut records them as changed. */
  private static Optional<GroupActivity> activity(
      TenantChanges changes, long previous, Set<Integer> withOpenCommits, Set<Integer> paused) {
    Set<Integer> changed = new TreeSet<>(changes.withDataAfter(previous, ALL_TENANTS));
    changed.removeAll(paused);
    GroupActivity.Builder activity =
        GroupActivity.newBuilder()
            .setSince(HistoryPoint.newBuilder().setRevision(previous))
            .addAllChangedTenants(changed)
            .addAllCommittingTenants(changes.withCommitsAfter(previous, ALL_TENANTS))
            .addAllCommittingTenants(withOpenCommits);
    return changes.reachesBackTo(previous) ? Optional.of(activity.build()) : Optional.empty();
  }

  /** Adds the history ids, which it reads from the store. */
  RoundReply reply(StateView view) {
    RoundReply.Builder reply = verdict.toBuilder();
    if (verdict.getChangedCount() == 0) {
      pointAt(view, revision)
          .ifPresentOrElse(
              point -> reply.putPoints(groupId, point), () -> reply.addChanged(groupId));
    }
    activity
        .flatMap(known ->
            pointAt(view, known.getSince().getRevision())
                .map(since -> known.toBuilder().setSince(since).build()))
        .ifPresent(known -> reply.putActivity(groupId, known));
    return reply.build();
  }

  private static Optional<HistoryPoint> pointAt(StateView view, long revision) {
    try {
      long historyId = TimeMark.historyIdAt(view, revision);
      return Optional.of(
          HistoryPoint.newBuilder().setRevision(revision).setHistoryId(historyId).build());
    } catch (RevisionException compactedMeanwhile) {
      return Optional.empty();
    }
  }
}
