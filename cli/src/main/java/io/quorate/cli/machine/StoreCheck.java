package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.client.admin.BackupRequests.RestoreCluster;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.backup.StoreSummary;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks the backup store before {@code init} changes the machine, with a configuration of its own.
 */
record StoreCheck(Shell shell, MachineFiles files, Machine machine) {
  /** Returns the restore of a backup in the store that a rebuild still has to run. */
  Optional<RestoreCluster> run(
      MachineState state, SharedConfiguration shared, @Nullable Rebuild rebuild)
      throws IOException, InterruptedException {
    shell.say("Checking the backup store...");
    if (shared.containsSettings("backup.directory")) {
      Preflight.checkStoreDirectory(shared.getSettingsOrThrow("backup.directory"));
    }
    try (MachineFiles trial = files.openScratch()) {
      ServerConfigs configs = new ServerConfigs(trial, machine);
      configs.writeSecrets(shared);
      configs.writeMembers(shared, "", List.of());
      trial.write(ServerConfigs.JOIN_TOKEN, "none\n");
      new ServerCertificates(trial, machine)
          .issue(ServerKind.NODE, trial.authority(), List.of(), Duration.ofHours(1));
      Preflight preflight = new Preflight(shell, trial);
      StoreSummary store = preflight.readStore(shared);
      if (!files.hasData()) {
        if (rebuild != null) {
          rebuild.requireOldStopped(
              store, shared, (ids, intervalMs) -> preflight.anyRuns(shared, ids, intervalMs));
        } else if (store.hasBackups()) {
          throw CliException.conflict(
              "the store has backups of another cluster; choose another prefix or directory, or rebuild that cluster with --recover");
        }
      }
      return rebuild == null
              || rebuild.download().isPresent()
              || state.hasReached(MachineState.Stage.RESTORED)
          ? Optional.empty()
          : Optional.of(rebuild.plan(store, state.clusterId()));
    } finally {
      files.deleteScratch();
    }
  }
}
