package io.quorate.storage.background.backup.survey;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.RestorableRange;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.model.backup.BackupTimes;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.time.Timestamps;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.replay.CutRuns;
import io.quorate.storage.background.backup.replay.ReachableTimes;
import io.quorate.storage.background.backup.replay.ReachableTimes.Period;
import io.quorate.storage.background.backup.store.BackupStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Works out the restorable times of tenants within one survey. Blocks; not thread-safe. */
final class Timelines {
  private static final int MAX_RANGES = 1_000;

  private final BackupStore store;
  private final SurveyedCluster cluster;
  private final CutRuns runs;
  private final Set<String> archiveKeyIds;
  private final Map<Reach, List<Period>> known = new HashMap<>();

  /**
   * What the times that a tenant reaches from a backup depend on. Most tenants share it with
   * others.
   */
  private record Reach(String backupId, List<String> groups, int tenantId, long endMs) {}

  Timelines(BackupStore store, SurveyedCluster cluster, CutRuns runs, Set<String> archiveKeyIds) {
    this.store = store;
    this.cluster = cluster;
    this.runs = runs;
    this.archiveKeyIds = archiveKeyIds;
  }

  /** The times of each tenant since its newest usable backup, without the ranges. */
  List<RestorableTimes> sinceNewest(List<TenantBackups> tenants, long fromMs) throws IOException {
    ChangeArchive meta = new ChangeArchive(store, cluster.clusterId(), CatalogKeys.GROUP);
    Set<Integer> exceptional = runs.exceptionalTenants(meta, fromMs);
    Map<String, Map<Integer, List<String>>> groupsByBackup = new HashMap<>();
    List<RestorableTimes> times = new ArrayList<>();
    for (TenantBackups tenant : tenants) {
      List<RestorableRange> ranges = new ArrayList<>();
      List<KnownBackup> newest = tenant.usable().stream().limit(1).toList();
      for (KnownBackup base : newest) {
        BackupInfo backup = base.usable().orElseThrow();
        int tenantId = tenant.restoredId();
        List<String> groups =
            groupsByBackup
                .computeIfAbsent(backup.backupId(), any -> groupsByTenant(backup))
                .getOrDefault(tenantId, List.of());
        boolean isShared = !groups.isEmpty() && !exceptional.contains(tenantId);
        Reach reach =
            new Reach(backup.backupId(), groups, isShared ? -1 : tenantId, Long.MAX_VALUE);
        ranges.addAll(ranges(backup, tenantId, reach));
      }
      times.add(summary(tenant, newest, ranges, false));
    }
    return times;
  }

  private static Map<Integer, List<String>> groupsByTenant(BackupInfo backup) {
    Map<Integer, List<String>> groups = new HashMap<>();
    backup.tenants().forEach(saved -> groups.put(saved.tenantId(), saved.groups()));
    return groups;
  }

  /**
   * All times of one tenant. A restore starts from the last backup before its time, so the ranges
   * of each backup end at the next one.
   *
   * @param isLate checked after each backup, from the newest to the oldest
   */
  RestorableTimes all(TenantBackups tenant, BooleanSupplier isLate) throws IOException {
    List<RestorableRange> ranges = new ArrayList<>();
    List<KnownBackup> bases = new ArrayList<>();
    long endMs = Long.MAX_VALUE;
    for (KnownBackup base : tenant.usable()) {
      if (!bases.isEmpty() && isLate.getAsBoolean()) {
        break;
      }
      BackupInfo backup = base.usable().orElseThrow();
      int tenantId = tenant.restoredId();
      ranges.addAll(
          0, ranges(backup, tenantId, new Reach(backup.backupId(), List.of(), tenantId, endMs)));
      bases.add(base);
      endMs = BackupTimes.stateMs(backup) - 1;
    }
    return summary(tenant, bases, ranges, true);
  }

  private List<RestorableRange> ranges(BackupInfo backup, int tenantId, Reach reach)
      throws IOException {
    long savedMs = BackupTimes.stateMs(backup);
    if (backup.stateAt() == null) {
      String at = Timestamps.of(savedMs);
      return List.of(new RestorableRange(at, at, backup.backupId()));
    }
    List<Period> periods = known.get(reach);
    if (periods == null) {
      periods =
          new ReachableTimes(store, backup, tenantId, cluster.ownHistory(), runs)
              .until(reach.endMs());
      known.put(reach, periods);
    }
    boolean isArchived = cluster.isArchiving() && savedMs > cluster.nowMs() - ChangeArchive.KEPT_MS;
    return periods.stream()
        .map(one ->
            new RestorableRange(
                Timestamps.of(one.fromMs()),
                Timestamps.of(one.toMs()),
                backup.backupId(),
                isArchived && reach.endMs() - one.toMs() >= ChangeArchive.PRECISION_MS
                    ? one.gapAfter()
                    : null))
        .toList();
  }

  private RestorableTimes summary(
      TenantBackups tenant,
      List<KnownBackup> bases,
      List<RestorableRange> ranges,
      boolean hasRanges) {
    SortedSet<String> keyIds = new TreeSet<>();
    bases.forEach(base -> keyIds.addAll(base.condition().keyIds()));
    if (ranges.size() > bases.size()
        || ranges.stream().anyMatch(range -> !range.from().equals(range.to()))) {
      keyIds.addAll(archiveKeyIds);
    }
    Optional<BackupInfo> newest = bases.stream().findFirst().flatMap(KnownBackup::usable);
    String newestId = newest.map(BackupInfo::backupId).orElse(null);
    LongSummaryStatistics gaps = gapsMs(ranges);
    LongSummaryStatistics recent =
        gapsMs(ranges.stream().filter(range -> range.backupId().equals(newestId)).toList());
    return new RestorableTimes(
        tenant.tenant().getName(),
        tenant.tenant().getTenantId(),
        ranges.isEmpty() ? null : ranges.get(ranges.size() - 1).to(),
        newestId,
        newest.map(BackupTimes::stateMs).map(Timestamps::of).orElse(null),
        hasRanges
            ? ranges.subList(Math.max(0, ranges.size() - MAX_RANGES), ranges.size())
            : List.of(),
        (int) gaps.getCount(),
        gaps.getSum(),
        List.copyOf(keyIds),
        tenant.lastTest(),
        (int) recent.getCount(),
        recent.getSum());
  }

  private LongSummaryStatistics gapsMs(List<RestorableRange> ranges) {
    return IntStream.range(1, cluster.isArchiving() ? ranges.size() : 0)
        .mapToLong(i ->
            Duration.between(
                    Instant.parse(ranges.get(i - 1).to()), Instant.parse(ranges.get(i).from()))
                .toMillis())
        .filter(ms -> ms > ChangeArchive.PRECISION_MS)
        .summaryStatistics();
  }
}
