package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.cli.cluster.JobWait;
import io.quorate.client.Admin;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.ListRestores;
import io.quorate.client.admin.BackupRequests.RestoreCluster;
import io.quorate.client.admin.JobInfo;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.proto.backup.StoreSummary;
import io.quorate.proto.time.TimeSpan;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The steps that {@code init --recover} adds to a new cluster.
 *
 * @param namedBackup the operator's choice
 * @param at the operator's choice of a time; {@link #AT_BACKUP} to use no archive
 */
record Rebuild(Shell shell, RecoveryFile file, @Nullable String namedBackup, @Nullable String at) {
  static final String AT_BACKUP = "backup";

  private static final int MAX_NAMED_BACKUPS = 20;

  /** How late a running cluster's next file of the archive may be. */
  private static final long ARCHIVE_DELAY_MS = 20_000;

  /** Two clusters with one authority and the same API keys would each get a part of the writes. */
  void requireGatewaysStopped() throws InterruptedException {
    ClusterTrust trust = ClusterTrust.pinned(file.authority().pin());
    for (String gateway : file.gateways()) {
      if (trust.accepts(gateway, Duration.ofSeconds(10))) {
        throw stillRuns("its gateway responds at " + gateway);
      }
    }
  }

  /**
   * The file lacks the machines that have joined later, but their writes to the archive show them.
   */
  void requireArchiveStopped(StoreSummary before, SharedConfiguration shared, Preflight preflight)
      throws IOException, InterruptedException {
    String clusterId = choose(before, "").clusterId();
    long endMs = before.archivedUntilMs().getOrDefault(clusterId, 0L);
    long periodMs = archiveIntervalMs(shared, "1m") + ARCHIVE_DELAY_MS;
    long waitMs = Math.min(periodMs, endMs + periodMs - System.currentTimeMillis());
    if (waitMs > 0) {
      shell.say(
          "The old cluster was running a moment ago. Its archive must stay unchanged for %s more seconds."
              .formatted(waitMs / 1_000 + 1));
      TimeUnit.MILLISECONDS.sleep(waitMs);
      if (preflight.readStore(shared).archivedUntilMs().getOrDefault(clusterId, 0L) > endMs) {
        throw stillRuns("it writes to the backup store");
      }
    }
  }

  private static long archiveIntervalMs(SharedConfiguration shared, String ifAbsent) {
    String interval = shared.getSettingsOrDefault("backup.archive_interval_ms", ifAbsent);
    return TimeSpan.parseMs(interval.matches("[0-9]+") ? interval + "ms" : interval).orElse(60_000);
  }

  private static String newestBackups(StoreSummary store) {
    return store.clusterBackups().stream()
        .limit(MAX_NAMED_BACKUPS)
        .map(
            backup ->
                "\n  %s of %s, cluster %s"
                    .formatted(backup.backupId(), backup.createdAt(), backup.clusterId()))
        .collect(Collectors.joining());
  }

  private static CliException stillRuns(String evidence) {
    return CliException.conflict(
        "the old cluster still runs: "
            + evidence
            + ". Replace its lost machines with quorate machine token --replace, or stop all its servers before you rebuild it");
  }

  /**
   * Chooses the backup and the time.
   *
   * @param newClusterId empty before the new cluster exists
   */
  RestoreCluster plan(StoreSummary store, String newClusterId) {
    BackupInfo backup = choose(store, newClusterId);
    if (at != null) {
      return new RestoreCluster(backup.backupId(), at.equals(AT_BACKUP) ? null : at, JobInfo.HIGH);
    }
    boolean hasArchive =
        store.archivedUntilMs().getOrDefault(backup.clusterId(), 0L)
            > Instant.parse(Objects.requireNonNullElse(backup.stateAt(), backup.createdAt()))
                .toEpochMilli();
    if (!hasArchive && archiveIntervalMs(file.shared(), "0") > 0) {
      throw CliException.conflict(
          "the cluster had an archive, but the store has none after the backup of "
              + backup.createdAt()
              + ". If the store is a copy, complete it. To rebuild without any later writes, add --at backup");
    } else if (!hasArchive) {
      shell.say(
          "warning: the store has no archived changes after the backup of "
              + backup.createdAt()
              + ", so later writes are not restored");
    }
    return new RestoreCluster(backup.backupId(), hasArchive ? "latest" : null, JobInfo.HIGH);
  }

  private BackupInfo choose(StoreSummary store, String newClusterId) {
    BackupInfo chosen =
        store.clusterBackups().stream()
            .filter(backup -> !backup.clusterId().equals(newClusterId))
            .filter(
                backup ->
                    namedBackup == null
                        ? backup.upload() == null
                        : backup.backupId().equals(namedBackup))
            .max(Comparator.comparing(backup -> Instant.parse(backup.createdAt())))
            .orElseThrow(
                () ->
                    CliException.notFound(
                        "the store has no cluster backup%s; if the store has moved, give --backup-store"
                                .formatted(namedBackup == null ? "" : " " + namedBackup)
                            + newestBackups(store)));
    if (namedBackup == null && !chosen.clusterId().equals(file.clusterId())) {
      throw CliException.conflict(
          ("the store's newest backup, %s, is of another cluster than the recovery file. If that cluster was rebuilt from this one, add --backup %1$s."
                  + " The newest backups are:%2$s")
              .formatted(chosen.backupId(), newestBackups(store)));
    }
    if (Instant.now().isBefore(Instant.parse(chosen.createdAt()))) {
      throw CliException.conflict(
          "this machine's clock shows a time before the backup of "
              + chosen.createdAt()
              + "; synchronize it with NTP");
    }
    return chosen;
  }

  /** Runs a restore, or follows the one that an interrupted command has begun. */
  static void restore(Shell shell, Admin admin, RestoreCluster request) {
    JobInfo begun =
        admin.call(new ListRestores()).stream()
            .filter(job -> !job.trial() && (!job.hasEnded() || job.state().equals("ok")))
            .findFirst()
            .orElseGet(() -> admin.call(request));
    JobInfo ended =
        new JobWait(shell, admin)
            .requireOk(
                begun,
                "If it has begun to write, it can't be repeated here; " + MachineFiles.START_OVER);
    shell.say(
        "Restored %s%s."
            .formatted(
                ended.target(),
                ended.reachedAt() == null ? "" : ", to the state of " + ended.reachedAt()));
  }
}
