package io.quorate.cli.backup;

import static io.quorate.cli.ExpectedError.emptyIf;

import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Units;
import io.quorate.client.Admin;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.DeleteBackup;
import io.quorate.client.admin.BackupRequests.GetBackup;
import io.quorate.client.admin.BackupRequests.ListBackups;
import io.quorate.client.admin.BackupRequests.ListRestores;
import io.quorate.model.backup.StoredBackups;
import io.quorate.proto.error.ErrorCode;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands that list, show and delete backups. */
final class BackupListCommands {
  private BackupListCommands() {}

  @Command(
      name = "list",
      header = "List the backups, newest first.",
      description = "KIND and TESTED come from the last 1,000 jobs, so they need a cluster.",
      footer = "  quorate backup list")
  static final class ListAll extends ResultCommand {
    @Mixin StoreOptions store = new StoreOptions();

    @Override
    public Integer call() {
      Optional<StoredBackups> stored = store.open();
      if (stored.isPresent()) {
        print(BackupTables.table(), stored.get().list());
        return ExitCode.OK;
      }
      Admin admin = admin();
      List<BackupInfo> backups = admin.call(new ListBackups());
      BackupStates states = new BackupStates(admin.call(new ListRestores()));
      print(
          BackupTables.manifests().text("KIND", states::kind).text("TESTED", states::tested),
          backups);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "show",
      header = "Show the files of a backup and their revisions.",
      footer = {
        "  quorate backup show acme-20261231-3f9a1c-12",
        "  quorate backup show acme-20261231-3f9a1c-12 --directory /backups"
      })
  static final class Show extends ResultCommand {
    @Mixin StoreOptions store = new StoreOptions();

    @Parameters(paramLabel = "BACKUP", description = BackupCommand.ID)
    String backup;

    @Override
    public Integer call() {
      Table<BackupInfo.Part> parts =
          Table.of(BackupInfo.Part.class)
              .text("FILE", BackupInfo.Part::file)
              .text("GROUP", BackupInfo.Part::groupId)
              .number("REVISION", BackupInfo.Part::revision)
              .number("KEYS", BackupInfo.Part::keys)
              .text("SIZE", part -> Units.bytes(part.sizeBytes()));
      BackupInfo found =
          store.readOrCall(stored -> stored.read(backup), this, new GetBackup(backup));
      print(parts, found.parts());
      found.tenants().stream()
          .filter(tenant -> tenant.savedShards() != null)
          .forEach(tenant -> shell.say(tenant.name() + ": shards " + tenant.savedShards()));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "delete",
      header = "Delete a backup.",
      footer = "  quorate backup delete acme-20261231-3f9a1c-12 --yes")
  static final class Delete extends ResultCommand {
    @Mixin Confirmation confirmation = new Confirmation();
    @Mixin DryRun dryRun = new DryRun();

    @Parameters(paramLabel = "BACKUP", description = BackupCommand.ID)
    String backup;

    @Override
    public Integer call() {
      Admin admin = admin();
      dryRun.confirm(
          shell, confirmation, "This deletes " + description(admin, backup) + ".", backup);
      print(BackupTables.table(), List.of(admin.call(new DeleteBackup(backup))));
      return ExitCode.OK;
    }
  }

  private static String description(Admin admin, String backup) {
    BackupInfo present =
        emptyIf(ErrorCode.BACKUP_DAMAGED, () -> admin.call(new GetBackup(backup))).orElse(null);
    return present == null
        ? "a damaged backup"
        : "a backup of %s with %s keys"
            .formatted(
                Objects.requireNonNullElse(present.group(), present.tenant()), present.keys());
  }
}
