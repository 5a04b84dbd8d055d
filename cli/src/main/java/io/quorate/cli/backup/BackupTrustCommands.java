package io.quorate.cli.backup;

import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultCommand;
import io.quorate.client.Admin;
import io.quorate.client.admin.BackupFileRequests.AcceptBackup;
import io.quorate.client.admin.BackupRequests.AdoptBackupStore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands that make the cluster accept a store or a backup that it has rejected. */
final class BackupTrustCommands {
  private BackupTrustCommands() {}

  @Command(
      name = "adopt-store",
      header = "Accept the configured backup store as the cluster's, after the old one was lost.",
      description = {
        "Nodes reject a store that lacks the cluster's marker file, since it may be an empty mount",
        "point. Check that the store is mounted on all nodes before you run this."
      },
      footer = "  quorate backup adopt-store")
  static final class AdoptStore extends ResultCommand {
    @Mixin Confirmation confirmation = new Confirmation();
    @Mixin DryRun dryRun = new DryRun();

    @Override
    public Integer call() {
      Admin admin = admin();
      if (dryRun.isRequested()) {
        var _ = admin.nodes(); // Fails without a gateway or a session of staff.
      }
      dryRun.confirm(
          shell,
          confirmation,
          "The cluster will use the store that its nodes are configured with, also if it is empty.",
          "adopt");
      print(
          admin.call(new AdoptBackupStore()),
          store -> "The backup store is %s. Make new backups now.".formatted(store.location()));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "accept",
      header = "Trust a backup that the backup key does not authenticate.",
      description = {
        "Nodes reject an unencrypted backup, and one of release 0.7.0 or earlier that has reached",
        "the store after the upgrade. Anyone who can write to the store can have forged it, so",
        "accept only a backup whose origin you know. An unencrypted backup's archive is accepted too."
      },
      footer = "  quorate backup accept acme-20261231-3f9a1c-12")
  static final class Accept extends ResultCommand {

    @Parameters(
        paramLabel = "BACKUP",
        description = "The name of the backup's directory in the store.")
    String backup;

    @Override
    public Integer call() {
      print(
          admin().call(new AcceptBackup(backup)),
          accepted ->
              "Accepted %s, a backup of %s from %s."
                  .formatted(accepted.backupId(), accepted.tenant(), accepted.createdAt()));
      return ExitCode.OK;
    }
  }
}
