package io.quorate.proto.vertx;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.grpc.NodeConnections;
import io.quorate.proto.grpc.ProbedClient;
import io.quorate.proto.grpc.PublicMethods;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class VertxGrpcTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void aCallThatIsCancelledBeforeItsFirstMessageFreesItsStream() {
    Http2Settings oneStream = new Http2Settings().setMaxConcurrentStreams(1);
    int port =
        vertx
            .createHttpServer(new HttpServerOptions().setInitialSettings(oneStream))
            .requestHandler(_ -> {})
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
    SocketAddress server = SocketAddress.inetSocketAddress(port, "127.0.0.1");
    GrpcClient client =
        VertxGrpc.client(
            vertx, 1_024, new ProbedClient(vertx, NodeConnections.options(5_000), 60_000));

    for (int call = 0; call < 3; call++) {
      var opening = client.request(server, PublicMethods.KV_GET.client());
      assertThat(opening.toCompletionStage()).succeedsWithin(Duration.ofSeconds(20));
      opening.result().cancel();
    }
  }
}
