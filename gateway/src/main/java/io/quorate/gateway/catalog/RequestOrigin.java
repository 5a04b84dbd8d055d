package io.quorate.gateway.catalog;

import io.quorate.gateway.problem.CorrelationId;
import io.quorate.internal.v1.Actor;
import io.quorate.model.access.Principal;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.RoutingContext;

/**
 * Client address and request id of a request, authenticated or not, for the audit log.
 *
 * @param address the client's, without its port; that of its proxy, unless the proxy is trusted
 */
public record RequestOrigin(String address, String requestId) {

  public static RequestOrigin of(RoutingContext context) {
    return of(context.request(), CorrelationId.of(context));
  }

  public static RequestOrigin of(HttpServerRequest request, String requestId) {
    SocketAddress remote = request.remoteAddress();
    String address = remote == null ? null : remote.hostAddress();
    return new RequestOrigin(address == null ? "" : address, requestId);
  }

  /** The audit log's actor for an authenticated caller. */
  public Actor actor(Principal caller) {
    return actor(caller.tenant(), caller.subject());
  }

  /** The audit log's actor for a claimed identity, which may be unverified. */
  public Actor actor(String tenant, String subject) {
    return Actor.newBuilder()
        .setTenant(tenant)
        .setSubject(subject)
        .setAddress(address)
        .setRequestId(requestId)
        .build();
  }
}
