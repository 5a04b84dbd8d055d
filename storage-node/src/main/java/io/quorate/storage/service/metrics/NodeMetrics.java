package io.quorate.storage.service.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.backup.ScheduledSubject;
import io.quorate.model.catalog.LostShards;
import io.quorate.runtime.clock.ClusterClock;
import io.quorate.runtime.metrics.ProcessMeters;
import io.quorate.storage.background.erase.Eraser;
import io.quorate.storage.background.scrub.Scrubber;
import io.quorate.storage.control.takeover.Fence;
import io.quorate.storage.platform.finding.DamageCounts;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.quorate.storage.platform.memory.MemoryUse;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Meters of a node as a whole: JVM, disk, replicas and backups. Read on each scrape. */
public final class NodeMetrics implements AutoCloseable {
  private final MeterRegistry registry;
  private final JvmGcMetrics gc = new JvmGcMetrics();

  public NodeMetrics(
      MeterRegistry registry,
      Supplier<Number> diskFree,
      Supplier<Number> diskTotal,
      Supplier<Number> failedReplicas) {
    this.registry = registry;
    ProcessMeters.bindJvm(registry, gc);
    new ClassLoaderMetrics().bindTo(registry);
    gauge(
        "quorate_failed_replicas",
        "Replicas that have stopped serving after a fault",
        failedReplicas);
    gauge("quorate_disk_free_bytes", "Free on the data directory's file system", diskFree);
    gauge("quorate_disk_total_bytes", "Size of the data directory's file system", diskTotal);
  }

  public void bindBackups(
      Supplier<Optional<CatalogView>> catalog,
      Supplier<Number> archiveLagSeconds,
      LongSupplier nowMs) {
    gauge(
        "quorate_backup_archive_lag_seconds",
        "Longest time since the archive had all changes of a group that is led here; 0 without an archive",
        archiveLagSeconds);
    gauge(
        "quorate_backup_overdue_seconds",
        "How late the most overdue scheduled backup is; 0 without a schedule",
        () -> catalog.get().map(view -> overdue(view, nowMs.getAsLong())).orElse(0.0));
    gauge(
        "quorate_backup_failed_schedules",
        "Tenants and groups whose last scheduled backup, or its trial, failed",
        () -> catalog.get().map(NodeMetrics::failed).orElse(0L));
  }

  public void bindTakeovers(Fence fence) {
    gauge(
        "quorate_cluster_replaced",
        "1 if the node rejects writes, because a rebuild has replaced its cluster",
        () -> fence.isReplaced() ? 1 : 0);
  }

  public void bindStoreDisk(Supplier<Number> free, Supplier<Number> total) {
    gauge("quorate_store_disk_free_bytes", "Free on the file system of node.store_dir", free);
    gauge("quorate_store_disk_total_bytes", "Size of the file system of node.store_dir", total);
  }

  public void bindErasures(Eraser eraser) {
    gauge(
        "quorate_erasure_pending_seconds",
        "Age of the oldest purge whose data may still be in the node's files",
        eraser::pendingSeconds);
    gauge(
        "quorate_erasure_overdue_seconds",
        "How late the erasure of purged data is; 0 within its deadline",
        eraser::overdueSeconds);
    gauge(
        "quorate_erasure_active_replicas",
        "Replicas of the node that have their group's turn to erase purged data",
        eraser::activeReplicas);
  }

  public void bindClock(ClusterClock clock) {
    ProcessMeters.bindClockSkew(registry, clock);
    gauge(
        "quorate_clock_doubted_step_seconds",
        "Largest step of the cluster time that is in doubt; negative if back, 0 if none",
        () -> clock.doubtedStepMs() / 1e3);
  }

  public void bindJobs(Supplier<Number> stalledSeconds) {
    gauge(
        "quorate_job_stalled_seconds",
        "Longest time for which a running job has made no progress; 0 unless the node leads meta",
        stalledSeconds);
  }

  public void bindRaft(long snapshotLogBytes, Supplier<Number> missingNodes) {
    gauge(
        "quorate_snapshot_log_bytes",
        "The setting raft.snapshot_log_bytes, by which an alert judges the size of a log",
        () -> snapshotLogBytes);
    gauge(
        "quorate_nodes_missing",
        "Nodes to add, so that each replica has a node, the disks have room, and overloaded groups get relief; 0 unless the node leads meta",
        missingNodes);
  }

  public void bindApiKeys(Supplier<Number> expiring) {
    gauge(
        "quorate_api_keys_expiring",
        "Used API keys that expire soon; 0 unless the node leads meta",
        expiring);
  }

  public void bindTenants(Supplier<Optional<CatalogView>> catalog) {
    gauge(
        "quorate_damaged_tenants",
        "Tenants with shards that don't serve because a recovery has lost their keys",
        () ->
            catalog.get().stream()
                .flatMap(view -> view.getTenantsList().stream())
                .filter(tenant -> LostShards.isDamaged(tenant) && tenant.getRemoveAtMs() == 0)
                .count());
  }

  /**
   * Returns a listener that exports the catalog's groups, by which an alert tells a lost group from
   * a removed one.
   */
  public Consumer<CatalogView> bindGroups() {
    MultiGauge groups =
        MultiGauge.builder("quorate_catalog_group")
            .description("1 for each group in this node's catalog")
            .register(registry);
    return view ->
        groups.register(
            view.getGroupsList().stream()
                .<MultiGauge.Row<?>>map(
                    group -> MultiGauge.Row.of(Tags.of("group", group.getGroupId()), () -> 1))
                .toList());
  }

  /** Adds the meters of the memory budget. */
  public void bindMemory(MemoryBudget budget) {
    gauge(
        "quorate_memory_budget_bytes",
        "Heap that the queues and buffers of all groups share",
        budget::limitBytes);
    for (MemoryUse use : MemoryUse.values()) {
      String label = use.name().toLowerCase(Locale.ROOT);
      Gauge.builder("quorate_memory_used_bytes", () -> budget.usedBytes(use))
          .description("Part of the memory budget that is in use")
          .tag("use", label)
          .register(registry);
      FunctionCounter.builder("quorate_memory_rejections", budget, b -> b.rejections(use))
          .description("Requests and Raft messages that the memory budget had no room for")
          .tag("use", label)
          .register(registry);
    }
  }

  public void bindScrubs(Scrubber scrubber, DamageCounts damage) {
    gauge(
        "quorate_scrub_age_seconds",
        "Longest time since a replica was scrubbed, or since the node opened it",
        scrubber::oldestAgeSeconds);
    FunctionCounter.builder("quorate_scrub_bytes", scrubber, Scrubber::bytesRead)
        .description("Bytes that scrubs have read")
        .register(registry);
    for (DamageCounts.FileKind kind : DamageCounts.FileKind.values()) {
      FunctionCounter.builder("quorate_damage_found", damage, counts -> counts.of(kind))
          .description("Times that damage was found in the node's files")
          .tag("file", kind.label())
          .register(registry);
    }
  }

  private void gauge(String name, String description, Supplier<Number> value) {
    Gauge.builder(name, value).description(description).register(registry);
  }

  @Override
  public void close() {
    gc.close();
  }

  private static long failed(CatalogView view) {
    return ScheduledSubject.active(view).filter(one -> one.schedule().getFailed()).count();
  }

  private static double overdue(CatalogView view, long nowMs) {
    return ScheduledSubject.active(view)
        .mapToDouble(one -> (nowMs - one.schedule().getNextAtMs()) / 1e3)
        .filter(late -> late > 0)
        .max()
        .orElse(0);
  }
}
