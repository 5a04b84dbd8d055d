package io.quorate.storage.service.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.storage.control.job.backup.BackupSurveyor;
import io.quorate.storage.control.job.backup.RestorabilityFindings;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Meters of what can be restored, from the last survey of the backup store. Only the leader of
 * {@code meta} has series for tenants, by id, because the port has no authentication. One thread
 * updates them, and any may scrape.
 */
public final class RestorabilityMetrics {
  /** Bounds the series. The cluster itself comes first. */
  private static final int MAX_TENANTS = 1_000;

  private record Family(MultiGauge gauge, ToDoubleFunction<RestorableTimes> value) {}

  private final BackupSurveyor surveyor;
  private final LongSupplier nowMs;
  private final List<Family> families;
  private volatile Map<Tags, RestorableTimes> shown = Map.of();
  private Optional<BackupStatus> last = Optional.empty();

  public RestorabilityMetrics(MeterRegistry registry, BackupSurveyor surveyor, LongSupplier nowMs) {
    this.surveyor = surveyor;
    this.nowMs = nowMs;
    this.families =
        List.of(
            family(
                registry,
                "quorate_backup_age_seconds",
                "Age of the newest usable backup, however it was started",
                times -> age(times.backupAt())),
            family(
                registry,
                "quorate_backup_restorable_age_seconds",
                "Age of the newest time that can be restored",
                times -> age(times.newestAt())),
            family(
                registry,
                "quorate_backup_gap_seconds",
                "Total length of the gaps since the newest usable backup",
                times -> times.gapMs() / 1e3),
            family(
                registry,
                "quorate_backup_test_age_seconds",
                "Time since the last test of a backup; NaN if there was none",
                times -> age(times.lastTest() == null ? null : times.lastTest().testedAt())));
    Gauge.builder("quorate_backup_missing", () -> surveyor.missingBackup().isPresent() ? 1 : 0)
        .description("1 if the cluster needs a backup, and has none; 0 unless the node leads meta")
        .register(registry);
    count(
        registry,
        "quorate_backup_damaged",
        "Backups that are damaged",
        status -> RestorabilityFindings.inState(status, BackupCondition.DAMAGED).size());
    count(
        registry,
        "quorate_backup_key_missing",
        "Backups whose key the nodes lack",
        status -> RestorabilityFindings.inState(status, BackupCondition.KEY_MISSING).size());
    count(
        registry,
        "quorate_backup_archive_losses",
        "Files of the archive that were found unreadable within a day",
        status -> RestorabilityFindings.newLosses(status).size());
    count(
        registry,
        "quorate_backup_lagging_tenants",
        "Tenants with a backup whose newest changes the archive can't restore",
        status -> surveyor.lagging(status).size());
  }

  private static Family family(
      MeterRegistry registry, String name, String what, ToDoubleFunction<RestorableTimes> value) {
    return new Family(MultiGauge.builder(name).description(what).register(registry), value);
  }

  private void count(
      MeterRegistry registry, String name, String what, ToLongFunction<BackupStatus> value) {
    Gauge.builder(name, () -> surveyor.status().map(value::applyAsLong).orElse(0L))
        .description(what)
        .register(registry);
  }

  private double age(@Nullable String at) {
    return at == null ? Double.NaN : (nowMs.getAsLong() - Instant.parse(at).toEpochMilli()) / 1e3;
  }

  /** Replaces the series by those of the tenants that have a usable backup. */
  public void update() {
    Optional<BackupStatus> status = surveyor.status();
    if (status.equals(last)) {
      return;
    }
    last = status;
    shown =
        status.stream()
            .flatMap(found -> found.tenants().stream())
            .filter(times -> times.backupId() != null)
            .limit(MAX_TENANTS)
            .collect(
                Collectors.toMap(
                    times -> Tags.of("tenant_id", Integer.toString(times.tenantId())),
                    times -> times));
    for (Family family : families) {
      // Existing meters stay: a scrape fails if it meets both a meter and its replacement.
      family
          .gauge()
          .register(
              shown.keySet().stream()
                  .<MultiGauge.Row<?>>map(
                      tags -> MultiGauge.Row.of(tags, () -> valueOf(family, tags)))
                  .toList(),
              false);
    }
  }

  private double valueOf(Family family, Tags tags) {
    RestorableTimes times = shown.get(tags);
    return times == null ? Double.NaN : family.value().applyAsDouble(times);
  }
}
