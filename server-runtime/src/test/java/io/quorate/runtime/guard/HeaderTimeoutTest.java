package io.quorate.runtime.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A server with a header timeout of 200 ms. */
class HeaderTimeoutTest {
  private static final int TIMEOUT_MS = 200;
  private static final String REQUEST = "PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n";

  private final Vertx vertx = Vertx.vertx();
  private Socket socket;

  /** As after TLS. */
  @BeforeEach
  void connect() throws IOException {
    connect(false);
  }

  private void connect(boolean mayBeHttp2) throws IOException {
    HttpServer server =
        new PortGuard(new PortGuard.Bounds(10, 10, 1 << 20, TIMEOUT_MS, 60_000))
            .listen(
                vertx.createHttpServer(
                    new HttpServerOptions()
                        .setHost("127.0.0.1")
                        .setPort(0)
                        .setHttp2ClearTextEnabled(mayBeHttp2)),
                connection -> {},
                this::respond)
            .toCompletionStage()
            .toCompletableFuture()
            .join();
    socket = new Socket(InetAddress.getLoopbackAddress(), server.actualPort());
    socket.setSoTimeout(20_000);
  }

  private void respond(HttpServerRequest request) {
    if (request.path().equals("/slow")) {
      vertx.setTimer(4 * TIMEOUT_MS, due -> request.response().end());
    } else {
      request.body().onSuccess(body -> request.response().end());
    }
  }

  @AfterEach
  void close() throws IOException {
    socket.close();
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  private void send(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private int next() throws IOException {
    return socket.getInputStream().read();
  }

  private void readAnswer() throws IOException {
    byte[] answer = socket.getInputStream().readNBytes("HTTP/1.1 200 OK".length());
    assertThat(new String(answer, StandardCharsets.US_ASCII)).isEqualTo("HTTP/1.1 200 OK");
    byte[] rest = new byte[1_024];
    assertThat(socket.getInputStream().read(rest)).isPositive();
  }

  @Test
  void theFirstHeadOfAPlaintextConnectionHasTheTimeoutToo() throws IOException {
    socket.close();
    connect(true);
    send("GET / HTTP/1.1\r\nHost: ");
    assertThat(next()).isEqualTo(-1);
  }

  @Test
  void aSilentConnectionIsClosed() throws IOException {
    assertThat(next()).isEqualTo(-1);
  }

  @Test
  void whoDoesNotFinishAHeadIsSentAway() throws IOException {
    send(REQUEST + "ok");
    readAnswer();
    send("GET / HTTP/1.1\r\nHost: ");
    assertThat(next()).isEqualTo(-1);
  }

  @Test
  void soMayTheyWithoutTls() throws Exception {
    socket.close();
    connect(true);
    sendSlowBodyAndPause();
    send("GET / HTTP/1.1\r\nHost: ");
    assertThat(next()).isEqualTo(-1);
  }

  /** The JDK's client, and so Quorate's, begins by an upgrade. */
  @Test
  void upgradedConnectionsHaveNoHeads() throws Exception {
    connect(true);
    URI slow = URI.create("http://127.0.0.1:" + socket.getPort() + "/slow");
    HttpClient client = HttpClient.newHttpClient();
    for (int i = 0; i < 2; i++) {
      HttpResponse<Void> response =
          client.send(HttpRequest.newBuilder(slow).build(), HttpResponse.BodyHandlers.discarding());
      assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
    }
  }

  @Test
  void bodiesAndPausesBetweenRequestsMayTakeLonger() throws Exception {
    sendSlowBodyAndPause();
  }

  private void sendSlowBodyAndPause() throws Exception {
    send(REQUEST);
    TimeUnit.MILLISECONDS.sleep(4 * TIMEOUT_MS);
    send("o");
    TimeUnit.MILLISECONDS.sleep(4 * TIMEOUT_MS);
    send("k");
    readAnswer();
    TimeUnit.MILLISECONDS.sleep(4 * TIMEOUT_MS);
    send(REQUEST + "ok");
    readAnswer();
  }
}
