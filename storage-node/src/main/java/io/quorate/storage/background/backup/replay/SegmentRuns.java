package io.quorate.storage.background.backup.replay;

import io.quorate.internal.v1.CutRecord;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The summary of the cuts in one segment of {@code meta}. A <i>run</i> is a series of cuts without
 * a gap that have the same groups, and don't exclude a tenant. A restore that can use both ends of
 * a run can therefore use all its cuts. Pure.
 *
 * @param common the runs of most tenants
 * @param byTenant the runs of the others; 0 stands for the whole cluster
 * @param moved the tenants whose shards were moved
 */
record SegmentRuns(List<Run> common, Map<Integer, List<Run>> byTenant, Set<Integer> moved) {
  /** No record names this tenant. */
  private static final int QUIET = -1;

  /** About the ratio of a parsed record's heap to its bytes. */
  private static final int HEAP_FACTOR = 6;

  record Run(RecordedCut first, RecordedCut last) {}

  static SegmentRuns of(List<RecordedCut.Entry> entries, Set<Integer> moved) {
    Set<Integer> named = new HashSet<>(List.of(0));
    entries.forEach(entry -> named.addAll(entry.record().getCut().getExcludedTenantsList()));
    entries.stream()
        .limit(1)
        .filter(entry -> entry.previous() != null)
        .forEach(entry ->
            named.addAll(
                Objects.requireNonNull(entry.previous()).getCut().getExcludedTenantsList()));
    // A cut lasts longer for a tenant without writes, but that matters only if a cut was late.
    boolean hasLateCut = entries.stream().anyMatch(SegmentRuns::isLate);
    if (hasLateCut) {
      entries.forEach(entry -> named.addAll(entry.record().getChanged().getTenantsList()));
    }
    List<Run> common = runs(RecordedCut.of(entries, hasLateCut ? QUIET : 0), QUIET);
    Map<Integer, List<Run>> byTenant = new HashMap<>();
    for (int tenantId : named) {
      List<Run> own = runs(RecordedCut.of(entries, hasLateCut ? tenantId : 0), tenantId);
      if (!own.equals(common)) {
        byTenant.put(tenantId, own);
      }
    }
    return new SegmentRuns(common, byTenant, moved);
  }

  private static boolean isLate(RecordedCut.Entry entry) {
    CutRecord previous = entry.previous();
    return previous != null
        && entry.record().getCut().getAtMs()
                - Math.max(previous.getCut().getAtMs(), entry.record().getPreviousUntilMs())
            > ChangeArchive.PRECISION_MS;
  }

  private static List<Run> runs(List<RecordedCut> cuts, int tenantId) {
    List<Run> runs = new ArrayList<>();
    for (RecordedCut cut : cuts) {
      List<Integer> excluded = cut.record().getCut().getExcludedTenantsList();
      if (tenantId == 0
          ? !excluded.isEmpty() || cut.record().getIsPartial()
          : excluded.contains(tenantId)) {
        continue;
      }
      int last = runs.size() - 1;
      if (last >= 0 && continues(runs.get(last).last(), cut)) {
        runs.set(last, new Run(runs.get(last).first(), cut));
      } else {
        runs.add(new Run(cut, cut));
      }
    }
    return List.copyOf(runs);
  }

  private static boolean continues(RecordedCut previous, RecordedCut next) {
    CutRecord one = previous.record();
    CutRecord other = next.record();
    return next.atMs() >= previous.atMs()
        && next.atMs() - previous.untilMs() <= ChangeArchive.PRECISION_MS
        && one.hasCatalog() == other.hasCatalog()
        && one.getLastMoveRevision() == other.getLastMoveRevision()
        && one.getCut().getGroupsMap().keySet().equals(other.getCut().getGroupsMap().keySet());
  }

  List<Run> runsOf(int tenantId) {
    return byTenant.getOrDefault(tenantId, common);
  }

  int heapBytes() {
    Set<CutRecord> records = Collections.newSetFromMap(new IdentityHashMap<>());
    List<Run> all =
        Stream.concat(Stream.of(common), byTenant.values().stream()).flatMap(List::stream).toList();
    all.forEach(run -> records.addAll(List.of(run.first().record(), run.last().record())));
    return 128 * (1 + all.size() + moved.size())
        + HEAP_FACTOR * records.stream().mapToInt(CutRecord::getSerializedSize).sum();
  }
}
