package io.quorate.client;

import com.google.protobuf.Int32Value;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.grpc.ReplicaProbe;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.BatchResponse;
import io.quorate.v1.BatchResult;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KeyValue;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.TxnResponse;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A storage node that answers every call in one way, and notes what it was asked. */
final class FakeNode implements AutoCloseable {
  /** How it behaves; null in the place of a code stands for answering. */
  record Mood(ErrorCode code, String leader, long revision, boolean cuts) {
    static final Mood SERVING = new Mood(null, "", -1, false);
    static final Mood CUTTING = new Mood(null, "", -1, true);

    static Mood refusing(ErrorCode code) {
      return new Mood(code, "", -1, false);
    }

    static Mood pointing(String leader) {
      return new Mood(ErrorCode.NOT_LEADER, leader, -1, false);
    }
  }

  private final Vertx vertx = Vertx.vertx();
  private final HttpServer server;
  final List<Object> asked = new CopyOnWriteArrayList<>();
  final List<String> authorizations = new CopyOnWriteArrayList<>();
  volatile Mood mood = Mood.SERVING;
  volatile boolean isSilent;
  volatile boolean isBehind;

  FakeNode() {
    GrpcServer grpc = GrpcServer.server(vertx);
    serve(
        grpc,
        PublicMethods.KV_GET,
        get ->
            GetResponse.newBuilder()
                .setKv(KeyValue.newBuilder().setKey(get.getKey()).setModRevision(7))
                .build());
    serve(grpc, PublicMethods.KV_PUT, put -> PutResponse.newBuilder().setModRevision(8).build());
    serve(grpc, PublicMethods.KV_BATCH, FakeNode::batch);
    serve(grpc, PublicMethods.KV_TXN, txn -> TxnResponse.newBuilder().setTransactionId(12).build());
    grpc.callHandler(
        ReplicaProbe.METHOD.server(),
        call -> call.handler(probe -> call.response().end(Int32Value.of(isBehind ? 2 : 1))));
    server =
        vertx
            .createHttpServer()
            .requestHandler(grpc)
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .orTimeout(60, TimeUnit.SECONDS)
            .join();
  }

  private static BatchResponse batch(BatchRequest request) {
    BatchResponse.Builder response = BatchResponse.newBuilder();
    request
        .getOperationsList()
        .forEach(operation ->
            response.addResults(
                BatchResult.newBuilder()
                    .setPut(
                        PutResponse.newBuilder()
                            .setVersion(operation.getPut().getValue().size()))));
    return response.build();
  }

  private <Q, R> void serve(GrpcServer grpc, Method<Q, R> method, Function<Q, R> answer) {
    grpc.callHandler(method.server(), request -> request.handler(q -> take(request, q, answer)));
  }

  private <Q, R> void take(GrpcServerRequest<Q, R> request, Q message, Function<Q, R> answer) {
    asked.add(message);
    if (isSilent) {
      return;
    }
    authorizations.add(request.headers().get("authorization"));
    Mood now = mood;
    GrpcServerResponse<Q, R> response = request.response();
    if (now.cuts()) {
      var _ = request.connection().close();
    } else if (now.code() == null) {
      response.end(answer.apply(message));
    } else {
      response.status(GrpcStatus.valueOf(now.code().grpcStatus())).statusMessage("as told");
      response.trailers().set("quorate-code", now.code().code());
      response.trailers().set("quorate-leader", now.leader());
      response.trailers().set("quorate-current-revision", Long.toString(now.revision()));
      response.end();
    }
  }

  String address() {
    return "127.0.0.1:" + server.actualPort();
  }

  List<String> requestIds() {
    return asked.stream()
        .filter(PutRequest.class::isInstance)
        .map(put -> ((PutRequest) put).getRequestId())
        .toList();
  }

  @Override
  public void close() {
    vertx.close().toCompletionStage().toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }
}
