package io.quorate.storage.background.cut;

import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.CutRecord;
import io.quorate.internal.v1.GroupActivity;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.RoundReply;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The result of both rounds of a periodic cut. It has the groups that were confirmed. Pure.
 *
 * @param mayExclude whether the leaders have confirmed groups with stuck tenants
 * @param isVoid whether it has wrongly expected an idle cluster, and is to be repeated
 */
record PeriodicCut(long atMs, RoundReply result, boolean mayExclude, boolean isVoid) {
  /**
   * The record of this cut, without the catalog.
   *
   * @param previous the cut of the record before it; null if that is unknown
   */
  CutRecord.Builder record(@Nullable Cut previous) {
    Set<Integer> stuck = mayExclude ? result.getStuckTenantsMap().keySet() : Set.of();
    Set<Integer> busy = new TreeSet<>(result.getBusyTenantsList());
    busy.removeAll(stuck);
    Set<Integer> excluded = new TreeSet<>(busy);
    excluded.addAll(stuck);
    CutRecord.Builder record =
        CutRecord.newBuilder()
            .setCut(
                Cut.newBuilder()
                    .setAtMs(atMs)
                    .putAllGroups(result.getPointsMap())
                    .addAllExcludedTenants(excluded))
            .addAllBusyTenants(busy)
            .addAllBusyGroups(new TreeSet<>(result.getBusyGroupsList()));
    if (previous != null && knowsChangesSince(previous)) {
      Set<Integer> changed = new TreeSet<>(excluded);
      for (GroupActivity activity : result.getActivityMap().values()) {
        changed.addAll(activity.getChangedTenantsList());
      }
      record.getChangedBuilder().addAllTenants(changed);
    }
    return record;
  }

  private boolean knowsChangesSince(Cut previous) {
    Map<String, HistoryPoint> since = new HashMap<>();
    result.getActivityMap().forEach((groupId, known) -> since.put(groupId, known.getSince()));
    return since.equals(previous.getGroupsMap());
  }
}
