package io.quorate.runtime.grpc;

import io.quorate.internal.v1.health.HealthCheckRequest;
import io.quorate.internal.v1.health.HealthCheckResponse;
import io.quorate.internal.v1.health.HealthCheckResponse.ServingStatus;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.rpc.Methods;
import java.util.List;
import java.util.stream.Stream;

/** The services that a kind of server names in reflection and in health checks. */
public enum PublicServices {
  GATEWAY,
  NODE;

  /** The services' full names. */
  public List<String> names() {
    Stream<Method<?, ?>> everywhere =
        Stream.of(
            Methods.HEALTH_CHECK,
            Methods.REFLECTION,
            Methods.REFLECTION_ALPHA,
            PublicMethods.KV_GET,
            PublicMethods.WATCH,
            PublicMethods.LEASE_GRANT);
    Stream<Method<?, ?>> own =
        this == GATEWAY ? Stream.of(PublicMethods.LOCK, PublicMethods.CAMPAIGN) : Stream.empty();
    return Stream.concat(everywhere, own)
        .map(method -> method.server().serviceName().fullyQualifiedName())
        .toList();
  }

  /** The response to {@code Health/Check}; throws NOT_FOUND for an unknown service. */
  public HealthCheckResponse check(HealthCheckRequest request, boolean isReady) {
    HealthCheckResponse response = status(request, isReady);
    if (response.getStatus() == ServingStatus.SERVICE_UNKNOWN) {
      throw ErrorCode.NOT_FOUND.error(
          "no such service; leave the name empty to check the whole server");
    }
    return response;
  }

  /** A message of {@code Health/Watch}. All services share the readiness of their process. */
  public HealthCheckResponse status(HealthCheckRequest request, boolean isReady) {
    boolean isKnown = request.getService().isEmpty() || names().contains(request.getService());
    ServingStatus status = isReady ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    return HealthCheckResponse.newBuilder()
        .setStatus(isKnown ? status : ServingStatus.SERVICE_UNKNOWN)
        .build();
  }
}
