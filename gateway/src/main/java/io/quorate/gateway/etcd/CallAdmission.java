package io.quorate.gateway.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.gateway.auth.Caller;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.etcd.auth.Callers;
import io.quorate.gateway.etcd.rpc.CallTransport;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.grpc.GrpcTimeout;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.gateway.quota.DelayingAdmission;
import io.quorate.gateway.quota.DelayingAdmission.Priority;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.XxHash64;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.common.GrpcStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Takes a call from its headers to its handler: it identifies the caller, and passes each request
 * through the tenant's rate limits. One per event loop.
 */
final class CallAdmission {
  /**
   * How long a request waits for the rate limits if its client has set no deadline, and at most.
   */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Less than the shortest idle time of a token. */
  private static final long KEEP_SESSIONS_MS = 3_000;

  private final DataPlane plane;
  private final TenantStore store;

  private final Callers callers;
  private final DelayingAdmission limits;
  private final BufferBudget requests;
  private final BufferBudget events;
  private final Set<EtcdCall> exchanges = new HashSet<>();

  /**
   * Creates the admission of one event loop.
   *
   * @param requests the budget of requests that are arriving or being handled
   * @param events the budget of unread watch events
   */
  CallAdmission(
      DataPlane plane,
      TenantStore store,
      Callers callers,
      DelayingAdmission limits,
      BufferBudget requests,
      BufferBudget events) {
    this.plane = plane;
    this.store = store;

    this.callers = callers;
    this.limits = limits;
    this.requests = requests;
    this.events = events;
    keepSessions();
  }

  /**
   * An open stream counts as a use of its token, even if a long lease is renewed only every few
   * hours.
   */
  private void keepSessions() {
    plane.dispatcher().timer().schedule(KEEP_SESSIONS_MS, this::keepSessions);
    List.copyOf(exchanges).forEach(EtcdCall::refreshCaller);
  }

  <Q extends Message> void serve(CallTransport transport, Endpoint<Q> endpoint) {
    if (endpoint.shape() == Endpoint.Shape.EXCHANGE) {
      transport.responses().mapErrors(error -> EtcdError.resumable(error, transport.needsLeader()));
    }
    HttpServerRequest request = transport.request();
    Future<Caller> caller = callers.identify(request);
    if (caller.isComplete()) {
      start(transport, endpoint, caller);
    } else {
      request.pause();
      caller.onComplete(known -> {
        start(transport, endpoint, known);
        request.resume();
      });
    }
  }

  private <Q extends Message> void start(
      CallTransport transport, Endpoint<Q> endpoint, AsyncResult<Caller> caller) {
    if (caller.failed()) {
      reject(transport, endpoint, caller.cause());
    } else if (!transport.responses().isOver()) {
      try {
        EtcdCall call = call(transport, caller.result(), endpoint.shape() != Endpoint.Shape.UNARY);
        receive(endpoint, call, Callers.usesSharedCa(caller.result()));
      } catch (RuntimeException e) {
        reject(transport, endpoint, e);
      }
    }
  }

  private static void reject(CallTransport transport, Endpoint<?> endpoint, Throwable failure) {
    if (endpoint.kind() == RouteClass.WATCH
        && (EtcdError.INVALID_TOKEN.matches(failure) || EtcdError.USER_EMPTY.matches(failure))) {
      WatchStream.rejectAll(transport, failure);
    } else if (endpoint.shape() == Endpoint.Shape.EXCHANGE
        && failure instanceof QuorateException full
        && full.code() == ErrorCode.TOO_MANY_REQUESTS) {
      // Clients open the stream again after this status, whatever its text.
      transport
          .responses()
          .fail(
              EtcdException.own(
                  GrpcStatus.UNAVAILABLE, EtcdError.of(full).text() + ": " + full.detail()));
    } else {
      transport.responses().fail(failure);
    }
  }

  private EtcdCall call(CallTransport transport, Caller caller, boolean isLong) {
    Principal principal = caller.current();
    int tenantId = principal.tenantId();
    store.requireServed(principal, callers.tenant(tenantId));
    limits.open(tenantId, transport.request(), isLong);
    // Clients reject a server of another cluster, so the id depends on nothing that a restore
    // changes.
    long clusterId = XxHash64.hash(principal.tenant().getBytes(UTF_8)) >>> 2;
    return new EtcdCall(transport, callers.whileServed(caller), tenantId, clusterId, plane);
  }

  private <Q extends Message> void receive(
      Endpoint<Q> endpoint, EtcdCall call, boolean usesSharedCa) {
    CallTransport transport = call.transport();
    int tenantId = call.tenantId();
    meter(endpoint, call, Priority.NORMAL);
    if (endpoint.shape() == Endpoint.Shape.UNARY) {
      long begunNanos = plane.nanoTime();
      call.responses()
          .whenOver(() ->
              limits.completed(
                  tenantId,
                  endpoint.kind(),
                  call.responses().status(),
                  plane.nanoTime() - begunNanos));
    } else {
      transport.allowSilence();
    }
    if (endpoint.shape() == Endpoint.Shape.EXCHANGE) {
      transport.allowStreaming();
      exchanges.add(call);
      call.responses().whenOver(() -> exchanges.remove(call));
    }
    Function<Q, Future<?>> handler = endpoint.handler().apply(call);
    transport.receive(
        requests.of(tenantId),
        plane.loop(),
        endpoint.prototype(),
        message ->
            admit(endpoint, call, message)
                .compose(admitted -> {
                  if (usesSharedCa) {
                    SharedCaOwners.check(call.principal(), endpoint.kind(), message);
                  }
                  return handler.apply(message).mapEmpty();
                }),
        () -> {
          if (handler instanceof Endpoint.Ending ending) {
            ending.requestsEnded();
          } else if (endpoint.shape() != Endpoint.Shape.EXCHANGE) {
            call.responses().fail(noRequest());
          }
        });
  }

  /** Charges the call's responses to the byte limit, and to a buffer until they are read. */
  private void meter(Endpoint<?> endpoint, EtcdCall call, Priority priority) {
    int tenantId = call.tenantId();
    BufferBudget.Share unread =
        (endpoint.kind() == RouteClass.WATCH ? events : plane.answers()).of(tenantId);
    boolean isUnary = endpoint.shape() == Endpoint.Shape.UNARY;
    call.responses()
        .meter((written, bytes) -> {
          limits.transferred(tenantId, priority, 0, bytes);
          if (!isUnary || bytes > DataPlane.SMALL_RESPONSE_BYTES) {
            unread.sending(bytes, written);
          }
        });
  }

  private Future<?> admit(Endpoint<?> endpoint, EtcdCall call, Message request) {
    // A call that has its message is complete, even if its client does not end the request.
    call.transport().allowStreaming();
    // Parsed operations take many times their bytes, so too many of them must not wait in a queue.
    if (request instanceof TxnRequest txn) {
      TxnRules.check(txn);
    }
    int tenantId = call.tenantId();
    plane.loop().saw(tenantId);
    boolean isExchange = endpoint.shape() == Endpoint.Shape.EXCHANGE;
    long waitNanos =
        isExchange
            ? MAX_WAIT_NANOS
            : Math.min(
                MAX_WAIT_NANOS, GrpcTimeout.nanos(call.transport().request(), MAX_WAIT_NANOS));
    Priority priority = Priorities.of(request, isExchange);
    if (priority == Priority.SMALL) {
      meter(endpoint, call, priority);
    }
    Future<?> admitted =
        limits
            .admit(
                tenantId,
                endpoint.kind(),
                priority,
                plane.nanoTime() + waitNanos,
                call.responses()::isOver)
            .onSuccess(
                now -> limits.transferred(tenantId, priority, request.getSerializedSize(), 0))
            .compose(now -> call.refreshCaller().mapEmpty());
    return endpoint.kind() == RouteClass.AUTH || endpoint.kind() == RouteClass.OTHER
        ? admitted
        : admitted.compose(now -> store.track(tenantId).mapEmpty());
  }

  static EtcdException noRequest() {
    return new EtcdException(GrpcStatus.INTERNAL, "grpc: the call has no request message");
  }
}
