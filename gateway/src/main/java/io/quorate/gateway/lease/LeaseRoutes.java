package io.quorate.gateway.lease;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RawQuery;
import io.quorate.gateway.json.JsonWriter;
import io.quorate.gateway.kv.Lifetimes;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.lease.LeaseGrant;
import io.quorate.model.lease.MergedLease;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.op.LeaseState;
import io.quorate.proto.op.Limits;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;

/** {@code /v1/leases} and {@code /v1/leases/{id}}. */
public record LeaseRoutes(LeaseOperations leases, DataPlane plane) {
  public static final String ROOT = "/v1/leases";

  private static final int MAX_BODY_BYTES = 16 << 10;
  private static final int USUAL_PAGE = 100;
  private static final byte[] NO_BOUND = {};

  public void grant(Exchange exchange) {
    plane.post(
        exchange,
        Permission.DATA_WRITE,
        "a lease",
        MAX_BODY_BYTES,
        (caller, requestKey, body) -> {
          LeaseGrant request = GrantRequest.read(body);
          leases
              .grant(requestKey, request, plane.deadline())
              .onComplete(id -> granted(exchange, 201, id, request.ttlMs()), exchange::fail);
        });
  }

  public void keepAlive(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    exchange.query(Set.of());
    long leaseId = leaseId(exchange);
    leases
        .requireRights(caller, leaseId, plane.deadline())
        .compose(may -> leases.keepAlive(caller.tenantId(), leaseId, plane.deadline()))
        .onComplete(ttlMs -> granted(exchange, 200, leaseId, ttlMs), exchange::fail);
  }

  public void revoke(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    exchange.query(Set.of());
    RequestKey requestKey = RequestKey.of(caller, exchange);
    long leaseId = leaseId(exchange);
    leases
        .requireRights(caller, leaseId, plane.deadline())
        .compose(may -> leases.revoke(requestKey, leaseId, plane.deadline()))
        .onComplete(keys -> exchange.noContent(), exchange::fail);
  }

  public void show(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_READ);
    boolean withKeys = exchange.query(Set.of("keys")).flag("keys");
    leases
        .info(caller, leaseId(exchange), withKeys, plane.deadline())
        .onComplete(info -> shown(exchange, info, withKeys), exchange::fail);
  }

  public void list(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_READ);
    RawQuery query = exchange.query(Set.of("limit", "page_token"));
    int limit = (int) query.number("limit", 1, Limits.MAX_LEASE_PAGE, USUAL_PAGE);
    Authorizer.requireRead(caller, NO_BOUND, NO_BOUND);
    // The token is the previous page's last lease id: ids never change, so it suffices.
    long after = query.number("page_token", 1, Long.MAX_VALUE, 0);
    leases
        .list(caller.tenantId(), after, limit, plane.deadline())
        .onComplete(page -> listed(exchange, page), exchange::fail);
  }

  private static void granted(Exchange exchange, int status, long leaseId, long ttlMs) {
    exchange.response().setStatusCode(status);
    exchange.json(new JsonObject().put("id", Long.toString(leaseId)).put("ttl_ms", ttlMs));
  }

  private static void shown(Exchange exchange, MergedLease info, boolean withKeys) {
    JsonObject lease = json(info.state());
    if (withKeys) {
      lease
          .put("keys", new JsonArray(info.keys().stream().map(JsonWriter::value).toList()))
          .put("more_keys", info.moreKeys());
    }
    exchange.json(lease);
  }

  private static void listed(Exchange exchange, LeaseOperations.Page page) {
    List<LeaseState> leases = page.leases();
    JsonObject list =
        new JsonObject()
            .put("items", new JsonArray(leases.stream().map(LeaseRoutes::json).toList()));
    if (page.more() && !leases.isEmpty()) {
      list.put("next_page_token", Long.toString(leases.get(leases.size() - 1).leaseId()));
    }
    exchange.json(list);
  }

  private static JsonObject json(LeaseState lease) {
    return new JsonObject()
        .put("id", Long.toString(lease.leaseId()))
        .put("ttl_ms", lease.ttlMs())
        .put("remaining_ms", lease.remainingMs());
  }

  private static long leaseId(Exchange exchange) {
    return Lifetimes.leaseId(exchange.request().path().substring(ROOT.length() + 1));
  }
}
