package io.quorate.gateway.identity;

import io.quorate.client.admin.KeyGrant;
import io.quorate.client.admin.RoleRequests.CreateRole;
import io.quorate.client.admin.RoleRequests.DeleteRole;
import io.quorate.client.admin.RoleRequests.GetRole;
import io.quorate.client.admin.RoleRequests.ListRoles;
import io.quorate.client.admin.RoleRequests.ReplaceRole;
import io.quorate.client.admin.RoleRequests.RoleDefinition;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.catalog.GrantRecords;
import io.quorate.gateway.catalog.RightsTags;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.DeleteRoleRequest;
import io.quorate.internal.v1.PutRoleRequest;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Actions on a tenant's custom roles. Reads go to the catalog leader, so they see a role that was
 * just created.
 */
record RoleActions(CatalogSource catalogs, CatalogClient client) {
  void mount(ActionRoutes routes) {
    routes.serve(ListRoles.class, call -> list(call, call.request().tenant()));
    routes.serve(GetRole.class, this::get);
    routes.serve(
        CreateRole.class,
        call -> {
          CreateRole request = call.request();
          return put(call, request.tenant(), request.name(), request.grants(), true, null);
        });
    routes.serve(
        ReplaceRole.class,
        call -> {
          ReplaceRole request = call.request();
          return put(
              call, request.tenant(), request.role(), request.grants(), false, request.ifMatch());
        });
    routes.serve(DeleteRole.class, this::delete);
  }

  private Future<List<RoleDefinition>> list(Call<?> call, @Nullable String tenant) {
    String prefix = CatalogKeys.roles(catalogs.tenantOf(call.caller(), tenant).getTenantId());
    return client
        .allPages(prefix, RoleRecord.parser())
        .map(roles -> roles.stream().map(this::definition).toList());
  }

  private Future<RoleDefinition> get(Call<GetRole> call) {
    int tenantId = catalogs.tenantOf(call.caller(), call.request().tenant()).getTenantId();
    return client
        .get(CatalogKeys.role(tenantId, call.request().role()), RoleRecord.parser())
        .map(role -> role.orElseThrow(() -> ErrorCode.NOT_FOUND.error("there is no such role")))
        .map(this::definition);
  }

  private Future<RoleDefinition> put(
      Call<?> call,
      @Nullable String tenant,
      String name,
      List<KeyGrant> grants,
      boolean isNew,
      @Nullable String ifMatch) {
    TenantRecord owner = catalogs.tenantOf(call.caller(), tenant);
    PutRoleRequest.Builder role =
        PutRoleRequest.newBuilder()
            .setTenant(owner.getName())
            .setTenantId(owner.getTenantId())
            .setName(name)
            .setIsNew(isNew)
            .addAllGrants(GrantRecords.of(grants));
    return client
        .change(call.actor(), RightsTags.conditional(ifMatch, catalogs).setPutRole(role))
        .map(changed -> definition(changed.getRole()));
  }

  private Future<Void> delete(Call<DeleteRole> call) {
    TenantRecord owner = catalogs.tenantOf(call.caller(), call.request().tenant());
    DeleteRoleRequest.Builder role =
        DeleteRoleRequest.newBuilder()
            .setTenant(owner.getName())
            .setTenantId(owner.getTenantId())
            .setName(call.request().role());
    return client
        .change(
            call.actor(),
            RightsTags.conditional(call.request().ifMatch(), catalogs).setDeleteRole(role))
        .mapEmpty();
  }

  private RoleDefinition definition(RoleRecord role) {
    return new RoleDefinition(
        role.getName(),
        GrantRecords.grantsOf(role),
        Timestamps.of(role.getCreatedAtMs()),
        RightsTags.of(role, catalogs));
  }
}
