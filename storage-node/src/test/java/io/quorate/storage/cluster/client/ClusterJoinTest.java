package io.quorate.storage.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.NodeRecord;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.Await;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.data.raft.transport.RaftTransportOptions;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.server.GrpcServer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A new node, and a leader that rejects its token or its cluster secret. */
final class ClusterJoinTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close();
  }

  /** Each request leaves a line in the audit log. */
  @ParameterizedTest
  @EnumSource(names = {"JOIN_TOKEN_INVALID", "UNAUTHENTICATED"})
  void aRejectedRequestIsNotRepeatedAtOnce(ErrorCode code) throws Exception {
    AtomicInteger requests = new AtomicInteger();
    GrpcServer leader = GrpcServer.server(vertx);
    InboundCall.serve(
        leader,
        Methods.CATALOG_CHANGE,
        ErrorCode.OUTCOME_UNKNOWN,
        (call, change) -> {
          requests.incrementAndGet();
          call.fail(GrpcFailure.of(code, "rejected"));
        });
    HttpServer server =
        vertx
            .createHttpServer()
            .requestHandler(leader)
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .get(10, TimeUnit.SECONDS);
    SocketAddress address = SocketAddress.inetSocketAddress(server.actualPort(), "127.0.0.1");
    ClusterJoin join =
        new ClusterJoin(
            new PeerClient(vertx, RaftTransportOptions.httpClientOptions(), "secret"),
            NodeRecord.getDefaultInstance(),
            "token",
            () -> false,
            () -> List.of(address));
    join.tick();
    Await.until(() -> requests.get() > 0);

    for (int i = 0; i < 20; i++) {
      join.tick();
      TimeUnit.MILLISECONDS.sleep(50);
    }
    assertThat(requests).hasValue(1);
  }
}
