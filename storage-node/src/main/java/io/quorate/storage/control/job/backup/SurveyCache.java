package io.quorate.storage.control.job.backup;

import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.internal.v1.Finding;
import io.quorate.storage.background.backup.survey.StoreSurvey;
import io.quorate.storage.background.backup.survey.SurveyedCluster;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the surveys of all tenants, one at a time, and keeps the last result for health, metrics and
 * requests. Thread-safe; the methods that survey block.
 */
public final class SurveyCache {
  private static final Logger LOG = LoggerFactory.getLogger(SurveyCache.class);

  /**
   * A survey that takes longer is repeated for a request or a test only if it lacks damage, or has
   * some that has ended.
   */
  private static final long QUICK_MS = 2_000;

  private final StoreSurvey survey;
  private final Supplier<SurveyedCluster> cluster;
  private final Function<BackupStatus, List<RestorableTimes>> lagging;
  private final BooleanSupplier isStoreFailing;
  private final LongSupplier monotonicMs;
  private volatile @Nullable Result last;
  private volatile boolean isOutdated;

  /**
   * The outcome of a survey, with monotonic times.
   *
   * @param status the last one that is known, so that a failure resolves no alert
   */
  record Result(
      @Nullable BackupStatus status,
      boolean hasSucceeded,
      List<Finding> findings,
      long endedMs,
      long tookMs,
      long previousTookMs) {
    /**
     * What surveys cost. A single slow one, such as during a start or while the store hangs, must
     * not delay the next for long.
     */
    long usualMs() {
      return Math.min(tookMs, previousTookMs);
    }
  }

  SurveyCache(
      StoreSurvey survey,
      Supplier<SurveyedCluster> cluster,
      Function<BackupStatus, List<RestorableTimes>> lagging,
      BooleanSupplier isStoreFailing,
      LongSupplier monotonicMs) {
    this.survey = survey;
    this.cluster = cluster;
    this.lagging = lagging;
    this.isStoreFailing = isStoreFailing;
    this.monotonicMs = monotonicMs;
  }

  StoreSurvey survey() {
    return survey;
  }

  Optional<Result> last() {
    return Optional.ofNullable(last);
  }

  void clear() {
    last = null;
  }

  boolean isOutdated() {
    return isOutdated;
  }

  void markOutdated() {
    isOutdated = true;
  }

  /** A new survey, or the last one if they take long and it has the current damage. */
  BackupStatus current() {
    Result known = last;
    return known != null
            && known.hasSucceeded()
            && known.status() != null
            && known.tookMs() > QUICK_MS
            && hasCurrentDamage(known.status())
        ? known.status()
        : surveyAll(false);
  }

  /** Any node can record damage, so only the store's ledger shows whether a status is stale. */
  private boolean hasCurrentDamage(BackupStatus status) {
    BackupStatus recorded = survey.ofDamage(cluster.get());
    return unusable(recorded).equals(unusable(status))
        && recorded.archiveLosses().equals(status.archiveLosses());
  }

  private static List<BackupCondition> unusable(BackupStatus status) {
    return status.backups().stream().filter(backup -> backup.problem() != null).toList();
  }

  /** Brings health up to date after a test of a backup, unless surveys are slow and fail. */
  void noticeTest(String backupId) {
    survey.invalidate(backupId);
    isOutdated = true;
    Result known = last;
    if (known == null || known.hasSucceeded() || known.tookMs() <= QUICK_MS) {
      logFailure(this::current);
    }
  }

  /** Looks at every file again, also before the newest backups. */
  BackupStatus surveyThoroughly() {
    survey.invalidate();
    return surveyAll(true);
  }

  void surveyForHealth() {
    logFailure(() -> surveyAll(false));
  }

  private static void logFailure(Supplier<BackupStatus> surveying) {
    try {
      var _ = surveying.get();
    } catch (RuntimeException e) {
      LOG.debug("backup store not surveyed; health has the reason", e);
    }
  }

  private synchronized BackupStatus surveyAll(boolean isThorough) {
    isOutdated = false;
    long beganMs = monotonicMs.getAsLong();
    Result before = last;
    BackupStatus status = before == null ? null : before.status();
    boolean hasSucceeded = false;
    List<Finding> findings = before == null ? List.of() : before.findings();
    try {
      if (status == null) {
        // A new leader's first survey reads the archive, which can take long, or fail.
        status = survey.ofDamage(cluster.get());
        findings = RestorabilityFindings.of(status, List.of());
        last = new Result(status, false, findings, beganMs, 0, 0);
      }
      status = survey.ofAll(cluster.get(), isThorough);
      findings = RestorabilityFindings.of(status, lagging.apply(status));
      hasSucceeded = true;
      return status;
    } catch (RuntimeException e) {
      // One failure can be a race with a deletion. A store that fails has its own finding.
      boolean isLasting =
          before != null && !before.hasSucceeded() && !isStoreFailing.getAsBoolean();
      findings = RestorabilityFindings.afterFailure(findings, isLasting ? e : null);
      throw e;
    } finally {
      long endedMs = monotonicMs.getAsLong();
      last =
          new Result(
              status,
              hasSucceeded,
              findings,
              endedMs,
              isThorough ? 0 : endedMs - beganMs,
              before == null ? 0 : before.tookMs());
    }
  }
}
