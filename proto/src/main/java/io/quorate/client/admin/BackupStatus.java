package io.quorate.client.admin;

import java.util.List;

/** What can be restored from the backup store. */
public record BackupStatus(
    @Schema(value = "When the store was examined", format = "date-time") String checkedAt,
    @Schema("Whether changes are archived; otherwise only the states of backups can be restored")
        boolean archive,
    @Schema("The whole cluster as `system`, and then the tenants") List<RestorableTimes> tenants,
    @Schema("This cluster's backups, newest first") List<BackupCondition> backups,
    @Schema(
            "The files of the archive that can't be read; the 100 that were found last. Owners get at most one, without its name")
        List<ArchiveLoss> archiveLosses,
    @Schema("False if the time ran out before the older backups of the tenant were examined")
        boolean complete) {
  public BackupStatus {
    tenants = Lists.copyOrEmpty(tenants);
    backups = Lists.copyOrEmpty(backups);
    archiveLosses = Lists.copyOrEmpty(archiveLosses);
  }
}
