package io.quorate.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The non-blocking lease API of the signed-in tenant. See {@link AsyncClient} for the guarantees of
 * the futures, and the methods of the same name in {@link Leases} for the operations.
 */
public final class AsyncLeases {
  private static final String ROOT = "/v1/leases";
  private static final int PAGE = 1_000;

  private final Transport transport;

  AsyncLeases(Transport transport) {
    this.transport = transport;
  }

  /** Grants a lease for keys of any shard, and renews it until it is closed or lost. */
  public CompletableFuture<Lease> hold(Duration ttl) {
    return hold(ttl, Map.of());
  }

  /** As {@link #hold(Duration)}, but only for keys in the shard of the key {@code scope}. */
  public CompletableFuture<Lease> hold(Duration ttl, byte[] scope) {
    return hold(ttl, Map.of("scope", scope));
  }

  private CompletableFuture<Lease> hold(Duration ttl, Map<String, Object> options) {
    long calledNanos = System.nanoTime();
    return new LeaseGrant(this, ttl).start(grant(ttl, options), calledNanos);
  }

  /** Grants a lease that expires after its TTL unless it is renewed; completes with its id. */
  public CompletableFuture<Long> grant(Duration ttl) {
    return grant(ttl, Map.of());
  }

  /** As {@link #grant(Duration)}, but only for keys in the shard of the key {@code scope}. */
  public CompletableFuture<Long> grant(Duration ttl, byte[] scope) {
    return grant(ttl, Map.of("scope", scope));
  }

  /** Grants a lease with an id that the caller chooses, from 1 to 2^62 - 1. */
  public CompletableFuture<Long> grant(Duration ttl, long leaseId) {
    return grant(ttl, Map.of("id", Long.toString(leaseId)));
  }

  private CompletableFuture<Long> grant(Duration ttl, Map<String, Object> options) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("ttl", ttl.toMillis() + "ms");
    body.putAll(options);
    return transport.send(
        HttpCall.post(ROOT).json(Json.body(body)).once(),
        ResponseDecoder.ofBody(json -> KvResponses.leaseId(Json.object(json).path("id"))));
  }

  /** Renews a lease for its full TTL; completes with the TTL in milliseconds. */
  public CompletableFuture<Long> keepAlive(long leaseId) {
    HttpCall call = new HttpCall("PUT", path(leaseId), HttpCall.Effect.REPEATABLE);
    return transport.send(
        call, ResponseDecoder.ofBody(body -> KvResponses.number(Json.object(body), "ttl_ms")));
  }

  /** Renews a lease, with a timeout for this call. */
  CompletableFuture<Long> keepAlive(long leaseId, Duration timeout) {
    return new AsyncLeases(transport.withTimeout(timeout)).keepAlive(leaseId);
  }

  /** Revokes a lease and deletes its keys. */
  public CompletableFuture<Void> revoke(long leaseId) {
    return transport.send(HttpCall.delete(path(leaseId)).once(), ResponseDecoder.NOTHING);
  }

  public CompletableFuture<LeaseInfo> info(long leaseId) {
    return info(path(leaseId));
  }

  /** Describes a lease, including its attached keys. */
  public CompletableFuture<LeaseInfo> infoWithKeys(long leaseId) {
    return info(path(leaseId) + "?keys=true");
  }

  private CompletableFuture<LeaseInfo> info(String target) {
    return transport.send(
        HttpCall.get(target), ResponseDecoder.ofBody(body -> KvResponses.lease(Json.object(body))));
  }

  /** Lists the tenant's leases in id order, without their keys. */
  public CompletableFuture<List<LeaseInfo>> list() {
    return listAfter(null, new ArrayList<>());
  }

  private CompletableFuture<List<LeaseInfo>> listAfter(
      @Nullable String token, List<LeaseInfo> before) {
    String target = ROOT + "?limit=" + PAGE + (token == null ? "" : "&page_token=" + token);
    return transport
        .send(HttpCall.get(target), ResponseDecoder.ofBody(Json::object))
        .thenCompose(page -> {
          before.addAll(KvResponses.list(page, "items", KvResponses::lease));
          String next = page.path("next_page_token").textValue();
          return next == null ? CompletableFuture.completedFuture(before) : listAfter(next, before);
        });
  }

  private static String path(long leaseId) {
    return ROOT + "/" + leaseId;
  }
}
