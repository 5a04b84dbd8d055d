package io.quorate.model.backup;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.RestoredShards;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.ShardScope;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.error.ErrorCode;
import java.time.Instant;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The shards in a group's backup, related to the current catalog. The backup belongs to these
 * shards and not to the group, so it outlasts moves and the group's removal. Pure.
 */
public record GroupBackup(BackupInfo backup, TenantDirectory current) {
  /**
   * The shards that a restore writes: those of the tenants that still exist.
   *
   * @throws QuorateException CONFLICT if they can't be determined
   */
  public ShardScope scope() {
    ShardScope.Builder scope = ShardScope.newBuilder();
    backup.tenants().stream()
        .filter(this::exists)
        .sorted(Comparator.comparingInt(BackupInfo.Tenant::tenantId))
        .forEach(tenant ->
            scope.addAllRanges(
                ShardScopes.ranges(
                    ShardRangeRecord.newBuilder().setTenantId(tenant.tenantId()).build(),
                    shards(tenant))));
    return scope.build();
  }

  /** What a restore does to each tenant that has shards in the backup. */
  public List<RestoredShards> tenants() {
    return backup.tenants().stream().flatMap(tenant -> describe(tenant).stream()).toList();
  }

  private Optional<RestoredShards> describe(BackupInfo.Tenant tenant) {
    if (!exists(tenant)) {
      return tenant.savedShards() == null && !tenant.groups().contains(backup.group())
          ? Optional.empty()
          : Optional.of(
              new RestoredShards(
                  tenant.name(),
                  Objects.requireNonNullElse(tenant.savedShards(), ""),
                  null,
                  List.of(),
                  "it was deleted after the backup"));
    }
    BitSet shards = shards(tenant);
    BitSet others = (BitSet) shards.clone();
    others.flip(0, tenant.shards());
    List<String> groups =
        current.routes(tenant.tenantId()).stream()
            .filter(route -> ShardScopes.shards(List.of(route)).intersects(shards))
            .map(ShardRangeRecord::getGroupId)
            .distinct()
            .sorted()
            .toList();
    return shards.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new RestoredShards(
                tenant.name(),
                LostShards.text(shards),
                others.isEmpty() ? null : LostShards.text(others),
                groups,
                null));
  }

  private boolean exists(BackupInfo.Tenant tenant) {
    return current.find(tenant.tenantId()).isPresent();
  }

  /** A shard that was lost when the backup was made is not in it. */
  private BitSet shards(BackupInfo.Tenant tenant) {
    String recorded = tenant.savedShards();
    BitSet shards =
        recorded != null
            ? LostShards.parse(recorded)
            : ShardScopes.shards(
                current.routes(tenant.tenantId()).stream()
                    .filter(route -> wasInGroup(tenant, route))
                    .toList());
    shards.andNot(LostShards.parse(Objects.requireNonNullElse(tenant.lostShards(), "")));
    return shards;
  }

  /**
   * Earlier versions recorded no shards, so a route's handovers are followed back to the backup.
   */
  private boolean wasInGroup(BackupInfo.Tenant tenant, ShardRangeRecord route) {
    if (!tenant.groups().isEmpty() && !tenant.groups().contains(backup.group())) {
      return false;
    }
    if (tenant.groups().size() == 1) {
      return true;
    }
    for (Handover move : sinceBackup(route)) {
      if (move.getSource().isEmpty()) {
        throw ErrorCode.CONFLICT.error(
            "an earlier version made this backup without listing its shards, and those of tenant %s have been recovered or moved too often: restore a later backup, or read its keys with quorate backup extract"
                .formatted(tenant.name()));
      }
      if (involves(move)) {
        return move.getSource().equals(backup.group());
      }
    }
    return route.getGroupId().equals(backup.group());
  }

  /** Whether shards have come to the group or have left it since the backup. */
  public boolean hasMoved() {
    return current.view().getRoutesList().stream()
        .flatMap(route -> sinceBackup(route).stream())
        .anyMatch(this::involves);
  }

  private boolean involves(Handover move) {
    return move.getSource().equals(backup.group()) || move.getTarget().equals(backup.group());
  }

  /** The handovers after the last one that certainly precedes the backup. */
  private List<Handover> sinceBackup(ShardRangeRecord route) {
    int first = route.getHandoversCount();
    while (first > 0 && !precedesBackup(route.getHandovers(first - 1))) {
      first--;
    }
    return route.getHandoversList().subList(first, route.getHandoversCount());
  }

  /** The handover of a recovery has no time, and often no revision. */
  private boolean precedesBackup(Handover move) {
    long revision =
        move.getTarget().equals(backup.group())
            ? move.getTargetRevision()
            : involves(move) ? move.getSourceRevision() : 0;
    return (revision > 0 || move.getAtMs() > 0)
        && revision <= backup.parts().get(0).revision()
        && move.getAtMs() <= Instant.parse(backup.createdAt()).toEpochMilli();
  }
}
