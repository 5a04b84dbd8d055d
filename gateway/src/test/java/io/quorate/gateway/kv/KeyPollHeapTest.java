package io.quorate.gateway.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.batch.BatchLimits;
import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.Eventually;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.quota.RateLimits;
import io.quorate.gateway.server.GatewayConfig;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The long polls that a gateway accepts of a tenant fit into its heap. A small heap limits them
 * before the limit of 10,000 does.
 */
@SlowTest
@Tag(Suite.CLIENTS)
final class KeyPollHeapTest {

  private static final int POLLS_PER_CONNECTION = 250;

  @AutoClose private final Vertx vertx = Vertx.vertx();

  /** A gateway and its fake nodes in a process, which ends with its standard input. */
  static final class Server {
    private Server() {}

    public static void main(String[] arguments) throws IOException {
      try (EdgeFixture edge =
          EdgeFixture.start(
              new GatewayConfig.Limits(
                  30_000,
                  5_000,
                  2_000,
                  75_000,
                  1_000,
                  64 << 20,
                  1,
                  1,
                  BatchLimits.DEFAULTS,
                  RateLimits.NONE))) {
        System.out.println("reply " + edge.port());
        while (System.in.read() >= 0) {
          System.out.println(
              "reply "
                  + (int)
                      edge.meters()
                          .get("quorate.gateway.watches")
                          .tag("state", "live")
                          .gauge()
                          .value());
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1, 352m, 10000, too many long polls",
    "20000, 352m, 10000, too many long polls",
    "20000, 128m, 3994, too many streams"
  })
  void pollsFitAndFurtherOnesAreRejected(int keys, String heap, int accepted, String reason)
      throws Exception {
    Process server =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heap,
                "-Xmn32m",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                Server.class.getName())
            .redirectErrorStream(true)
            .start();
    try (BufferedReader replies = server.inputReader(UTF_8)) {
      int port = reply(replies);
      List<HttpClient> connections = new ArrayList<>();
      List<Future<String>> polls = new ArrayList<>();
      while (polls.size() < accepted + 4 * POLLS_PER_CONNECTION) {
        HttpClient connection = connect(port);
        connections.add(connection);
        for (int i = 0; i < POLLS_PER_CONNECTION; i++) {
          polls.add(get(connection, "/v1/kv/flag-" + polls.size() % keys + "?wait=60s"));
        }
        assertThat(get(connection, "/v1/kv/other").await()).startsWith("404");
      }
      Eventually.until(() ->
          liveWatches(server, replies) + polls.stream().filter(Future::isComplete).count()
              == polls.size());
      assertThat(polls.stream().filter(Future::isComplete).map(Future::result))
          .allSatisfy(refusal ->
              assertThat(refusal).startsWith("429").contains("too_many_requests", reason))
          .hasSize(polls.size() - accepted);

      RawHttp.once(port, "PUT", "/v1/kv/flag-0", EdgeFixture.OWNER, "on".getBytes(UTF_8));
      assertThat(polls.get(0).await()).isEqualTo("200 on");
      Eventually.until(() ->
          polls.stream().filter(poll -> "200 on".equals(poll.result())).count()
              == (keys == 1 ? accepted : 1));
      connections.forEach(connection -> connection.close().await());
      Eventually.until(() -> liveWatches(server, replies) == 0);
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  private HttpClient connect(int port) {
    return vertx.createHttpClient(
        new HttpClientOptions()
            .setDefaultHost("127.0.0.1")
            .setDefaultPort(port)
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false));
  }

  /**
   * Completes with the status and the body. The header makes a request as large as a real token
   * does.
   */
  private static Future<String> get(HttpClient connection, String target) {
    return connection
        .request(HttpMethod.GET, target)
        .compose(request ->
            request
                .putHeader("Authorization", EdgeFixture.READER)
                .putHeader("Padding", "x".repeat(800))
                .send()
                .compose(
                    response -> response.body().map(body -> response.statusCode() + " " + body)));
  }

  private static int liveWatches(Process server, BufferedReader replies) {
    try {
      server.getOutputStream().write('?');
      server.getOutputStream().flush();
      return reply(replies);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int reply(BufferedReader replies) throws IOException {
    StringBuilder log = new StringBuilder();
    for (String line = replies.readLine(); line != null; line = replies.readLine()) {
      if (line.startsWith("reply ")) {
        return Integer.parseInt(line.substring("reply ".length()));
      }
      log.append(line).append('\n');
    }
    throw new IOException("the gateway has ended: " + log);
  }
}
