package io.quorate.storage.control.admin.access;

import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;
import static io.quorate.storage.control.admin.transaction.AdminErrors.notFound;

import io.quorate.internal.v1.CaBinding;
import io.quorate.internal.v1.CreateUserRequest;
import io.quorate.internal.v1.SharedCaChange;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.SharedCas;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Binds the common names of a shared CA to tenants. A binding is part of its tenant's record. So it
 * lasts until the tenant is purged, and neither a restored copy nor a later tenant of the same name
 * has it. Pure.
 */
final class CaBindings {
  // Every gateway and node holds all bindings, and one response lists them.
  private static final int MAX_PER_TENANT = 16;
  private static final int MAX_IN_CLUSTER = 20_000;

  private CaBindings() {}

  static TenantRecord bind(String caName, SharedCaChange.Bind wanted, CatalogTransaction catalog) {
    String name = wanted.getCommonName();
    describe("shared_ca.bind", caName, name, catalog);
    catalog.audit().setTenant(wanted.getTenant());
    UserChanges.requireName(name);
    CaBinding binding = SharedCas.binding(SharedCaChanges.require(caName, catalog), name);
    TenantRecord tenant =
        catalog
            .findTenant(wanted.getTenant(), wanted.getTenantId())
            .filter(found -> found.getRemoveAtMs() == 0)
            .orElseThrow(() -> notFound("there is no such tenant"));
    checkArgument(
        tenant.getShards() == 1, "only a tenant with one shard is served at the etcd port");
    requireUser(new Identity(tenant, catalog), wanted);
    if (tenant.getCaBindingsList().contains(binding)) {
      return tenant;
    }
    List<TenantRecord> tenants = catalog.tenants();
    Optional<TenantRecord> holder = holder(binding, tenants);
    if (holder.isPresent() && !wanted.getTakeOver()) {
      throw conflict(
          "this name is bound to tenant %s; give --take-over to move its clients here"
              .formatted(holder.get().getName()));
    }
    // Each tenant's log gets a line that does not name the other.
    holder.ifPresent(other -> step(catalog, () -> unbind(caName, name, catalog)));
    SharedCas shared = SharedCas.of(catalog.tenant(Principal.SYSTEM_TENANT));
    List<CaBinding> kept = valid(tenant, shared).toList();
    if (kept.size() >= MAX_PER_TENANT
        || (holder.isEmpty()
            && tenants.stream().flatMap(one -> valid(one, shared)).count() >= MAX_IN_CLUSTER)) {
      throw conflict(
          "a tenant has at most %s bound names, and a cluster %s; unbind unused ones"
              .formatted(MAX_PER_TENANT, MAX_IN_CLUSTER));
    }
    return catalog.update(
        tenant,
        tenant.toBuilder().clearCaBindings().addAllCaBindings(kept).addCaBindings(binding).build());
  }

  static TenantRecord unbind(String caName, String name, CatalogTransaction catalog) {
    describe("shared_ca.unbind", caName, name, catalog);
    CaBinding binding = SharedCas.binding(SharedCaChanges.require(caName, catalog), name);
    TenantRecord tenant =
        holder(binding, catalog.tenants())
            .orElseThrow(() -> notFound("this name is not bound to a tenant"));
    catalog.audit().setTenant(tenant.getName());
    return catalog.update(
        tenant,
        tenant.toBuilder().removeCaBindings(tenant.getCaBindingsList().indexOf(binding)).build());
  }

  private static void describe(
      String action, String caName, String name, CatalogTransaction catalog) {
    catalog.describe(action, "user/" + name);
    catalog.detail("shared_ca", caName);
  }

  private static Optional<TenantRecord> holder(CaBinding binding, List<TenantRecord> tenants) {
    return tenants.stream().filter(one -> one.getCaBindingsList().contains(binding)).findFirst();
  }

  private static Stream<CaBinding> valid(TenantRecord tenant, SharedCas shared) {
    return tenant.getCaBindingsList().stream().filter(binding -> shared.find(binding).isPresent());
  }

  /** Creates the user, or checks that it has exactly the roles that were asked for. */
  private static void requireUser(Identity identity, SharedCaChange.Bind wanted) {
    List<String> roles = wanted.getRolesList();
    Optional<List<String>> present =
        identity.findUser(wanted.getCommonName()).map(UserRecord::getRolesList);
    if (present.isEmpty()) {
      CreateUserRequest user =
          CreateUserRequest.newBuilder()
              .setUsername(wanted.getCommonName())
              .addAllRoles(roles.isEmpty() ? List.of(Role.WRITER.id()) : roles)
              .build();
      step(identity.catalog(), () -> UserChanges.create(identity, user));
    } else if (!roles.isEmpty() && !Set.copyOf(roles).equals(Set.copyOf(present.get()))) {
      throw conflict(
          "the user exists with other roles (%s); change its roles first, or name none here"
              .formatted(String.join(", ", present.get())));
    }
  }

  /** Runs a part of the change that has an audit line of its own. */
  private static void step(CatalogTransaction catalog, Runnable part) {
    Optional<QuorateException> rejection = catalog.attempt(catalog.actor(), part);
    if (rejection.isPresent()) {
      throw rejection.get();
    }
  }
}
