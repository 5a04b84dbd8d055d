package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** With the transport that the gateway uses. */
class SendBufferLimitTest {
  private final Vertx vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(true));

  @AfterEach
  void close() {
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  /** Vert.x tells of such a connection when it is closed already. */
  @Test
  void whoHangsUpWithinHisFirstHeadIsCountedInAndOut() throws Exception {
    assertThat(vertx.isNativeTransportEnabled()).isTrue();
    CompletableFuture<Void> left = new CompletableFuture<>();
    vertx.exceptionHandler(left::completeExceptionally);
    HttpServer server =
        vertx
            .createHttpServer()
            .connectionHandler(connection -> {
              SendBufferLimit.bound(connection);
              connection.closeHandler(left::complete);
            })
            .requestHandler(request -> request.response().end())
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .join();
    sendHalfAHead(server.actualPort());
    assertThat(left).succeedsWithin(10, TimeUnit.SECONDS);
  }

  private static void sendHalfAHead(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket
          .getOutputStream()
          .write("GET / HTTP/1.1\r\nHost: a\r\nX-Slow: ".getBytes(StandardCharsets.US_ASCII));
    }
  }
}
