package io.quorate.gateway.routing;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogAge;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The newest catalog that this gateway has seen. Thread-safe. */
public interface CatalogSource {

  /**
   * The catalog, without users.
   *
   * @throws io.quorate.proto.error.QuorateException UNAVAILABLE before the first one arrived
   */
  CatalogView current();

  /** The tenants of the current catalog. */
  default TenantDirectory tenants() {
    return TenantDirectory.of(current());
  }

  /**
   * The tenant that a caller names, or else its own.
   *
   * @throws QuorateException NOT_FOUND if it does not exist, or if a caller that is not staff names
   *     another tenant; the caller can't distinguish the two cases
   */
  default TenantRecord tenantOf(Principal caller, @Nullable String named) {
    String name = named == null ? caller.tenant() : named;
    return tenants()
        .find(name)
        .filter(tenant -> caller.isStaff() || tenant.getTenantId() == caller.tenantId())
        .orElseThrow(() ->
            ErrorCode.NOT_FOUND.error(
                "there is no such tenant"
                    + (name.equals(Principal.SYSTEM_TENANT)
                        ? " for this user; to manage the cluster, sign in with --tenant system"
                        : "")));
  }

  /** Finds a tenant by its id, even if it is deleted. */
  default Optional<TenantRecord> tenant(int tenantId) {
    return tenants().find(tenantId);
  }

  /**
   * Throws UNAVAILABLE if the catalog is older than the operator allows, or its cluster is gone.
   */
  default void requireUnexpired() {}

  /** Why nodes have rejected this gateway since one last served the catalog; with addresses. */
  default List<String> refusals() {
    return List.of();
  }

  /** The catalog's age, if this source tracks it. */
  default Optional<CatalogAge> age() {
    return Optional.empty();
  }

  /** Reports a stale epoch or an unknown leader, which triggers a catalog refresh. */
  void suspectStale();
}
