package io.quorate.storage.control.admin.access;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.notFound;

import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.IssuerRecord.Grant;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UpdateIssuerRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.IssuerRecords;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The grants of issuers. A grant is bound to its tenant's id when it is made, and ends with that
 * tenant. Earlier versions left the grants of purged tenants behind: they match nobody, and the
 * issuer's next change drops them. Pure.
 */
public final class IssuerGrants {
  /** Bounds an audit line, which then counts the further grants. */
  private static final int MAX_AUDITED_CHARS = 100_000;

  private IssuerGrants() {}

  /** Checks a new grant, and binds it to the tenant that has its name now. */
  static Grant bound(Grant grant, CatalogTransaction catalog) {
    Issuers.requireText("claim", grant.getClaim());
    Issuers.requireText("value", grant.getValue());
    int tenantId =
        catalog
            .findTenant(grant.getTenant())
            .map(TenantRecord::getTenantId)
            .orElseThrow(() -> invalid("there is no tenant " + grant.getTenant()));
    checkArgument(grant.getRolesCount() > 0, "a grant needs roles");
    for (String role : grant.getRolesList()) {
      checkArgument(
          UserRoles.exists(catalog, tenantId, role),
          "tenant " + grant.getTenant() + " has no role " + role);
    }
    return grant.toBuilder().setTenantId(tenantId).build();
  }

  /** An issuer's grants after a request's removals and additions. */
  static List<Grant> changed(
      IssuerRecord issuer, UpdateIssuerRequest request, CatalogTransaction catalog) {
    Set<Integer> tenantIds = tenantIds(catalog);
    Map<Holder, Grant> grants = new LinkedHashMap<>();
    issuer.getGrantsList().stream()
        .filter(grant -> tenantIds.contains(grant.getTenantId()))
        .forEach(grant -> grants.merge(holder(grant), grant, IssuerGrants::united));
    for (Grant removed : request.getRemoveGrantsList()) {
      Grant current = grants.get(holder(removed));
      if (current == null || !current.getRolesList().containsAll(removed.getRolesList())) {
        throw notFound(
            "issuer %s has no grant %s; quorate issuer show %1$s lists its grants"
                .formatted(issuer.getName(), text(removed)));
      }
      List<String> kept = new ArrayList<>(current.getRolesList());
      kept.removeAll(
          removed.getRolesCount() == 0 ? current.getRolesList() : removed.getRolesList());
      grants.compute(
          holder(removed),
          (same, old) ->
              kept.isEmpty() ? null : current.toBuilder().clearRoles().addAllRoles(kept).build());
    }
    for (Grant added : request.getAddGrantsList()) {
      grants.merge(holder(added), bound(added, catalog), IssuerGrants::united);
    }
    return List.copyOf(grants.values());
  }

  /** The ids of the tenants that exist, with this transaction's writes. */
  private static Set<Integer> tenantIds(CatalogTransaction catalog) {
    return catalog.listWritten(CatalogKeys.TENANTS, TenantRecord.parser()).stream()
        .map(TenantRecord::getTenantId)
        .collect(Collectors.toSet());
  }

  /** A grant's claim, value and tenant name, which identify it. */
  private record Holder(String claim, String value, String tenant) {}

  private static Holder holder(Grant grant) {
    return new Holder(grant.getClaim(), grant.getValue(), grant.getTenant());
  }

  private static Grant united(Grant one, Grant other) {
    return one.toBuilder()
        .addAllRoles(
            other.getRolesList().stream()
                .distinct()
                .filter(role -> !one.getRolesList().contains(role))
                .toList())
        .build();
  }

  /** Deletes the grants of a tenant that is purged. */
  public static void deleteAll(int tenantId, CatalogTransaction catalog) {
    for (IssuerRecord issuer : Issuers.all(catalog)) {
      IssuerRecord kept = IssuerRecords.only(issuer, id -> id != tenantId);
      if (!kept.equals(issuer)) {
        catalog.put(CatalogKeys.issuer(issuer.getName()), kept);
        catalog.detail("issuer", issuer.getName());
        audit(issuer, kept, catalog);
      }
    }
  }

  /** Fails with ROLE_IN_USE if an issuer grants a tenant's role. */
  static void requireNotGranted(CatalogTransaction catalog, int tenantId, String role) {
    for (IssuerRecord issuer : Issuers.all(catalog)) {
      for (Grant grant : issuer.getGrantsList()) {
        if (grant.getTenantId() == tenantId && grant.getRolesList().contains(role)) {
          throw ErrorCode.ROLE_IN_USE.error(
              "issuer " + issuer.getName() + " grants this role; remove that grant first");
        }
      }
    }
  }

  /** Adds the roles that a change gives and takes to its audit line. */
  static void audit(IssuerRecord before, IssuerRecord after, CatalogTransaction catalog) {
    audit("granted", IssuerRecords.missing(after, before), catalog);
    audit("revoked", IssuerRecords.missing(before, after), catalog);
  }

  private static void audit(String name, List<Grant> grants, CatalogTransaction catalog) {
    int room =
        MAX_AUDITED_CHARS
            - catalog.audit().getDetailsList().stream()
                .mapToInt(detail -> detail.getValue().length())
                .sum();
    for (int i = 0; i < grants.size(); i++) {
      String text = text(grants.get(i));
      room -= text.length();
      if (room < 0) {
        catalog.detail("further_" + name, Integer.toString(grants.size() - i));
        return;
      }
      catalog.detail(name, text);
    }
  }

  /** The form that the CLI reads. */
  private static String text(Grant grant) {
    return "%s=%s:%s%s"
        .formatted(
            grant.getClaim(),
            grant.getValue(),
            grant.getTenant(),
            grant.getRolesCount() == 0 ? "" : ":" + String.join(",", grant.getRolesList()));
  }
}
