package io.quorate.storage.service.api;

import io.quorate.internal.v1.health.HealthCheckRequest;
import io.quorate.internal.v1.health.HealthCheckResponse;
import io.quorate.internal.v1.health.HealthCheckResponse.ServingStatus;
import io.quorate.proto.grpc.ReplicaProbe;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.grpc.PublicServices;
import io.quorate.storage.cluster.health.Readiness;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.ServedCall;
import io.quorate.storage.cluster.rpc.Service;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code grpc.health.v1}: the node's readiness, for probes that speak gRPC.
 *
 * @param isCurrent whether this node has a caught-up replica of a group, for a {@link ReplicaProbe}
 */
public record HealthService(Supplier<Readiness> readiness, Predicate<String> isCurrent)
    implements Service {
  private static final long WATCH_INTERVAL_MS = 1_000;

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveInline(server, Methods.HEALTH_CHECK, this::check);
    server.callHandler(Methods.HEALTH_WATCH.server(), call -> new StatusWatch(call).openStream());
  }

  private HealthCheckResponse check(HealthCheckRequest request) {
    if (request.getService().startsWith(ReplicaProbe.SERVICE_PREFIX)) {
      String groupId = request.getService().substring(ReplicaProbe.SERVICE_PREFIX.length());
      return HealthCheckResponse.newBuilder()
          .setStatus(isCurrent.test(groupId) ? ServingStatus.SERVING : ServingStatus.NOT_SERVING)
          .build();
    }
    return PublicServices.NODE.check(request, readiness.get().isReady());
  }

  /** Sends the status at once, and again whenever it has changed. */
  private final class StatusWatch extends ServedCall<HealthCheckRequest, HealthCheckResponse> {
    private @Nullable HealthCheckResponse sent;

    StatusWatch(GrpcServerRequest<HealthCheckRequest, HealthCheckResponse> grpc) {
      super(grpc);
    }

    @Override
    protected void start(HealthCheckRequest request) {
      send(request);
      timer = context.owner().setPeriodic(WATCH_INTERVAL_MS, id -> send(request));
    }

    private void send(HealthCheckRequest request) {
      HealthCheckResponse now = PublicServices.NODE.status(request, readiness.get().isReady());
      if (sent == null || (!now.equals(sent) && !grpc.response().writeQueueFull())) {
        sent = now;
        grpc.response().write(now);
      }
    }
  }
}
