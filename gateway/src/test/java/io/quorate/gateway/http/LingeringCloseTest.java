package io.quorate.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
final class LingeringCloseTest {
  private static final long HOUR_MS = 3_600_000;
  private static final int REQUESTS = 20;

  private final List<WeakReference<HttpServerRequest>> refused = new CopyOnWriteArrayList<>();

  /** A gateway that refused ten thousand a second held each of them for two seconds. */
  @Test
  @Timeout(60)
  void aRefusedRequestIsForgottenWhenItsBodyIsOver(Vertx vertx) throws Exception {
    int port =
        vertx
            .createHttpServer()
            .requestHandler(this::refuse)
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .get()
            .actualPort();
    HttpClient client = HttpClient.newHttpClient();
    for (int i = 0; i < REQUESTS; i++) {
      assertThat(put(client, port)).isEqualTo(429);
    }
    // The connection may keep the last one.
    while (refused.stream().filter(request -> request.get() != null).count() > 1) {
      System.gc();
      Thread.sleep(10);
    }
  }

  private void refuse(HttpServerRequest request) {
    assertThat(request.method()).isEqualTo(HttpMethod.PUT);
    refused.add(new WeakReference<>(request));
    LingeringClose.discard(request, HOUR_MS);
    var _ = request.response().setStatusCode(429).end();
  }

  private static int put(HttpClient client, int port) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/"))
            .PUT(HttpRequest.BodyPublishers.ofByteArray(new byte[100_000]))
            .build();
    return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }
}
