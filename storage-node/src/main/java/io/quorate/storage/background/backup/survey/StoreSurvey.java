package io.quorate.storage.background.backup.survey;

import io.quorate.client.admin.ArchiveLoss;
import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.backup.BackupTimes;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.Timestamps;
import io.quorate.storage.background.backup.archive.ArchiveLosses;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.check.ArchiveCheck;
import io.quorate.storage.background.backup.replay.CutRuns;
import io.quorate.storage.background.backup.store.BackupLedger;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Finds out what a cluster can restore from its store. A survey lists the files and reads few of
 * them, so only a test finds changed bytes. If the survey itself meets a segment that it can't
 * read, it tests the archive, and begins again. Thread-safe; blocks.
 */
public final class StoreSurvey {
  private static final int MAX_LOSSES = 100;

  private final BackupStore store;
  private final BackgroundThrottle throttle;
  private final BooleanSupplier stopping;
  private final BackupInventory backups = new BackupInventory();
  private final ArchiveInventory archives = new ArchiveInventory();
  private final CutRuns runs = new CutRuns();

  private interface Question {
    List<RestorableTimes> answer(Timelines timelines) throws IOException;
  }

  public StoreSurvey(BackupStore store, BackgroundThrottle throttle, BooleanSupplier stopping) {
    this.store = store;
    this.throttle = throttle;
    this.stopping = stopping;
  }

  /** Makes the next survey look again at the files that it remembers. */
  public void invalidate() {
    backups.invalidate();
    archives.invalidate();
  }

  public void invalidate(String backupId) {
    backups.invalidate(backupId);
  }

  /** The cluster's completed backups, newest first. */
  public List<KnownBackup> backups(String clusterId) {
    store.requireIdentity();
    return backups.list(store.pinned(), clusterId);
  }

  private static List<BackupInfo> manifests(List<KnownBackup> known) {
    return known.stream().map(KnownBackup::manifest).filter(Objects::nonNull).toList();
  }

  /** The time from which the archive is needed by some backups. */
  public static long archiveNeededFromMs(List<KnownBackup> known) {
    return ArchiveInventory.neededFromMs(manifests(known));
  }

  /**
   * Only the condition of backups. It includes those of other clusters that are marked as damaged.
   */
  public BackupStatus ofBackups(SurveyedCluster cluster) {
    Map<String, BackupCondition> conditions = new LinkedHashMap<>();
    backups(cluster.clusterId())
        .forEach(known -> conditions.put(known.condition().backupId(), known.condition()));
    BackupLedger ledger = store.ledger();
    for (BackupLedger.Mark mark : ledger.marks("").values()) {
      // The subjects in archives have dots.
      if (mark.state() == BackupLedger.State.DAMAGED && !mark.subject().contains(".")) {
        conditions.computeIfAbsent(
            mark.subject(),
            backupId ->
                new BackupCondition(
                    backupId,
                    BackupCondition.DAMAGED,
                    Timestamps.of(mark.atMs()),
                    ledger.detail(mark),
                    List.of()));
      }
    }
    return new BackupStatus(
        Timestamps.of(cluster.nowMs()),
        cluster.isArchiving(),
        List.of(),
        List.copyOf(conditions.values()),
        List.of(),
        true);
  }

  /** The condition of the backups and the archive's recorded losses, without any times. */
  public BackupStatus ofDamage(SurveyedCluster cluster) {
    return status(cluster, List.of(), backups(cluster.clusterId()), false);
  }

  /**
   * The times of all tenants since their newest usable backups.
   *
   * @param isThorough whether to look for missing segments before those backups too
   */
  public BackupStatus ofAll(SurveyedCluster cluster, boolean isThorough) {
    List<KnownBackup> known = backups(cluster.clusterId());
    ArchiveInventory.clearUnneeded(store, cluster.clusterId(), manifests(known));
    List<TenantBackups> tenants = TenantBackups.of(cluster.tenants(), known, cluster.nowMs());
    long sinceNewestMs =
        fromMs(tenants.stream().flatMap(one -> one.usable().stream().limit(1)), cluster);
    long fromMs = isThorough ? fromMs(known.stream(), cluster) : sinceNewestMs;
    List<RestorableTimes> times =
        survey(cluster, known, fromMs, timelines -> timelines.sinceNewest(tenants, sinceNewestMs));
    return status(cluster, times, known, true);
  }

  /**
   * All times of one tenant, and the backups that have its keys.
   *
   * @param isLate ends the survey before the older backups
   */
  public BackupStatus ofTenant(
      SurveyedCluster cluster, TenantRecord record, BooleanSupplier isLate) {
    List<KnownBackup> known = backups(cluster.clusterId());
    TenantBackups tenant = TenantBackups.of(List.of(record), known, cluster.nowMs()).get(0);
    AtomicBoolean wasLate = new AtomicBoolean();
    BooleanSupplier noted =
        () -> {
          wasLate.set(isLate.getAsBoolean());
          return wasLate.get();
        };
    List<RestorableTimes> times =
        survey(
            cluster,
            known,
            fromMs(tenant.usable().stream(), cluster),
            timelines -> List.of(timelines.all(tenant, noted)));
    return status(cluster, times, tenant.all(), !wasLate.get());
  }

  /** The time from which segments can follow some backups; beyond all segments if none can. */
  private static long fromMs(Stream<KnownBackup> backups, SurveyedCluster cluster) {
    return backups
            .flatMap(backup -> backup.usable().stream())
            .mapToLong(BackupTimes::stateMs)
            .map(ms -> Math.min(ms, cluster.nowMs()))
            .filter(ms -> ms > cluster.nowMs() - ChangeArchive.KEPT_MS)
            .min()
            .orElse(cluster.nowMs() + ChangeArchive.KEPT_MS)
        - ChangeArchive.CLOCK_SLACK_MS;
  }

  private List<RestorableTimes> survey(
      SurveyedCluster cluster, List<KnownBackup> known, long fromMs, Question question) {
    try {
      return surveyOnce(cluster, known, fromMs, question);
    } catch (QuorateException e) {
      if (!BackupStore.isUnreadable(e)) {
        throw e;
      }
      var _ = new ArchiveCheck(store.pinned(), cluster.clusterId(), throttle, stopping).run(fromMs);
      return surveyOnce(cluster, known, fromMs, question);
    }
  }

  private List<RestorableTimes> surveyOnce(
      SurveyedCluster cluster, List<KnownBackup> known, long fromMs, Question question) {
    BackupStore listed = store.through(files -> new ListedOnce(files, fromMs));
    List<BackupInfo> usable =
        known.stream()
            .flatMap(backup -> backup.usable().stream())
            .filter(backup -> !TenantBackups.isFuture(backup, cluster.nowMs()))
            .toList();
    return listed.access(() -> {
      Set<String> keyIds = archives.examine(store, listed, cluster, usable, fromMs);
      if (!listed.keyIds().containsAll(keyIds)) {
        throw ErrorCode.BACKUP_KEY_UNKNOWN.error(
            "the archive needs the backup keys " + String.join(", ", keyIds));
      }
      return question.answer(new Timelines(listed, cluster, runs, keyIds));
    });
  }

  private BackupStatus status(
      SurveyedCluster cluster,
      List<RestorableTimes> times,
      List<KnownBackup> known,
      boolean isComplete) {
    List<ArchiveLoss> losses =
        store.ledger().marks(ChangeArchive.directories(cluster.clusterId())).values().stream()
            .filter(mark -> mark.isLoss(store.keyIds()))
            .sorted(Comparator.comparingLong(BackupLedger.Mark::atMs).reversed())
            .limit(MAX_LOSSES)
            .map(mark -> new ArchiveLoss(ArchiveLosses.describe(mark), Timestamps.of(mark.atMs())))
            .toList();
    return new BackupStatus(
        Timestamps.of(cluster.nowMs()),
        cluster.isArchiving(),
        times,
        known.stream().map(KnownBackup::condition).toList(),
        losses,
        isComplete);
  }
}
