package io.quorate.gateway.auth;

import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.http.RawQuery;
import io.quorate.internal.v1.ApiKeyRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * {@code GET /v1/auth/api-key}: the name of an author's API key, or the name and expiry of the
 * caller's.
 */
record ApiKeyLabelRoute(Access access, CatalogClient catalog) {
  private static final Pattern ID = Pattern.compile("[0-9A-Za-z]{1,64}");

  void handle(RoutingContext context) {
    Principal caller = access.caller(context.request());
    String own = caller.hasApiKey() ? caller.sessionId() : "";
    String id =
        Objects.requireNonNullElse(
            RawQuery.parse(context.request().uri(), Set.of("id")).text("id"), own);
    Future<Optional<ApiKeyRecord>> found =
        ID.matcher(id).matches()
            ? catalog.poll(CatalogKeys.apiKey(caller.tenantId(), id), ApiKeyRecord.parser())
            : Future.succeededFuture(Optional.empty());
    AuthRoutes.send(
        context,
        found.map(key -> key.map(known -> json(known, id.equals(own))).orElseGet(JsonObject::new)));
  }

  private static JsonObject json(ApiKeyRecord key, boolean isOwn) {
    JsonObject json = JsonObject.of("name", key.getName());
    return isOwn && key.getExpiresAtMs() != 0
        ? json.put("expires_at", Timestamps.of(key.getExpiresAtMs()))
        : json;
  }
}
