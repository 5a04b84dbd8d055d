package io.quorate.gateway.etcd;

import io.quorate.gateway.auth.Caller;
import io.quorate.gateway.etcd.auth.Callers;
import io.quorate.gateway.etcd.rpc.CallTransport;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.etcd.rpc.Responses;
import io.quorate.gateway.http.Exchange;
import io.quorate.internal.v1.health.HealthCheckRequest;
import io.quorate.internal.v1.health.HealthCheckResponse;
import io.quorate.internal.v1.health.HealthCheckResponse.ServingStatus;
import io.quorate.model.access.Principal;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;
import java.util.function.BooleanSupplier;

/**
 * What load balancers and clients request without signing in: the version, and health in its three
 * forms.
 */
record EtcdProbes(Callers callers, TenantStore store, BooleanSupplier isReady) {
  static final String GRPC_CHECK = "/grpc.health.v1.Health/Check";

  /** Responds to an HTTP request if it is a probe, and returns whether it was. */
  boolean serve(Exchange exchange, String path) {
    if (!exchange.request().method().equals(HttpMethod.GET)) {
      return false;
    }
    switch (path) {
      case "/version" ->
          exchange.json(
              new JsonObject()
                  .put("etcdserver", ClusterService.VERSION)
                  .put("etcdcluster", ClusterService.CLUSTER_VERSION));
      case "/livez" -> text(exchange, "");
      case "/readyz" -> problem(exchange.request()).onSuccess(problem -> text(exchange, problem));
      case "/health" -> problem(exchange.request()).onSuccess(problem -> json(exchange, problem));
      default -> {
        return false;
      }
    }
    return true;
  }

  private static void text(Exchange exchange, String problem) {
    if (exchange.open()) {
      exchange
          .response()
          .setStatusCode(problem.isEmpty() ? 200 : 503)
          .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8")
          .end((problem.isEmpty() ? "ok" : problem) + "\n");
    }
  }

  private static void json(Exchange exchange, String problem) {
    if (exchange.open()) {
      exchange.response().setStatusCode(problem.isEmpty() ? 200 : 503);
      exchange.json(
          new JsonObject()
              .put("health", Boolean.toString(problem.isEmpty()))
              .put("reason", problem));
    }
  }

  /** Serves {@link #GRPC_CHECK}. As in etcd, only the server as a whole has a status. */
  void check(CallTransport transport) {
    Responses responses = transport.responses();
    transport.receiveSmall(
        HealthCheckRequest.getDefaultInstance(),
        request -> {
          if (!request.getService().isEmpty()) {
            throw new EtcdException(GrpcStatus.NOT_FOUND, "unknown service");
          }
          return problem(transport.request())
              .map(problem -> problem.isEmpty() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING)
              .onSuccess(status ->
                  responses.end(HealthCheckResponse.newBuilder().setStatus(status).build()));
        },
        () -> responses.fail(CallAdmission.noRequest()));
  }

  /**
   * Reads from the caller's group, and returns the error or else an empty text. Without a caller,
   * only the gateway's readiness is known.
   */
  private Future<String> problem(HttpServerRequest request) {
    if (!isReady.getAsBoolean()) {
      return Future.succeededFuture("quorate: the gateway is not ready");
    }
    return callers
        .identify(request)
        .map(Caller::current)
        .transform(
            caller -> caller.failed() ? withoutCaller(caller.cause()) : read(caller.result()))
        .map("")
        .otherwise(failure -> EtcdError.of(failure).text());
  }

  /** Credentials that could not be checked may be valid, and their client is then not served. */
  private static Future<Long> withoutCaller(Throwable failure) {
    return EtcdError.NO_LEADER.matches(failure)
        ? Future.failedFuture(failure)
        : Future.succeededFuture();
  }

  private Future<Long> read(Principal caller) {
    store.requireServed(caller, callers.tenant(caller.tenantId()));
    return store.recentRevision(caller.tenantId(), null);
  }
}
