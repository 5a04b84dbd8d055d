package io.quorate.gateway.server;

import io.quorate.gateway.batch.LoopTimer;
import io.quorate.gateway.data.GrpcMethods;
import io.quorate.gateway.data.GrpcReply;
import io.quorate.internal.v1.health.HealthCheckRequest;
import io.quorate.internal.v1.health.HealthCheckResponse;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.grpc.PublicServices;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code grpc.health.v1}: the readiness that {@code /readyz} reports. One per event loop, used
 * there only.
 */
final class GrpcHealth {
  private static final int POLL_INTERVAL_MS = 250;

  private final LoopTimer timer;
  private final BooleanSupplier isReady;
  private final Set<StatusWatch> watches = new HashSet<>();
  private boolean isPolling;
  private boolean isClosed;

  GrpcHealth(LoopTimer timer, BooleanSupplier isReady) {
    this.timer = timer;
    this.isReady = isReady;
  }

  void bind(GrpcMethods methods) {
    HealthCheckRequest prototype = HealthCheckRequest.getDefaultInstance();
    methods.anonymous(
        Methods.HEALTH_CHECK,
        reply ->
            reply.onMessage(
                prototype,
                request -> reply.end(PublicServices.GATEWAY.check(request, isServing()))));
    methods.anonymous(
        Methods.HEALTH_WATCH,
        reply -> reply.onMessage(prototype, request -> new StatusWatch(reply, request).open()));
  }

  /** Sends NOT_SERVING to the watches and ends them, since they would block the shutdown. */
  void close() {
    isClosed = true;
    updateAll();
  }

  private boolean isServing() {
    return !isClosed && isReady.getAsBoolean();
  }

  private void updateAll() {
    List.copyOf(watches).forEach(StatusWatch::update);
  }

  /** All watches share one timer, which runs only while there are any. */
  private void schedulePoll() {
    if (!isPolling && !watches.isEmpty()) {
      isPolling = true;
      timer.schedule(
          POLL_INTERVAL_MS,
          () -> {
            isPolling = false;
            updateAll();
            schedulePoll();
          });
    }
  }

  /** Sends the status at once, and again when it changes, which it does at most twice. */
  private final class StatusWatch {
    private final GrpcReply<HealthCheckResponse> reply;
    private final HealthCheckRequest request;
    private @Nullable HealthCheckResponse sent;

    StatusWatch(GrpcReply<HealthCheckResponse> reply, HealthCheckRequest request) {
      this.reply = reply;
      this.request = request;
    }

    void open() {
      watches.add(this);
      reply.whenOver(() -> watches.remove(this));
      update();
      schedulePoll();
    }

    void update() {
      HealthCheckResponse now = PublicServices.GATEWAY.status(request, isServing());
      if (!now.equals(sent)) {
        sent = now;
        reply.send(now);
      }
      if (isClosed) {
        reply.fail(ErrorCode.UNAVAILABLE.error("this gateway is shutting down; use another"));
      }
    }
  }
}
