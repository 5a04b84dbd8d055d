package io.quorate.gateway.routing;

import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.XxHash64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;

/** What the catalog records about the events in which a tenant's data can have gone back. Pure. */
public record DataLineage(TenantDirectory tenants, int tenantId) {
  /**
   * Returns an opaque id of the tenant's data. Writes don't change it. It differs for another
   * cluster or tenant, and after a revert, a restore in place or a recovery. Clients save it, so
   * its inputs must stay the same in later versions.
   */
  public String id() {
    ByteWriter facts =
        new ByteWriter(128).string(tenants.view().getCluster().getClusterId()).i64(tenantId);
    facts
        .i64(lastInPlaceJob(tenantId))
        .i64(lastInPlaceJob(Principal.SYSTEM_TENANT_ID))
        .i64(floors().sum() + tenants.find(tenantId).map(TenantRecord::getMovedFloors).orElse(0L));
    return HexFormat.of().toHexDigits(XxHash64.hash(facts.toByteArray()));
  }

  /** The highest revision to which a recovery has raised one of the tenant's groups; 0 if none. */
  public long revisionFloor() {
    return floors()
        .reduce(tenants.find(tenantId).map(TenantRecord::getFormerFloor).orElse(0L), Math::max);
  }

  /** The last job that began to revert the tenant's keys or to restore them in place; 0 if none. */
  public long lastInPlaceJob() {
    return Math.max(lastInPlaceJob(tenantId), lastInPlaceJob(Principal.SYSTEM_TENANT_ID));
  }

  private long lastInPlaceJob(int id) {
    return tenants.find(id).map(TenantRecord::getLastInPlaceJob).orElse(0L);
  }

  private LongStream floors() {
    List<String> groupIds = tenants.groups(tenantId);
    return tenants.view().getGroupsList().stream()
        .filter(group -> groupIds.contains(group.getGroupId()))
        .mapToLong(Memberships::revisionFloor);
  }
}
