package io.quorate.storage.background.backup.restore;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.IssuerRecords;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.replay.ArchivedCatalog;
import io.quorate.storage.background.backup.store.BackupContents;
import io.quorate.storage.cluster.catalog.BootstrapPlan;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * The records that a cluster restore brings back: those of the backup, with the archived changes up
 * to the restore's cut. A tenant that would lack keys is left out, and so is every record and grant
 * of a tenant that is not restored. Blocks; not thread-safe.
 */
public final class RestoredCatalog {
  private static final List<String> OF_TENANTS =
      List.of(
          CatalogKeys.API_KEYS, CatalogKeys.ROLES, CatalogKeys.USERS, CatalogKeys.DELETED_USERS);

  private final BackupContents backup;
  private final ArchivedCatalog changes;
  private final Set<Integer> tenantIds = new HashSet<>();
  private final Set<String> reservedGroups = new TreeSet<>();
  private final Map<Integer, Integer> groupCounts = new HashMap<>();

  /** In how many groups a tenant had its shards. */
  public record GroupCount(int tenantId, int groups) {}

  /** The users that every new cluster has and the backup has too, with their tenants' ids. */
  private final Map<String, Integer> firstUsers = new HashMap<>();

  /**
   * @param cut that the restore reaches; without groups, it is the backup's
   * @param cancelled checked while files are read
   */
  public RestoredCatalog(BackupContents backup, Cut cut, BooleanSupplier cancelled) {
    this.backup = backup;
    this.changes =
        backup
            .store()
            .access(() -> ArchivedCatalog.read(backup.store(), backup.backup(), cut, cancelled));
    forEachRecord((name, record) -> {
      if (name.startsWith(CatalogKeys.TENANTS)) {
        TenantRecord tenant = parse(name, record, TenantRecord.parser());
        tenantIds.add(tenant.getTenantId());
        reservedGroups.addAll(tenant.getAllowedGroupsList());
        // The archive has no routes, so a tenant that is newer than the backup starts as most
        // do.
        groupCounts.put(tenant.getTenantId(), Math.max(1, tenant.getAllowedGroupsCount()));
      } else if (BootstrapPlan.USERS.contains(name)) {
        firstUsers.put(name, tenantOf(name, record));
      }
    });
    backup
        .backup()
        .tenants()
        .forEach(tenant -> groupCounts.put(tenant.tenantId(), tenant.groups().size()));
    cut.getCatalog().getRestoringTenantsList().forEach(tenantIds::remove);
    if (cut.getGroupsCount() == 0) {
      // Only the archive has all keys of a tenant that was created during the backup.
      tenantIds.retainAll(
          backup.backup().tenants().stream()
              .map(BackupInfo.Tenant::tenantId)
              .collect(Collectors.toSet()));
    }
    tenantIds.add(Principal.SYSTEM_TENANT_ID);
  }

  /** Whether the records have every change up to the cut, and not only those up to the backup. */
  public boolean reachesCut() {
    return changes.isWhole();
  }

  /** The groups that any tenant had reserved. */
  public Set<String> reservedGroups() {
    return reservedGroups;
  }

  /** Empty if the record is not a tenant's, or if the backup is too old to say. */
  public Optional<GroupCount> groupCount(String name, byte[] record) {
    return Optional.of(name)
        .filter(any -> name.startsWith(CatalogKeys.TENANTS))
        .map(any -> tenantOf(name, record))
        .map(tenantId -> new GroupCount(tenantId, groupCounts.getOrDefault(tenantId, 0)))
        .filter(count -> count.groups() > 0);
  }

  public boolean hasTenant(int tenantId) {
    return tenantIds.contains(tenantId);
  }

  /**
   * The records of users that every new cluster has and the restore does not bring back, sorted.
   */
  public List<String> absentUsers() {
    return BootstrapPlan.USERS.stream()
        .filter(name -> !firstUsers.containsKey(name) || !hasTenant(firstUsers.get(name)))
        .sorted()
        .toList();
  }

  /** Passes the name and the bytes of each record to the sink. */
  public void forEach(BiConsumer<String, byte[]> sink) {
    forEachRecord((name, record) -> {
      if (name.startsWith(CatalogKeys.ISSUERS)) {
        sink.accept(name, withoutOrphans(parse(name, record, IssuerRecord.parser())));
      } else if (hasTenant(tenantOf(name, record))) {
        sink.accept(name, record);
      }
    });
  }

  private void forEachRecord(BiConsumer<String, byte[]> sink) {
    backup.forEachCatalogRecord((name, record) -> {
      if (!changes.records().containsKey(name)) {
        sink.accept(name, record);
      }
    });
    changes
        .records()
        .forEach((name, version) -> {
          if (!version.isDeleted()) {
            sink.accept(name, version.value());
          }
        });
  }

  private byte[] withoutOrphans(IssuerRecord issuer) {
    return IssuerRecords.only(issuer, this::hasTenant).toByteArray();
  }

  /** A record of the whole cluster counts as one of {@code system}. */
  private static int tenantOf(String name, byte[] record) {
    if (name.startsWith(CatalogKeys.TENANTS)) {
      return parse(name, record, TenantRecord.parser()).getTenantId();
    }
    return OF_TENANTS.stream()
        .filter(name::startsWith)
        .findFirst()
        .map(prefix -> name.substring(prefix.length(), name.indexOf('/', prefix.length())))
        .map(Integer::parseInt)
        .orElse(Principal.SYSTEM_TENANT_ID);
  }

  /** Decodes a record of a backup, and reports a failure as damage of the backup. */
  public static <T> T parse(String name, byte[] record, Parser<T> parser) {
    try {
      return parser.parseFrom(record);
    } catch (InvalidProtocolBufferException e) {
      throw ErrorCode.BACKUP_DAMAGED.error("the backup's record " + name + " can't be read", e);
    }
  }
}
