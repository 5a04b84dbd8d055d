package io.quorate.storage.control.admin;

import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.SigningPeriods;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.control.admin.access.RestoredCopies;
import io.quorate.storage.control.admin.tenant.BackupSchedules;
import io.quorate.storage.control.admin.tenant.TenantLifecycle;
import io.quorate.storage.control.admin.transaction.CatalogReader;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.data.command.Command.CatalogUpdate;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Corrects the times in the catalog that only a clock that was ahead can have stored, so that
 * nothing waits for them. A period begins again in full, so no correction deletes anything early.
 * Pure.
 */
public final class FutureTimes {
  private static final int MAX_TENANTS_AT_ONCE = 100;

  private final CatalogTransaction catalog;
  private final ClusterTime time;

  /** By cron expression and time zone, which many schedules share. */
  private final Map<List<String>, Long> nextRuns = new HashMap<>();

  private FutureTimes(CatalogReader reader, ClusterTime time) {
    this.catalog = new CatalogTransaction(reader, time);
    this.time = time;
  }

  /**
   * The next corrections; empty if none is needed.
   *
   * @param view selects the records, which are then read again under guards
   */
  public static Optional<CatalogUpdate> plan(
      CatalogReader reader, CatalogView view, ClusterTime time) {
    FutureTimes repair = new FutureTimes(reader, time);
    repair.tenants(view);
    repair.groups(view);
    repair.handovers(view);
    repair.archiveGap();
    repair.signingKeys(view);
    return Optional.of(repair.catalog.toCommand()).filter(change -> !change.mutations().isEmpty());
  }

  private void tenants(CatalogView view) {
    view.getTenantsList().stream()
        .filter(tenant -> !corrected(tenant).equals(tenant))
        .limit(MAX_TENANTS_AT_ONCE)
        .flatMap(tenant -> catalog.findTenant(tenant.getName()).stream())
        .forEach(tenant -> catalog.put(corrected(tenant)));
  }

  private void groups(CatalogView view) {
    for (GroupRecord group : view.getGroupsList()) {
      if (group.hasBackupSchedule()
          && !corrected(group.getBackupSchedule()).equals(group.getBackupSchedule())) {
        var _ = BackupSchedules.update("", group.getGroupId(), this::corrected, catalog);
      }
    }
  }

  /** Reads of a past time would go to a former owner until the date of its handover. */
  private void handovers(CatalogView view) {
    // A tenant's routes can be large, so each update corrects one tenant.
    view.getRoutesList().stream()
        .filter(this::hasFutureHandover)
        .findFirst()
        .ifPresent(route -> redate(catalog.routes(route.getTenantId())));
  }

  private boolean hasFutureHandover(ShardRangeRecord route) {
    return route.getHandoversList().stream().anyMatch(move -> time.isFuture(move.getAtMs()));
  }

  /** A handover is no later than the tenant's next one. That of a recovery has no date. */
  private void redate(List<ShardRangeRecord> routes) {
    NavigableMap<Long, Long> datesByEpoch = new TreeMap<>();
    routes.stream()
        .flatMap(route -> route.getHandoversList().stream())
        .filter(move -> move.getAtMs() > 0 && !time.isFuture(move.getAtMs()))
        .forEach(move -> datesByEpoch.put(move.getEpoch(), move.getAtMs()));
    for (ShardRangeRecord route : routes.stream().filter(this::hasFutureHandover).toList()) {
      ShardRangeRecord.Builder next = route.toBuilder();
      for (Handover.Builder move : next.getHandoversBuilderList()) {
        if (time.isFuture(move.getAtMs())) {
          Map.Entry<Long, Long> later = datesByEpoch.ceilingEntry(move.getEpoch());
          move.setAtMs(later == null ? time.latestMs() : later.getValue());
        }
      }
      catalog.put(CatalogKeys.route(route.getTenantId(), route.getFirstShard()), next.build());
    }
  }

  private TenantRecord corrected(TenantRecord tenant) {
    long graceMs = tenant.hasGraceMs() ? tenant.getGraceMs() : TenantLifecycle.LONGEST_GRACE_MS;
    TenantRecord.Builder next =
        tenant.toBuilder()
            .setCreatedAtMs(within(0, tenant.getCreatedAtMs()))
            .setLastBackupAtMs(within(0, tenant.getLastBackupAtMs()))
            .setFirstBackupAtMs(within(0, tenant.getFirstBackupAtMs()))
            .setRemoveAtMs(within(graceMs, tenant.getRemoveAtMs()))
            .setExpiresAtMs(within(RestoredCopies.KEPT_MS, tenant.getExpiresAtMs()));
    next.getVersionRuleStartsBuilderList()
        .forEach(start -> start.setAtMs(within(0, start.getAtMs())));
    next.getVersionLossesBuilderList().forEach(loss -> loss.setAtMs(within(0, loss.getAtMs())));
    if (tenant.hasBackupSchedule()) {
      next.setBackupSchedule(corrected(tenant.getBackupSchedule()));
    }
    return next.build();
  }

  private BackupSchedule corrected(BackupSchedule schedule) {
    // The previous leader may have been slightly ahead, and have made the run that is due now.
    long nextMs =
        nextRuns.computeIfAbsent(
            List.of(schedule.getCron(), schedule.getTimeZone()),
            key -> BackupSchedules.nextRunMs(schedule, time.nowMs() + ClusterTime.MAX_SKEW_MS));
    return schedule.toBuilder()
        .setNextAtMs(Math.min(schedule.getNextAtMs(), nextMs))
        .setLastAtMs(within(0, schedule.getLastAtMs()))
        .build();
  }

  /** Limits the end of a period that has already begun. */
  private long within(long periodMs, long endMs) {
    return time.isFuture(endMs - periodMs) ? time.latestMs() + periodMs : endMs;
  }

  /** The gap is put after the corrected backups, since their order is unknown. */
  private void archiveGap() {
    ClusterRecord.Builder cluster = catalog.cluster().toBuilder();
    if (time.isFuture(cluster.getBackupStore().getArchiveGapAtMs())) {
      cluster.getBackupStoreBuilder().setArchiveGapAtMs(time.latestMs() + 1);
      catalog.put(CatalogKeys.CLUSTER, cluster.build());
    }
  }

  /** A key from the future blocks all rotations. Such keys begin to sign now, in their order. */
  private void signingKeys(CatalogView view) {
    List<String> names =
        view.getSigningKeysList().stream()
            .filter(key -> time.isFuture(key.getCreatedAtMs()))
            .sorted(Comparator.comparingLong(SigningPeriods::beginMs))
            .map(key -> CatalogKeys.signingKey(key.getKeyId()))
            .toList();
    for (String name : names) {
      long beginMs = time.latestMs() + names.indexOf(name);
      catalog
          .get(name, SigningKeyRecord.parser())
          .ifPresent(key ->
              catalog.put(
                  name, key.toBuilder().setCreatedAtMs(beginMs).setSignsFromMs(beginMs).build()));
    }
  }
}
