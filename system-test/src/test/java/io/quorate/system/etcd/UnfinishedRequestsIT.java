package io.quorate.system.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Floods of unfinished requests, against a gateway with the smallest default heap: that of the Helm
 * chart.
 */
@SlowTest
@Tag(Suite.ETCD)
final class UnfinishedRequestsIT {
  private static final int CONNECTIONS = 1_000;
  private static final String GRPC = "application/grpc";
  private static EtcdCluster etcd;

  private final List<AutoCloseable> sockets = new ArrayList<>();

  private interface Sender {
    void send() throws IOException;
  }

  @BeforeAll
  static void start() throws Exception {
    etcd =
        EtcdCluster.start(
            "unfinished",
            new DevCluster.Options(1, 1, Map.of("QUORATE_GATEWAY_OPTS", "-Xmx256m"), false)
                .forBusyMachine());
    etcd.createTenant("acme");
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  @AfterEach
  void closeSockets() throws Exception {
    for (AutoCloseable socket : sockets) {
      socket.close();
    }
  }

  private static URI port(String name) {
    return name.equals("etcd") ? etcd.url() : etcd.cluster().url();
  }

  private List<RawHttp2> connect(URI port, int count) throws IOException {
    List<RawHttp2> connections = new ArrayList<>();
    while (connections.size() < count) {
      connections.add(new RawHttp2(port));
    }
    sockets.addAll(connections);
    return connections;
  }

  @ParameterizedTest
  @CsvSource({
    "etcd, /etcdserverpb.Auth/Authenticate, 2048, 1, 15000",
    "etcd, /etcdserverpb.Auth/Authenticate, 2048, 450, 0",
    "etcd, /no.Such/Method, 2048, 1, 15000",
    "native, /v1/auth/login, 256, 1, 55000",
    "native, /v1/auth/login, 256, 1600, 0",
    "native, /quorate.v1.Kv/Put, 256, 1, 55000"
  })
  void streamsOfStrangersAreEvicted(
      String port, String path, int streams, int headers, int headerBytes) throws Exception {
    Http2Headers head = RawHttp2.post(path, path.startsWith("/v1") ? "application/json" : GRPC);
    IntStream.range(0, headers).forEach(i -> head.add("x", "v".repeat(headerBytes)));
    byte[] block = RawHttp2.block(head);

    int evicted =
        flood(
            streams,
            connect(port(port), CONNECTIONS).stream()
                .<Sender>map(connection -> () -> connection.open(block))
                .toList());

    assertThat(evicted).isGreaterThan(CONNECTIONS / 2);
  }

  @Test
  void pseudoHeadersCountToo() throws Exception {
    byte[] block =
        RawHttp2.block(
            RawHttp2.post("/v1/auth/login", "application/json").scheme("s".repeat(55_000)));

    assertThat(
            flood(
                256,
                connect(port("native"), 24).stream()
                    .<Sender>map(connection -> () -> connection.open(block))
                    .toList()))
        .isPositive();
  }

  @Test
  void theBodyOfAnUpgradeIsBounded() throws Exception {
    try (Socket socket = new Socket(etcd.url().getHost(), etcd.url().getPort())) {
      // The settings allow no response, so the gateway stops handling the request.
      String head =
          """
          POST /v3/watch HTTP/1.1
          Host: a
          Connection: Upgrade, HTTP2-Settings
          Upgrade: h2c
          HTTP2-Settings: AAQAAAAA
          Content-Length: 2000000000

          {"create_request":{}}
          """;
      socket.getOutputStream().write(head.replace("\n", "\r\n").getBytes(UTF_8));
      byte[] spaces = " ".repeat(4 << 10).getBytes(UTF_8);

      assertThat(flood(100_000, List.of(() -> socket.getOutputStream().write(spaces))))
          .isEqualTo(1);
    }
  }

  @ParameterizedTest
  @CsvSource({"etcd", "native"})
  void incompleteHeadsOfHttp1AreEvicted(String port) throws Exception {
    List<Sender> senders = new ArrayList<>();
    byte[] headers = "x:v\r\n".repeat(500).getBytes(UTF_8);
    while (senders.size() < CONNECTIONS) {
      Socket socket = new Socket(port(port).getHost(), port(port).getPort());
      sockets.add(socket);
      socket.getOutputStream().write("GET / HTTP/1.1\r\n".getBytes(UTF_8));
      senders.add(() -> socket.getOutputStream().write(headers));
    }

    var _ = flood(10, senders);

    assertThat(etcd.cluster().gateway().log())
        .content()
        .contains("evicting unauthenticated clients");
  }

  @ParameterizedTest
  @CsvSource({"12, 256, 50000, 0", "60, 7, 0, 60"})
  void aTenantFillsOnlyItsOwnShare(int connections, int streams, int headerBytes, int frames)
      throws Exception {
    byte[] block =
        RawHttp2.block(
            RawHttp2.post("/quorate.v1.Kv/Put", GRPC)
                .add("authorization", etcd.cluster().signIn("etcd").authorization())
                .add("x", "v".repeat(headerBytes)));
    byte[] part = Arrays.copyOf(RawHttp2.grpc(false, new byte[2 << 20]), 16 << 10);

    var _ =
        flood(
            streams,
            connect(port("native"), connections).stream()
                .<Sender>map(connection ->
                    () -> {
                      connection.open(block);
                      for (int i = 0; i < frames; i++) {
                        connection.send(part, false);
                      }
                    })
                .toList());
  }

  /**
   * Lets all connections send in turns, while other tenants sign in and write. Returns how many
   * were closed.
   */
  private static int flood(int rounds, List<Sender> senders) throws Exception {
    try (EtcdClient known = etcd.client().signIn("acme/ann", EtcdCluster.PASSWORD)) {
      known.put("k", "before");
      List<Sender> open = new ArrayList<>(senders);
      CompletableFuture<Void> sent =
          CompletableFuture.runAsync(
              () ->
                  IntStream.range(0, rounds)
                      .forEach(round -> open.removeIf(UnfinishedRequestsIT::isClosed)),
              Thread.ofPlatform().daemon()::start);
      do {
        requireServed(known);
      } while (!sent.isDone());
      sent.join();
      requireServed(known);
      assertThat(etcd.cluster().gateway().log())
          .content()
          .doesNotContain("OutOfMemoryError", " ERROR ");
      return senders.size() - open.size();
    }
  }

  private static boolean isClosed(Sender sender) {
    try {
      sender.send();
      return false;
    } catch (SocketException closed) {
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void requireServed(EtcdClient known) throws Exception {
    assertThat(known.put("k", "during")).isPositive();
    try (EtcdClient fresh = etcd.client().signIn("acme/ann", EtcdCluster.PASSWORD)) {
      assertThat(fresh.put("k", "new")).isPositive();
    }
    HttpRequest put =
        HttpRequest.newBuilder(port("native").resolve("/v1/kv/k"))
            .header("Authorization", etcd.cluster().signIn("default").authorization())
            .timeout(Await.PATIENCE)
            .PUT(HttpRequest.BodyPublishers.ofString("v"))
            .build();
    assertThat(
            HttpClient.newHttpClient()
                .send(put, HttpResponse.BodyHandlers.discarding())
                .statusCode())
        .isBetween(200, 204);
  }
}
