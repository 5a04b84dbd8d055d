package io.quorate.proto.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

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
            .connectHandler(socket ->
                socket
                    .handler(_ -> {})
                    .exceptionHandler(reset -> {})
                    .closeHandler(closed::complete))
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
    ProbedClient client = new ProbedClient(vertx, NodeConnections.options(5_000), 100, 200);

    long calls =
        vertx.setPeriodic(
            100, timer -> client.request(new RequestOptions().setHost("127.0.0.1").setPort(port)));

    assertThat(closed).succeedsWithin(Duration.ofSeconds(20));
    vertx.cancelTimer(calls);
  }

  @Test
  @EnabledOnOs(OS.LINUX) // Other systems have only one loopback address.
  void aNewConnectionGoesToTheNamesCurrentAddress(@TempDir Path directory) throws Exception {
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 node.test\n");
    var names =
        new AddressResolverOptions().setHostsPath(hosts.toString()).setHostsRefreshPeriod(1);
    Vertx resolving = Vertx.vertx(new VertxOptions().setAddressResolverOptions(names));
    try {
      HttpServer old = answering("old", "127.0.0.1", 0);
      int port = old.actualPort();
      HttpClient client = new ProbedClient(resolving, NodeConnections.options(5_000), 60_000);
      Supplier<Future<String>> ask =
          () ->
              client
                  .request(HttpMethod.GET, port, "node.test", "/")
                  .compose(request -> request.send().compose(HttpClientResponse::body))
                  .map(Buffer::toString);
      assertThat(ask.get().await()).isEqualTo("old");

      var _ = answering("new", "127.0.0.2", port);
      Files.writeString(hosts, "127.0.0.2 node.test\n");
      old.close().await();

      CompletableFuture<String> answer = new CompletableFuture<>();
      resolving.setPeriodic(50, _ -> ask.get().onSuccess(answer::complete));
      assertThat(answer).succeedsWithin(Duration.ofSeconds(20)).isEqualTo("new");
    } finally {
      resolving.close().await();
    }
  }

  private HttpServer answering(String text, String host, int port) {
    return vertx
        .createHttpServer()
        .requestHandler(request -> request.response().end(text))
        .listen(port, host)
        .await();
  }

  @RepeatedTest(5)
  void vertxClosesWhileAHandshakeHasOutlastedItsCall() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      HttpClient client = new ProbedClient(vertx, NodeConnections.options(5_000), 100, 100);

      assertThat(
              client
                  .request(HttpMethod.GET, silent.getLocalPort(), "127.0.0.1", "/")
                  .toCompletionStage())
          .failsWithin(Duration.ofSeconds(20));

      assertThat(vertx.close().toCompletionStage()).succeedsWithin(Duration.ofSeconds(20));
    }
  }

  @Test
  void aResponseAfterAnErrorOfItsConnectionIsDropped() {
    List<Throwable> unhandled = new CopyOnWriteArrayList<>();
    vertx.exceptionHandler(unhandled::add);
    List<HttpServerRequest> held = new ArrayList<>();
    int port =
        vertx
            .createHttpServer()
            .requestHandler(request -> {
              held.add(request);
              if (held.size() == 2) {
                held.forEach(each -> each.response().end());
              }
            })
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
    HttpClient client = new ProbedClient(vertx, NodeConnections.options(20_000), 20_000);
    CompletableFuture<Void> closed = new CompletableFuture<>();

    vertx.runOnContext(now -> {
      for (int i = 0; i < 2; i++) {
        client
            .request(HttpMethod.GET, port, "127.0.0.1", "/")
            .compose(HttpClientRequest::send)
            .onSuccess(
                first -> failWrite(first.request().connection().closeHandler(closed::complete)));
      }
    });

    assertThat(closed).succeedsWithin(Duration.ofSeconds(20));
    assertThat(unhandled).isEmpty();
    client.close().await();
  }

  private static void failWrite(HttpConnection connection) {
    ChannelHandlerContext context = NettyChannels.handlerContext(connection);
    ((Http2ConnectionHandler) context.handler())
        .onError(context, true, new IOException("broken pipe"));
  }
}
