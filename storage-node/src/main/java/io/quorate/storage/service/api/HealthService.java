package io.quorate.storage.service.api;

import io.quorate.internal.v1.health.HealthCheckRequest;
import io.quorate.internal.v1.health.HealthCheckResponse;
import io.quorate.internal.v1.health.HealthCheckResponse.ServingStatus;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.health.Readiness;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.ServedCall;
import io.quorate.storage.cluster.rpc.Service;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code grpc.health.v1}: the node's readiness, for probes that speak gRPC. */
public record HealthService(Supplier<Readiness> readiness) implements Service {
  private static final long WATCH_INTERVAL_MS = 1_000;
  private static final Set<String> SERVICES = Set.of("", "quorate.v1.Kv");

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveInline(server, Methods.HEALTH_CHECK, this::check);
    server.callHandler(Methods.HEALTH_WATCH.server(), call -> new StatusWatch(call).openStream());
  }

  private HealthCheckResponse check(HealthCheckRequest request) {
    if (!SERVICES.contains(request.getService())) {
      throw GrpcFailure.of(ErrorCode.NOT_FOUND, "no service " + request.getService());
    }
    return response(status(request.getService()));
  }

  /** Sends the status at once, and again whenever it has changed. */
  private final class StatusWatch extends ServedCall<HealthCheckRequest, HealthCheckResponse> {
    private @Nullable ServingStatus sent;

    StatusWatch(GrpcServerRequest<HealthCheckRequest, HealthCheckResponse> grpc) {
      super(grpc);
    }

    @Override
    protected void start(HealthCheckRequest request) {
      send(request.getService());
      timer = context.owner().setPeriodic(WATCH_INTERVAL_MS, id -> send(request.getService()));
    }

    private void send(String service) {
      ServingStatus now = status(service);
      if (sent == null || (now != sent && !grpc.response().writeQueueFull())) {
        sent = now;
        grpc.response().write(response(now));
      }
    }
  }

  private ServingStatus status(String service) {
    if (!SERVICES.contains(service)) {
      return ServingStatus.SERVICE_UNKNOWN;
    }
    return readiness.get().isReady() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  }

  private static HealthCheckResponse response(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }
}
