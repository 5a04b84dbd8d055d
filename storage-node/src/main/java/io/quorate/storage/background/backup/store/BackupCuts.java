package io.quorate.storage.background.backup.store;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.Cut;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.MoveCodec;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Converts between a backup's consistent cut and its form in the manifest. Pure. */
public final class BackupCuts {
  private BackupCuts() {}

  /** The cut of a backup; empty if an earlier version made it, with each group at its own time. */
  public static Optional<Cut> of(BackupInfo backup) {
    String stateAt = backup.stateAt();
    if (stateAt == null) {
      return Optional.empty();
    }
    Cut.Builder cut = Cut.newBuilder().setAtMs(Instant.parse(stateAt).toEpochMilli());
    for (BackupInfo.History group : backup.history()) {
      long historyId = HexFormat.fromHexDigitsToLong(group.historyId());
      cut.putGroups(group.groupId(), MoveCodec.point(group.revision(), historyId));
    }
    return Optional.of(cut.build());
  }

  public static List<BackupInfo.History> history(Cut cut) {
    return new TreeMap<>(cut.getGroupsMap())
        .entrySet().stream()
            .map(group ->
                new BackupInfo.History(
                    group.getKey(),
                    group.getValue().getRevision(),
                    HexFormat.of().toHexDigits(group.getValue().getHistoryId())))
            .toList();
  }

  /**
   * Leaves out the parts without keys of a tenant, so that its restore does not depend on the
   * archives of other groups.
   *
   * @param tenantId by its id in the backup; 0, or one whose groups are not recorded, keeps all
   */
  public static BackupInfo narrowed(BackupInfo backup, int tenantId) {
    Set<String> groups =
        backup.tenants().stream()
            .filter(tenant -> tenant.tenantId() == tenantId)
            .flatMap(tenant -> tenant.groups().stream())
            .collect(Collectors.toSet());
    return groups.isEmpty()
        ? backup
        : new BackupInfo(
            backup.format(),
            backup.backupId(),
            backup.clusterId(),
            backup.tenant(),
            backup.shards(),
            backup.createdAt(),
            backup.keys(),
            backup.sizeBytes(),
            backup.scheduled(),
            backup.parts().stream().filter(part -> groups.contains(part.groupId())).toList(),
            backup.tenants(),
            backup.group(),
            backup.stateAt(),
            backup.history());
  }

  /** The parts with the keys of tenants. */
  public static List<BackupInfo.Part> dataParts(BackupInfo backup) {
    return backup.parts().stream().filter(one -> !one.groupId().equals(CatalogKeys.GROUP)).toList();
  }

  /** The part with the catalog's records, which only a cluster backup has. */
  public static Optional<BackupInfo.Part> catalogPart(BackupInfo backup) {
    return backup.parts().stream()
        .filter(one -> one.groupId().equals(CatalogKeys.GROUP))
        .findFirst();
  }
}
