package io.quorate.gateway.direct;

import io.quorate.gateway.auth.Access;
import io.quorate.gateway.http.JsonResponse;
import io.quorate.gateway.http.RequestReader;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;

/**
 * {@code GET /v1/routing}: the caller's part of the routing table, for direct access to storage
 * nodes. If direct access is disabled, the response says so without an error and the client keeps
 * using gateways. The same holds for callers whose roles grant only some keys, since only gateways
 * check their leases. One per event loop.
 *
 * @param isTls whether storage nodes require TLS
 */
public record RoutingRoute(Access access, CatalogSource catalogs, boolean isAllowed, boolean isTls)
    implements RouteModule {
  @Override
  public void mount(Router router) {
    router.get("/v1/routing").handler(this::handle);
  }

  private void handle(RoutingContext context) {
    Principal caller = access.require(context.request(), Permission.DATA_USE);
    RequestReader.requireNoInput(context);
    JsonObject answer =
        isAllowed && caller.data().isSameForAllKeys()
            ? TenantRouting.of(catalogs.tenants(), caller.tenantId()).put("tls", isTls)
            : new JsonObject().put("direct", false);
    Buffer body = answer.toBuffer();
    JsonResponse.send(context, "private, no-cache", JsonResponse.etag(body), body);
  }
}
