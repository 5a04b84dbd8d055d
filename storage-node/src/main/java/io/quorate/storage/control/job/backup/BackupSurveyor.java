package io.quorate.storage.control.job.backup;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.JobRecord;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.storage.background.backup.archive.Archiver;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.survey.StoreSurvey;
import io.quorate.storage.background.backup.survey.SurveyedCluster;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.platform.clock.MonotonicClock;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Surveys the backup store at the leader of {@code meta}: every minute, after backups and tests,
 * and on request. Health and metrics show the last result. Surveys of a large store are spaced so
 * that they take a small share of the time. {@link #tick} is for one thread and does not block; the
 * other methods are thread-safe.
 */
public final class BackupSurveyor {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSurveyor.class);
  private static final long EVERY_MS = TimeUnit.MINUTES.toMillis(1);

  /** A finding should end soon after its remedy, such as a deletion at another node. */
  private static final long WITH_FINDINGS_EVERY_MS = TimeUnit.SECONDS.toMillis(5);

  /** The least pause after a survey, as a multiple of its duration. */
  private static final int PAUSE_FACTOR = 20;

  /**
   * A survey that takes longer is not repeated for a request or a test, which then get the last
   * one.
   */
  private static final long QUICK_MS = 2_000;

  private final BackupStore store;
  private final StoreSurvey survey;
  private final BackupStoreMonitor monitor;
  private final Archiver archiver;
  private final CatalogFeed feed;
  private final Groups groups;
  private final NodeStates states;
  private final LongSupplier nowMs;
  private final ExecutorService periodic =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("backup-survey", true));
  private final AtomicBoolean isRunning = new AtomicBoolean();
  private volatile @Nullable Result last;
  private volatile boolean isOutdated;

  /** When this node began to lead {@code meta} with a store; null while it does not. */
  private volatile @Nullable Long ledSinceMs;

  // Confined to the thread that calls tick.
  private List<Object> lastInputs = List.of();

  /**
   * The outcome of a survey, with monotonic times.
   *
   * @param status null if it has failed
   */
  private record Result(
      @Nullable BackupStatus status, List<Finding> findings, long endedMs, long tookMs) {}

  public BackupSurveyor(
      BackupStore store,
      StoreSurvey survey,
      BackupStoreMonitor monitor,
      Archiver archiver,
      CatalogFeed feed,
      Groups groups,
      NodeStates states,
      LongSupplier nowMs) {
    this.store = store;
    this.survey = survey;
    this.monitor = monitor;
    this.archiver = archiver;
    this.feed = feed;
    this.groups = groups;
    this.states = states;
    this.nowMs = nowMs;
  }

  StoreSurvey survey() {
    return survey;
  }

  /** A new survey of all tenants, or the last one if they take long. Blocks. */
  BackupStatus current() {
    Result known = last;
    return known != null && known.status() != null && known.tookMs() > QUICK_MS
        ? known.status()
        : surveyAll(false);
  }

  public void tick() {
    CatalogView view = feed.current().filter(FormatLevel.OPERATIONS::isActiveIn).orElse(null);
    if (view == null
        || view.getCluster().getBackupStore().getStoreId().isEmpty()
        || store.location().isEmpty()
        || groups.led(CatalogKeys.GROUP).isEmpty()) {
      ledSinceMs = null;
      last = null;
      return;
    }
    long monotonicMs = MonotonicClock.nowMs();
    if (ledSinceMs == null) {
      ledSinceMs = monotonicMs;
    }
    List<Long> backupJobs =
        view.getJobsList().stream().filter(JobRecord::hasBackup).map(JobRecord::getJobId).toList();
    List<Object> inputs = List.of(backupJobs, store.keyIds(), store.generation());
    if (!inputs.equals(lastInputs)) {
      isOutdated = true;
      lastInputs = inputs;
    }
    if (isDue(monotonicMs) && isRunning.compareAndSet(false, true)) {
      periodic.execute(
          () -> {
            surveyForHealth();
            isRunning.set(false);
          });
    }
  }

  private boolean isDue(long monotonicMs) {
    Result known = last;
    if (known == null) {
      return true;
    }
    long intervalMs =
        isOutdated
            ? 0
            : known.status() != null && known.findings().isEmpty()
                ? EVERY_MS
                : WITH_FINDINGS_EVERY_MS;
    return monotonicMs - known.endedMs() >= Math.max(intervalMs, PAUSE_FACTOR * known.tookMs());
  }

  /** Brings health up to date after a test of a backup; at once, if surveys are quick. */
  void noticeTest(String backupId) {
    survey.invalidate(backupId);
    isOutdated = true;
    Result known = last;
    if (known == null || known.tookMs() <= QUICK_MS) {
      surveyForHealth();
    }
  }

  /** Looks at every file again, also before the newest backups. Blocks. */
  BackupStatus surveyThoroughly() {
    survey.invalidate();
    return surveyAll(true);
  }

  private void surveyForHealth() {
    try {
      var unused = surveyAll(false);
    } catch (RuntimeException e) {
      LOG.debug("backup store not surveyed; health has the reason", e);
    }
  }

  private synchronized BackupStatus surveyAll(boolean isThorough) {
    isOutdated = false;
    long beganMs = MonotonicClock.nowMs();
    BackupStatus status = null;
    List<Finding> findings = List.of();
    try {
      CatalogView view = feed.require();
      status = survey.ofAll(cluster(view), isThorough);
      findings = RestorabilityFindings.of(status, lagging(status));
      return status;
    } catch (RuntimeException e) {
      Result before = last;
      // One failure can be a race with a deletion. A store that fails as a whole has its own
      // finding.
      boolean isLasting = before != null && before.status() == null && monitor.failure().isEmpty();
      findings =
          RestorabilityFindings.afterFailure(
              before == null ? List.of() : before.findings(), isLasting ? e : null);
      throw e;
    } finally {
      long endedMs = MonotonicClock.nowMs();
      last = new Result(status, findings, endedMs, isThorough ? 0 : endedMs - beganMs);
    }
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
        .forEach(
            group ->
                archived.put(
                    group.getGroupId(),
                    states.lastReport(group.getGroupId()).getArchivedRevision()));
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

  /** The last survey; empty if it has failed, or if this node does not lead {@code meta}. */
  public Optional<BackupStatus> status() {
    return result().map(Result::status);
  }

  public List<Finding> findings() {
    return result().map(Result::findings).orElse(List.of());
  }

  private Optional<Result> result() {
    return groups.led(CatalogKeys.GROUP).isEmpty() ? Optional.empty() : Optional.ofNullable(last);
  }

  public void stop() {
    periodic.shutdown();
  }
}
