package io.quorate.model.backup;

import io.quorate.client.admin.BackupInfo;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What {@code quorate init} needs to know about a backup store before a node runs.
 *
 * @param archivedUntilMs by cluster id, the end of the archive; absent if it ends before that
 *     cluster's oldest backup
 * @param underRetiredKeys the backups that are newer than every one under the current key; all, if
 *     there is no such one
 * @param unauthenticated the cluster backups that a node rejects until an administrator accepts
 *     them
 * @param servers by cluster id; absent for a cluster of release 0.7.0 or earlier
 * @param successors by cluster id, the clusters that have taken over from it
 */
public record StoreSummary(
    List<BackupInfo> clusterBackups,
    boolean hasBackups,
    Map<String, Long> archivedUntilMs,
    List<String> underRetiredKeys,
    List<String> unauthenticated,
    Map<String, Servers> servers,
    Map<String, List<String>> successors) {

  /**
   * Where a cluster's servers listen.
   *
   * @param unknownKeyId present if the list is under a key that the reader lacks; it is then empty
   */
  public record Servers(List<String> addresses, @Nullable String unknownKeyId) {}

  /** The summary of a store with only backups and archives, all under the current key. */
  public StoreSummary(
      List<BackupInfo> clusterBackups, boolean hasBackups, Map<String, Long> archivedUntilMs) {
    this(clusterBackups, hasBackups, archivedUntilMs, List.of(), List.of(), Map.of(), Map.of());
  }
}
