package io.quorate.cli.backup;

import io.quorate.cli.context.ResultOptions;
import io.quorate.cli.output.Format;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Units;
import io.quorate.client.admin.BackupInfo;
import java.util.List;

/** Prints backups. */
final class BackupTables {
  private BackupTables() {}

  /** JSON and YAML output: the backup id, with the backup or, if it is incomplete, its job. */
  private record Created<T>(String id, List<T> items) {}

  static Table<BackupInfo> table() {
    return manifests().text("SCHEDULED", backup -> backup.scheduled() ? "yes" : "no");
  }

  static Table<BackupInfo> manifests() {
    return Table.of(BackupInfo.class)
        .text("BACKUP", BackupInfo::backupId)
        .text("OF", backup -> backup.group() == null ? backup.tenant() : backup.group())
        // A tenant's part of the cluster's backup has no files and no sizes.
        .number("KEYS", backup -> backup.parts().isEmpty() ? null : backup.keys())
        .text("SIZE", backup -> backup.parts().isEmpty() ? null : Units.bytes(backup.sizeBytes()))
        .text("CREATED", BackupInfo::createdAt);
  }

  static <T> void print(ResultOptions options, String backupId, Table<T> table, T item) {
    if (options.format() == Format.JSON || options.format() == Format.YAML) {
      options.print(new Created<>(backupId, List.of(item)), Created::id);
    } else {
      options.print(table, List.of(item));
    }
  }
}
