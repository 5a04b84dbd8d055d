package io.quorate.storage.control.admin.tenant;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.placement.GroupChoice;
import io.quorate.model.placement.Placement;
import io.quorate.proto.auth.Role;
import io.quorate.proto.key.Shards;
import io.quorate.storage.control.admin.access.UserChanges;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Creates a tenant, places its shards in groups, and optionally adds its first user. Tenant ids are
 * never reused, so it can't see data that another tenant has left. Pure.
 */
public final class TenantCreation {

  static final int DEFAULT_SHARDS = 16;

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,62}");

  private TenantCreation() {}

  public static TenantRecord apply(
      CreateTenantRequest request, CatalogTransaction catalog, long clusterWindowMs) {
    String name = request.getName();
    catalog.describe("tenant.create", "tenant/" + name).setTenant(name);
    checkArgument(
        NAME.matcher(name).matches(),
        "a tenant name must be 1 to 63 characters of a-z, 0-9 and -, and not begin with -");
    TenantDirectory others = catalog.placement();
    if (others.view().getTenantsCount() >= CatalogTransaction.MAX_TENANTS) {
      throw conflict(
          "the cluster has reached its limit of "
              + CatalogTransaction.MAX_TENANTS
              + " tenants; deleted ones count until they are purged. Delete some, or use another cluster");
    }
    Optional<TenantRecord> namesake = catalog.findTenant(name);
    if (namesake.isPresent()) {
      throw conflict(
          namesake.get().getRemoveAtMs() == 0
              ? "a tenant with this name exists"
              : "a tenant with this name exists, and is deleted; undelete it, or purge it by deleting it again with a grace period of 0s");
    }
    int shards = request.getShards() == 0 ? DEFAULT_SHARDS : request.getShards();
    if (shards < 1 || shards > Shards.MAX_SHARDS || Integer.bitCount(shards) != 1) {
      throw invalid("the number of shards must be a power of two, at most " + Shards.MAX_SHARDS);
    }
    TenantRecord.Builder tenant =
        TenantRecord.newBuilder()
            .setTenantId(nextId(others, catalog))
            .setName(name)
            .setShards(shards)
            .setEtcd(shards == 1)
            .addAllAllowedGroups(new TreeSet<>(request.getAllowedGroupsList()))
            .setCreatedAtMs(catalog.nowMs());
    TenantRecord made =
        TenantUpdate.applied(tenant.build(), request.getSettings(), clusterWindowMs);
    catalog.put(made);
    // Once shards can move, a tenant starts in one group, where scans, watches and leases cost
    // least.
    boolean isSmall =
        request.getShards() == 0
            && made.getAllowedGroupsCount() == 0
            && FormatLevels.isActive(FormatLevel.MOVES, catalog);
    GroupChoice choice = catalog.groupChoice(others);
    place(
        made,
        made.getAllowedGroupsCount() == 0 ? choice.shared() : choice.staying(),
        isSmall
            ? 1
            : request.getMaxGroups() > 0 ? Math.min(shards, request.getMaxGroups()) : shards,
        new HashMap<>(others.shardsByGroup()),
        catalog);
    if (request.hasOwner()) {
      owner(made, request.getOwner(), catalog);
    }
    return made;
  }

  private static int nextId(TenantDirectory others, CatalogTransaction catalog) {
    int next = CatalogNumbers.highestTenantId(others, catalog) + 1;
    CatalogNumbers.noteTenantId(next, catalog);
    return next;
  }

  /** Writes a tenant's routes, and counts its shards in {@code shardsByGroup}. */
  public static void place(
      TenantRecord tenant,
      List<String> groups,
      int maxGroups,
      Map<String, Integer> shardsByGroup,
      CatalogTransaction catalog) {

    long epoch = CatalogNumbers.nextEpoch(catalog);
    for (ShardRangeRecord route :
        Placement.place(tenant, groups, maxGroups, shardsByGroup, epoch)) {
      shardsByGroup.merge(route.getGroupId(), TenantDirectory.shards(route), Integer::sum);
      catalog.put(CatalogKeys.route(route.getTenantId(), route.getFirstShard()), route);
    }
  }

  private static void owner(
      TenantRecord tenant, CreateTenantRequest.Owner owner, CatalogTransaction catalog) {
    UserChanges.requireName(owner.getUsername());
    catalog.put(
        CatalogKeys.user(tenant.getTenantId(), owner.getUsername()),
        UserRecord.newBuilder()
            .setTenantId(tenant.getTenantId())
            .setUsername(owner.getUsername())
            .setPasswordHash(owner.getPasswordHash())
            .addRoles(Role.OWNER.id())
            .setCreatedAtMs(catalog.nowMs())
            .build());
  }
}
