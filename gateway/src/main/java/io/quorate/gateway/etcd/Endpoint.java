package io.quorate.gateway.etcd;

import com.google.protobuf.Message;
import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.metrics.RouteClass;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * One method of etcd's API, on both transports.
 *
 * @param grpcPath such as {@code /etcdserverpb.KV/Range}
 * @param jsonPaths its routes below {@code /v3/}
 * @param kind what it is metered as
 * @param handler handles a request that the tenant's rate limits have admitted
 */
record Endpoint<Q extends Message>(
    String grpcPath,
    List<String> jsonPaths,
    RouteClass kind,
    Q prototype,
    Shape shape,
    Function<EtcdCall, Function<Q, Future<?>>> handler) {

  /** How many messages go each way. */
  enum Shape {
    UNARY,
    /** One request and one response, which may come after any time. */
    WAITING,
    /** One request and many responses. */
    RESPONSES,
    /** Many requests and responses. */
    EXCHANGE;

    boolean hasOneResponse() {
      return this == UNARY || this == WAITING;
    }
  }

  /** A handler of an {@link Shape#EXCHANGE} whose responses end with its requests. */
  interface Ending {
    void requestsEnded();
  }

  /** The methods of one gRPC service. */
  record Service(String name, RouteClass kind, List<Endpoint<?>> endpoints) {
    Service as(RouteClass other) {
      return new Service(name, other, endpoints);
    }

    /**
     * Adds a method.
     *
     * @param names its name, and then its routes below {@code /v3/}, separated by spaces
     */
    <Q extends Message> void add(
        String names,
        Q prototype,
        Shape shape,
        Function<EtcdCall, Function<Q, Future<?>>> handler) {
      List<String> parts = List.of(names.split(" "));
      endpoints.add(
          new Endpoint<>(
              "/" + name + "/" + parts.get(0),
              parts.subList(1, parts.size()),
              kind,
              prototype,
              shape,
              handler));
    }

    <Q extends Message> void unary(
        String names, Q prototype, BiFunction<EtcdCall, Q, Future<? extends Message>> method) {
      single(names, prototype, Shape.UNARY, method);
    }

    /** Adds a method with one request and one response. */
    <Q extends Message> void single(
        String names,
        Q prototype,
        Shape shape,
        BiFunction<EtcdCall, Q, Future<? extends Message>> method) {
      add(
          names,
          prototype,
          shape,
          call ->
              request ->
                  method
                      .apply(call, request)
                      .onSuccess(response -> call.responses().end(response)));
    }

    /** Adds a method that is rejected with a reason. */
    void unimplemented(String names, String reason) {
      unary(
          names,
          EmptyRequest.getDefaultInstance(),
          (call, request) ->
              Future.failedFuture(EtcdException.own(GrpcStatus.UNIMPLEMENTED, reason)));
    }
  }
}
