package io.quorate.storage.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.guard.GuardedConnection;
import io.quorate.runtime.guard.PortGuard;
import io.quorate.storage.data.raft.transport.RaftTransportOptions;
import io.quorate.storage.platform.identity.ClusterKey;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.common.GrpcMessage;
import io.vertx.grpc.server.GrpcServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A caller that has given up, as callers do while a node is paused, is an expected event. */
class InboundCallTest {
  private final List<Throwable> uncaught = new CopyOnWriteArrayList<>();
  private final Vertx vertx = Vertx.vertx().exceptionHandler(uncaught::add);
  private final CompletableFuture<Context> started = new CompletableFuture<>();
  private final CompletableFuture<Void> streamClosed = new CompletableFuture<>();
  private final CompletableFuture<Void> callEnded = new CompletableFuture<>();
  private final CompletableFuture<NodeStatus> result = new CompletableFuture<>();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aCallThatEndsAfterItsCallerHasLeftThrowsNothing(boolean disconnects, boolean succeeds)
      throws Exception {
    SocketAddress address = SocketAddress.inetSocketAddress(serve().actualPort(), "127.0.0.1");
    GrpcClient client = GrpcClient.client(vertx, RaftTransportOptions.httpClientOptions());
    GrpcClientRequest<StatusRequest, NodeStatus> request =
        client.request(address, Methods.NODE_STATUS.client()).await();
    request.headers().set(ClusterKey.HEADER, "key");
    request.end(StatusRequest.getDefaultInstance()).await();
    Context loop = started.get(10, TimeUnit.SECONDS);
    if (disconnects) {
      request.connection().close();
    } else {
      request.cancel();
    }
    streamClosed.get(10, TimeUnit.SECONDS);

    if (succeeds) {
      result.complete(NodeStatus.getDefaultInstance());
    } else {
      result.completeExceptionally(ErrorCode.UNAVAILABLE.error("too late"));
    }

    CompletableFuture<Void> handled = new CompletableFuture<>();
    loop.runOnContext(_ -> handled.complete(null));
    handled.get(10, TimeUnit.SECONDS);
    assertThat(uncaught).isEmpty();
    client.close().await();
  }

  @Test
  void aMalformedMessageEndsItsCall() {
    SocketAddress address = SocketAddress.inetSocketAddress(serve().actualPort(), "127.0.0.1");
    GrpcClient client = GrpcClient.client(vertx, RaftTransportOptions.httpClientOptions());
    GrpcClientRequest<StatusRequest, NodeStatus> request =
        client.request(address, Methods.NODE_STATUS.client()).await();
    request.headers().set(ClusterKey.HEADER, "key");

    request.write(StatusRequest.getDefaultInstance()).await();
    request.endMessage(GrpcMessage.message("identity", Buffer.buffer(new byte[] {-1}))).await();

    assertThat(callEnded).succeedsWithin(Duration.ofSeconds(10));
    assertThat(uncaught).isEmpty();
    client.close().await();
  }

  private HttpServer serve() {
    GrpcServer grpc = GrpcServer.server(vertx);
    InboundCall.serve(
        grpc,
        Methods.NODE_STATUS,
        ErrorCode.DEADLINE_EXCEEDED,
        (call, _) -> {
          call.whenDone(() -> callEnded.complete(null));
          started.complete(Vertx.currentContext());
          var _ =
              result.whenComplete((status, error) -> {
                if (error == null) {
                  call.reply(status);
                } else {
                  call.fail(error);
                }
              });
        });
    RpcAuthenticator gate = new RpcAuthenticator(new ClusterKey("key"), grpc, grpc);
    return new PortGuard(PortGuard.Bounds.OPERATORS)
        .listen(
            vertx.createHttpServer(new HttpServerOptions().setHost("127.0.0.1").setPort(0)),
            connection -> {},
            request -> {
              GuardedConnection.of(request.connection())
                  .whenOver(request, () -> streamClosed.complete(null));
              gate.handle(request);
            })
        .await();
  }
}
