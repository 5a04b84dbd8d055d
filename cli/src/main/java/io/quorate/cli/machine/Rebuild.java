package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.backup.BackupTransfer;
import io.quorate.cli.job.JobWait;
import io.quorate.client.Admin;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.ListRestores;
import io.quorate.client.admin.BackupRequests.RestoreCluster;
import io.quorate.client.admin.JobInfo;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.backup.StoreSummary;
import io.quorate.model.machine.SharedFile;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.time.TimeSpan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The steps that {@code init --recover} adds to a new cluster.
 *
 * @param namedBackup the operator's choice: a backup's id, or the path of a downloaded one
 * @param at the operator's choice of a time; {@link #AT_BACKUP} to use no archive
 * @param acceptsBackup whether the operator trusts the named backup without its authentication
 * @param rehearses whether the old cluster, the store and the recovery file are left alone
 */
record Rebuild(
    Shell shell,
    RecoveryFile file,
    @Nullable String namedBackup,
    @Nullable String at,
    boolean acceptsBackup,
    boolean rehearses) {
  static final String AT_BACKUP = "backup";
  static final String READ_ONLY = "backup.read_only";

  private static final int MAX_NAMED_BACKUPS = 20;

  /** The downloaded backup to restore. A name that can be a backup's id is none. */
  Optional<Path> download() {
    return Optional.ofNullable(namedBackup)
        .filter(name -> !name.matches("[a-z0-9-]+"))
        .map(Path::of);
  }

  /**
   * Completes the new cluster's configuration.
   *
   * @param unfinished that of an interrupted command, whose checks are not repeated
   */
  SharedConfiguration configure(
      SharedConfiguration given, Optional<SharedConfiguration> unfinished) {
    if (unfinished.isPresent() && unfinished.get().containsSettings(READ_ONLY) != rehearses) {
      throw CliException.conflict(
          "the rebuild on this machine has begun %s --rehearse, so repeat it that way; %s"
              .formatted(rehearses ? "without" : "with", MachineFiles.START_OVER));
    }
    SharedConfiguration.Builder shared = given.toBuilder().removeSettings(READ_ONLY);
    if (rehearses) {
      shared.putSettings(READ_ONLY, "true");
    }
    if (!shared.containsFiles(SharedFile.MASTER_KEY.fileName())
        && !shared.containsSettings("cluster.master_key_command")) {
      // A cluster of an earlier release may have had none.
      shared.putFiles(SharedFile.MASTER_KEY.fileName(), MasterKeys.newKey() + "\n");
    }
    if (rehearses && download().isPresent()) {
      shared.removeSettings("backup.directory").removeSettings("backup.s3.bucket");
    }
    if (!Preflight.hasStore(shared.build())) {
      UsageChecks.check(
          download().isPresent(),
          "the recovery file names no backup store; give --backup-store, or a downloaded backup as --backup");
    }
    return shared.build();
  }

  /** Two clusters with one authority and the same API keys would each get a part of the writes. */
  void requireOldStopped(StoreSummary store, SharedConfiguration shared, OldCluster.Store reader)
      throws IOException, InterruptedException {
    if (rehearses) {
      StoreSummary.Servers servers = store.servers().get(file.clusterId());
      if (servers != null && namedBackup == null) {
        OldCluster.requireKey(file.clusterId(), servers);
      }
      return;
    }
    if (!file.hasBackupKey()) {
      shell.say(
          "warning: without a backup key or a master key, nothing stops the old cluster. Make sure that none of its machines starts again.");
    }
    Set<String> origins = new TreeSet<>();
    if (download().isPresent()) {
      // Only a node can read the file's origin, so it may be any cluster with these keys.
      store
          .servers()
          .forEach((clusterId, servers) -> {
            if (servers.unknownKeyId() == null) {
              origins.add(clusterId);
            }
          });
    } else {
      BackupInfo backup = choose(store, "");
      BackupInfo.Upload upload = backup.upload();
      origins.add(upload == null ? backup.clusterId() : upload.clusterId());
    }
    if (!file.isProvisional()) {
      origins.add(file.clusterId());
    }
    new OldCluster(shell, file, archiveIntervalMs(shared)).requireStopped(origins, store, reader);
  }

  /** Without a store, only the recovery file knows the old cluster. */
  void requireOldSilent() {
    if (!rehearses) {
      new OldCluster(shell, file, 0).requireSilent(List.of());
      shell.say(
          "warning: without a backup store, nothing stops the old cluster. Make sure that none of its machines starts again.");
    }
  }

  private static long archiveIntervalMs(SharedConfiguration shared) {
    String interval = shared.getSettingsOrDefault("backup.archive_interval_ms", "1m");
    return TimeSpan.parseMs(interval.matches("[0-9]+") ? interval + "ms" : interval).orElse(60_000);
  }

  private static List<String> newestBackups(StoreSummary store) {
    return store.clusterBackups().stream()
        .limit(MAX_NAMED_BACKUPS)
        .map(backup ->
            "  %s of %s, cluster %s%s"
                .formatted(
                    backup.backupId(),
                    backup.createdAt(),
                    backup.clusterId(),
                    store.unauthenticated().contains(backup.backupId())
                        ? ", not authenticated"
                        : ""))
        .toList();
  }

  private RestoreCluster request(String backupId, @Nullable String time, boolean takesOver) {
    boolean records = takesOver && file.hasBackupKey();
    return new RestoreCluster(
        backupId,
        Objects.requireNonNullElse(time, RestoreCluster.AT_BACKUP),
        JobInfo.HIGH,
        records,
        records && !file.isProvisional() ? file.clusterId() : null);
  }

  /** Uploads the downloaded backup, and returns its restore. */
  RestoreCluster upload(Admin admin, @Nullable Path keyFile, boolean hasStore) throws IOException {
    shell.say("Uploading the backup...");
    BackupInfo backup = new BackupTransfer(shell, admin, keyFile).upload(download().orElseThrow());
    return request(backup.backupId(), null, hasStore);
  }

  /**
   * Chooses the backup and the time.
   *
   * @param newClusterId empty before the new cluster exists
   */
  RestoreCluster plan(StoreSummary store, String newClusterId) {
    BackupInfo backup = choose(store, newClusterId);
    if (namedBackup == null && store.underRetiredKeys().contains(backup.backupId())) {
      shell.say(
          "warning: no backup is under the current backup key, so anyone who has an earlier key and can write to the store can have forged %s. Check the restored data and credentials."
              .formatted(backup.backupId()));
    } else if (namedBackup == null && !passedOver(store).isEmpty()) {
      shell.say(
          "warning: newer backups are passed over, because they are not under the current backup key, and may be forged. To trust one, name it with --backup: "
              + String.join(
                  ", ", store.underRetiredKeys().stream().limit(MAX_NAMED_BACKUPS).toList()));
    }
    if (at != null) {
      return request(backup.backupId(), at.equals(AT_BACKUP) ? null : at, !rehearses);
    }
    boolean hasArchive =
        store.archivedUntilMs().getOrDefault(backup.clusterId(), 0L)
            > Instant.parse(Objects.requireNonNullElse(backup.stateAt(), backup.createdAt()))
                .toEpochMilli();
    if (!hasArchive && Preflight.hasStore(file.shared()) && archiveIntervalMs(file.shared()) > 0) {
      throw CliException.conflict(
          "the cluster should have an archive, but the store has none after the backup of "
              + backup.createdAt()
              + ". If the store is a copy, complete it. To rebuild without any later writes, add --at backup");
    } else if (!hasArchive) {
      shell.say(
          "warning: the store has no archived changes after the backup of "
              + backup.createdAt()
              + ", so later writes are not restored");
    }
    return request(backup.backupId(), hasArchive ? "latest" : null, !rehearses);
  }

  /** Until the first backup after a change of the key, those under earlier keys must serve. */
  private static List<String> passedOver(StoreSummary store) {
    boolean hasCurrent =
        store.clusterBackups().stream()
            .filter(backup -> backup.upload() == null)
            .map(BackupInfo::backupId)
            .anyMatch(id ->
                !store.underRetiredKeys().contains(id) && !store.unauthenticated().contains(id));
    return hasCurrent ? store.underRetiredKeys() : List.of();
  }

  private BackupInfo choose(StoreSummary store, String newClusterId) {
    List<String> passedOver = passedOver(store);
    BackupInfo chosen =
        store.clusterBackups().stream()
            .filter(backup -> !backup.clusterId().equals(newClusterId))
            .filter(backup ->
                namedBackup == null
                    ? backup.upload() == null && !passedOver.contains(backup.backupId())
                    : backup.backupId().equals(namedBackup))
            .max(Comparator.comparing(backup -> Instant.parse(backup.createdAt())))
            .orElseThrow(() ->
                CliException.notFound(
                        "the store has no cluster backup%s; if the store has moved, give --backup-store, and if it is lost, give a downloaded backup as --backup ./FILE"
                            .formatted(namedBackup == null ? "" : " " + namedBackup))
                    .followedBy(newestBackups(store)));
    if (namedBackup == null && !chosen.clusterId().equals(file.clusterId())) {
      throw CliException.conflict(
              ("the store's newest backup, %s, is of another cluster than the recovery file. If that cluster was rebuilt from this one, add --backup %1$s."
                      + " The newest backups are:")
                  .formatted(chosen.backupId()))
          .followedBy(newestBackups(store));
    }
    if (store.unauthenticated().contains(chosen.backupId()) && !acceptsBackup) {
      throw CliException.conflict(
              ("backup %s is not authenticated, so anyone who can write to the store can have forged it."
                      + " If you trust it, as a backup of an earlier release or of a cluster without a key, add --backup %1$s --accept-backup%2$s."
                      + " Otherwise name another --backup. The newest backups are:")
                  .formatted(chosen.backupId(), rehearses ? ", which a rehearsal can't do" : ""))
          .followedBy(newestBackups(store));
    }
    if (Instant.now().isBefore(Instant.parse(chosen.createdAt()))) {
      throw CliException.conflict(
          "this machine's clock shows a time before the backup of "
              + chosen.createdAt()
              + "; synchronize it with NTP");
    }
    return chosen;
  }

  /** The restore that an interrupted command has begun, unless it has failed. */
  static Optional<JobInfo> begun(Admin admin) {
    return admin.call(new ListRestores()).stream()
        .filter(job -> !job.trial() && (!job.hasEnded() || job.state().equals("ok")))
        .findFirst();
  }

  void await(Admin admin, JobInfo begun) {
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
