package io.quorate.proto.backup;

import io.quorate.client.admin.BackupInfo;
import java.util.List;
import java.util.Map;

/**
 * What {@code quorate init} needs to know about a backup store before a node runs.
 *
 * @param archivedUntilMs by cluster id, the end of the archive; absent if it ends before that
 *     cluster's oldest backup
 */
public record StoreSummary(
    List<BackupInfo> clusterBackups, boolean hasBackups, Map<String, Long> archivedUntilMs) {}
