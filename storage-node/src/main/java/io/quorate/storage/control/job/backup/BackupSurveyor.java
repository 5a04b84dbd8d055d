package io.quorate.storage.control.job.backup;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.background.backup.archive.Archiver;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.survey.StoreSurvey;
import io.quorate.storage.background.backup.survey.SurveyedCluster;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.job.backup.SurveyCache.Result;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.config.BackupConfig;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Surveys the backup store at the leader of {@code meta}: every minute, after backups and tests,
 * and on request. Health and metrics show the last result. Surveys of a large store are spaced so
 * that they take a small share of the time. {@link #tick} is for one thread and does not block; the
 * other methods are thread-safe.
 */
public final class BackupSurveyor {
  private static final long EVERY_MS = TimeUnit.MINUTES.toMillis(1);

  /** A finding should end soon after its remedy, such as a deletion at another node. */
  private static final long WITH_FINDINGS_EVERY_MS = TimeUnit.SECONDS.toMillis(5);

  /** The least pause after a survey, as a multiple of its duration. */
  private static final int PAUSE_FACTOR = 20;

  private final BackupStore store;
  private final Supplier<BackupConfig> config;
  private final BackupStoreMonitor monitor;
  private final SurveyCache cache;
  private final Archiver archiver;
  private final CatalogFeed feed;
  private final Groups groups;
  private final NodeStates states;
  private final LongSupplier nowMs;
  private final ExecutorService periodic =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("backup-survey", true));
  private final AtomicBoolean isRunning = new AtomicBoolean();

  /** When this node began to lead {@code meta} with a store; null while it does not. */
  private volatile @Nullable Long ledSinceMs;

  /** The cluster's last backup when the last periodic survey began. */
  private volatile long surveyedBackupAtMs;

  // Confined to the thread that calls tick.
  private List<Object> lastInputs = List.of();

  public BackupSurveyor(
      BackupStore store,
      Supplier<BackupConfig> config,
      StoreSurvey survey,
      BackupStoreMonitor monitor,
      Archiver archiver,
      CatalogFeed feed,
      Groups groups,
      NodeStates states,
      LongSupplier nowMs) {
    this.store = store;
    this.config = config;
    this.monitor = monitor;
    this.archiver = archiver;
    this.feed = feed;
    this.groups = groups;
    this.states = states;
    this.nowMs = nowMs;
    this.cache =
        new SurveyCache(
            survey,
            () -> cluster(feed.require()),
            this::lagging,
            () -> monitor.failure().isPresent(),
            MonotonicClock::nowMs);
  }

  StoreSurvey survey() {
    return cache.survey();
  }

  public SurveyCache cache() {
    return cache;
  }

  public void tick() {
    CatalogView view = feed.current().filter(FormatLevel.OPERATIONS::isActiveIn).orElse(null);
    if (view == null
        || view.getCluster().getBackupStore().getStoreId().isEmpty()
        || store.location().isEmpty()
        || groups.led(CatalogKeys.GROUP).isEmpty()) {
      ledSinceMs = null;
      cache.clear();
      return;
    }
    long monotonicMs = MonotonicClock.nowMs();
    if (ledSinceMs == null) {
      ledSinceMs = monotonicMs;
    }
    List<Long> backupJobs =
        view.getJobsList().stream().filter(JobRecord::hasBackup).map(JobRecord::getJobId).toList();
    long backupAtMs = DefaultBackups.system(view).getLastBackupAtMs();
    List<Object> inputs = List.of(backupJobs, backupAtMs, store.keyIds(), store.generation());
    if (!inputs.equals(lastInputs)) {
      cache.markOutdated();
      lastInputs = inputs;
    }
    if (isDue(monotonicMs) && isRunning.compareAndSet(false, true)) {
      periodic.execute(() -> {
        cache.surveyForHealth();
        surveyedBackupAtMs = backupAtMs;
        isRunning.set(false);
      });
    }
  }

  private boolean isDue(long monotonicMs) {
    Result known = cache.last().orElse(null);
    if (known == null) {
      return true;
    }
    long intervalMs =
        cache.isOutdated()
            ? 0
            : known.hasSucceeded() && known.findings().isEmpty()
                ? EVERY_MS
                : WITH_FINDINGS_EVERY_MS;
    return monotonicMs - known.endedMs() >= Math.max(intervalMs, PAUSE_FACTOR * known.usualMs());
  }

  /**
   * The tenants whose newest restorable time is old. A new leader first lets the archive catch up.
   */
  public List<RestorableTimes> lagging(BackupStatus status) {
    long allowedMs = archiver.intervalMs() + BackupFindings.LAG_MS;
    Long sinceMs = ledSinceMs;
    return sinceMs == null || MonotonicClock.nowMs() - sinceMs < allowedMs
        ? List.of()
        : RestorabilityFindings.lagging(status, allowedMs + archiver.intervalMs());
  }

  SurveyedCluster cluster(CatalogView view) {
    Map<String, Long> archived = new HashMap<>();
    view.getGroupsList()
        .forEach(group ->
            archived.put(
                group.getGroupId(), states.lastReport(group.getGroupId()).getArchivedRevision()));
    archived.values().removeIf(revision -> revision == 0);
    return new SurveyedCluster(
        view.getCluster().getClusterId(),
        view.getTenantsList().stream()
            .filter(tenant -> tenant.getRemoveAtMs() == 0)
            .sorted(Comparator.comparing(tenant -> tenant.getShards() > 0))
            .toList(),
        archiver.intervalMs() > 0,
        archiver.ownHistory(),
        archived,
        nowMs.getAsLong());
  }

  /**
   * The last known status; empty if there is none yet, or if this node does not lead {@code meta}.
   */
  public Optional<BackupStatus> status() {
    return result().map(Result::status);
  }

  public List<Finding> findings() {
    return Stream.concat(
            missingBackup().stream(), result().stream().flatMap(last -> last.findings().stream()))
        .toList();
  }

  /** Present if this node leads {@code meta}, and the cluster lacks a backup that it needs. */
  public Optional<Finding> missingBackup() {
    return feed.current()
        .filter(_ -> groups.led(CatalogKeys.GROUP).isPresent())
        .flatMap(view ->
            new DefaultBackups(config.get(), view)
                .finding(hasLostBackups(view), monitor.failure().isPresent()));
  }

  /** A survey from before the last backup proves nothing. */
  private boolean hasLostBackups(CatalogView view) {
    return surveyedBackupAtMs == DefaultBackups.system(view).getLastBackupAtMs()
        && result().filter(Result::hasSucceeded).map(Result::status).stream()
            .flatMap(status -> status.tenants().stream())
            .anyMatch(times ->
                times.tenantId() == Principal.SYSTEM_TENANT_ID && times.backupId() == null);
  }

  private Optional<Result> result() {
    return groups.led(CatalogKeys.GROUP).isEmpty() ? Optional.empty() : cache.last();
  }

  public void stop() {
    periodic.shutdown();
  }
}
