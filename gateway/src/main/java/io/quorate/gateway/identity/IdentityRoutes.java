package io.quorate.gateway.identity;

import io.quorate.client.admin.AccessToken;
import io.quorate.client.admin.RevocationRequests.ListUnconfirmedServers;
import io.quorate.client.admin.TenantRequests.ReadTenant;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.PasswordVerifier;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.function.BiFunction;

/**
 * {@code /admin/v1/users}, {@code api-keys}, {@code sessions} and {@code roles}, and the staff's
 * access to a tenant's keys. One per event loop.
 *
 * @param passwords shared by all event loops
 * @param readTokens makes a token with which the caller can read a tenant
 */
public record IdentityRoutes(
    Vertx vertx,
    Access access,
    CatalogSource catalogs,
    CatalogClient client,
    PasswordVerifier passwords,
    BiFunction<TenantRecord, Principal, AccessToken> readTokens)
    implements RouteModule {
  @Override
  public void mount(Router router) {
    ActionRoutes routes =
        new ActionRoutes(
            router, access, new AuditTrail(vertx, client), client.revocations(), () -> {});
    TenantRecords records = new TenantRecords(catalogs, client);
    new UserActions(records, passwords).mount(routes);
    new ApiKeyActions(records).mount(routes);
    new SessionActions(records).mount(routes);
    new RoleActions(catalogs, client).mount(routes);
    routes.serve(ReadTenant.class, this::readToken);
    routes.serve(
        ListUnconfirmedServers.class,
        call -> client.revocations().await(call.request().revision(), call.caller().isStaff()));
  }

  private Future<AccessToken> readToken(ActionRoutes.Call<ReadTenant> call) {
    return client
        .tenant(call.request().tenant())
        .map(found -> found.filter(tenant -> tenant.getShards() > 0 && tenant.getRemoveAtMs() == 0))
        .map(found -> found.orElseThrow(() -> ErrorCode.NOT_FOUND.error("there is no such tenant")))
        .map(tenant -> readTokens.apply(tenant, call.caller()));
  }
}
