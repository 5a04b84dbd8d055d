package io.quorate.storage.control.admin.tenant;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;

import io.quorate.internal.v1.DeleteTenantRequest;
import io.quorate.internal.v1.SuspendTenantRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UndeleteTenantRequest;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.catalog.VersionLosses;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.access.RestoredCopies;
import io.quorate.storage.control.admin.transaction.AdminErrors;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Suspends, resumes, soft-deletes and undeletes tenants. A deleted tenant keeps its name and data
 * for a grace period; then {@link TenantPurge} begins. Pure.
 */
public final class TenantLifecycle {
  public static final long LONGEST_GRACE_MS = TimeUnit.DAYS.toMillis(365);

  private TenantLifecycle() {}

  public static TenantRecord suspend(SuspendTenantRequest request, CatalogTransaction catalog) {
    String action = request.getSuspended() ? "tenant.suspend" : "tenant.resume";
    TenantRecord present = present(action, request.getName(), catalog);
    Claims claims = catalog.claims();
    // Also applies to the copies that its owners restored from its backups. A running restore
    // looks at the source when it ends.
    catalog.tenants().stream()
        .filter(copy -> copy.getRestoredBy() == present.getTenantId())
        .filter(copy -> !claims.isHeld(Claim.tenant(Use.RESTORE, copy)))
        .forEach(copy -> suspend(copy, request.getSuspended(), catalog));
    return suspend(present, request.getSuspended(), catalog);
  }

  private static TenantRecord suspend(
      TenantRecord present, boolean suspended, CatalogTransaction catalog) {
    return catalog.update(present, present.toBuilder().setSuspended(suspended).build());
  }

  /** Soft-deletes a tenant. Deleting it again resets the time of its purge. */
  public static TenantRecord delete(DeleteTenantRequest request, CatalogTransaction catalog) {
    TenantRecord present = present("tenant.delete", request.getName(), catalog);
    if (Long.compareUnsigned(request.getGraceMs(), LONGEST_GRACE_MS) > 0) {
      throw invalid("the grace period must be at most one year");
    }
    RestoredCopies.closeAll(present, catalog);
    return catalog.update(present, deleted(present, request.getGraceMs(), catalog));
  }

  /** The record of a tenant whose grace period begins now. */
  public static TenantRecord deleted(
      TenantRecord tenant, long graceMs, CatalogTransaction catalog) {
    TenantRecord.Builder deleted =
        tenant.toBuilder()
            .setRemoveAtMs(graceMs == 0 ? catalog.nowMs() : catalog.time().latestMs() + graceMs);
    // A leader of an earlier version would change the period's end, and leave its length.
    if (FormatLevels.isActive(FormatLevel.LONG_RUNNING, catalog)) {
      deleted.setGraceMs(graceMs);
    }
    return deleted.build();
  }

  public static TenantRecord undelete(UndeleteTenantRequest request, CatalogTransaction catalog) {
    TenantRecord present = present("tenant.undelete", request.getName(), catalog);
    return catalog.update(present, present.toBuilder().clearRemoveAtMs().clearGraceMs().build());
  }

  private static TenantRecord present(String action, String name, CatalogTransaction catalog) {
    catalog.describe(action, "tenant/" + name).setTenant(name);
    TenantRecord present = catalog.tenant(name);
    checkArgument(
        present.getShards() > 0,
        "tenant " + name + " is for the cluster's operators and can't be suspended or deleted");
    catalog.claims().require(Claim.tenant(Use.TENANT_CHANGE, present));
    return present;
  }

  /** Lets a tenant's lost shards serve, with the keys that they have. */
  public static TenantRecord acceptLoss(String name, CatalogTransaction catalog) {
    catalog.describe("tenant.accept_loss", "tenant/" + name).setTenant(name);
    TenantRecord tenant = catalog.tenant(name);
    if (!LostShards.isDamaged(tenant)) {
      throw ErrorCode.CONFLICT.error("tenant " + name + " has no lost shards");
    }
    catalog.claims().require(Claim.tenant(Use.TENANT_CHANGE, tenant));
    catalog.detail("shards", LostShards.text(tenant));
    return catalog.update(
        tenant,
        VersionLosses.withAll(tenant.toBuilder().clearLostShards().build(), catalog.nowMs()));
  }

  /** Lifts a tenant's reservations, so that other tenants can get shards in its groups. */
  public static TenantRecord shareGroups(String name, CatalogTransaction catalog) {
    catalog.describe("tenant.share_groups", "tenant/" + name).setTenant(name);
    TenantRecord tenant = catalog.tenant(name);
    catalog.detail("groups", String.join(",", tenant.getAllowedGroupsList()));
    return catalog.update(tenant, tenant.toBuilder().clearAllowedGroups().build());
  }

  /** Reserves the groups that have a tenant's shards, if a group remains for new tenants. */
  public static TenantRecord reserveGroups(String name, CatalogTransaction catalog) {
    catalog.describe("tenant.reserve_groups", "tenant/" + name).setTenant(name);
    TenantRecord tenant = catalog.tenant(name);
    AdminErrors.checkArgument(tenant.getShards() > 0, "the tenant system has no shards");
    catalog.claims().require(Claim.tenant(Use.MOVE, tenant));
    TenantDirectory placement = catalog.placement();
    Set<String> groups = new TreeSet<>(tenant.getAllowedGroupsList());
    if (!groups.addAll(placement.groups(tenant.getTenantId()))) {
      return tenant;
    }
    if (catalog.dataGroupIds().stream()
        .allMatch(id -> groups.contains(id) || placement.reservedGroups().contains(id))) {
      throw AdminErrors.conflict(
          "no group would remain for new tenants; add a group, or move this tenant into fewer groups");
    }
    catalog.detail("groups", String.join(",", groups));
    // Placement reads the reservations from a directory that is current for one epoch.
    var _ = CatalogNumbers.nextEpoch(catalog);
    return catalog.update(
        tenant, tenant.toBuilder().clearAllowedGroups().addAllAllowedGroups(groups).build());
  }
}
