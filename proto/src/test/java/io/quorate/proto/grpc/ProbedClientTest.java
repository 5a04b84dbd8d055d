package io.quorate.proto.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.http.RequestOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ProbedClientTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void aHandshakeThatNeverEndsIsGivenUp() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    int port =
        vertx
            .createNetServer()
            .connectHandler(
                socket ->
                    socket
                        .handler(ignored -> {})
                        .exceptionHandler(reset -> {})
                        .closeHandler(closed::complete))
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
    ProbedClient client = new ProbedClient(vertx, NodeConnections.options(5_000), 100, 200);

    vertx.setPeriodic(
        100, timer -> client.request(new RequestOptions().setHost("127.0.0.1").setPort(port)));

    assertThat(closed).succeedsWithin(Duration.ofSeconds(20));
  }
}
