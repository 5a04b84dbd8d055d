package io.quorate.system.acceptance.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.model.certs.CertificateKind;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.MarkedText;
import io.quorate.system.harness.MetricsTable;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with TLS: what it exposes, then how its certificates and keys are rotated. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SlowTest
@Tag(Suite.ACCESS)
final class TlsIT {
  private static final byte[] NONE = {};
  private static final int TLS_ALERT = 21;
  private static final byte[] TLS_1_1 = {3, 2};

  @TempDir private Path directory;

  @AutoClose private static DevCluster cluster;
  private static CertificateAuthority authority;
  private static Port node;
  private static Port gateway;

  @BeforeAll
  static void start() throws Exception {
    var options = new DevCluster.Options(2, Map.of("QUORATE_GATEWAY_DIRECT_ACCESS", "true"), true);
    cluster = DevCluster.start("tls", options.forBusyMachine());
    authority = new CertificateAuthority(cluster.data().resolve("certs"));
    node = Port.of(cluster.address("n1"));
    gateway = new Port(cluster.url().getPort());
  }

  /**
   * The tables of docs/reference/METRICS.md are what processes say; {@code -Ddocs.write=true} makes
   * them.
   */
  @Test
  void metricsAreDocumented() throws IOException, InterruptedException {
    Path page = cluster.distribution().root().resolve("docs/reference/METRICS.md");
    JsonNode processes = Json.parse(Files.readString(cluster.data().resolve("cluster.json")));
    for (Map.Entry<String, JsonNode> process :
        Map.of("node", processes.at("/nodes/0"), "gateway", processes.at("/gateway")).entrySet()) {
      String address = process.getValue().required("metrics").asText();
      String table =
          MetricsTable.of(
              HttpClient.newHttpClient()
                  .send(
                      HttpRequest.newBuilder(URI.create("http://" + address + "/metrics")).build(),
                      HttpResponse.BodyHandlers.ofString())
                  .body()
                  // These series come and go with the load or the backups, and have their own
                  // tables.
                  .replaceAll("(?m)^.*quorate_(tenant_work_|backup_.*(age|gap)_seconds).*\\n", ""));
      MarkedText documented = new MarkedText(page, process.getKey());
      if (Boolean.getBoolean("docs.write")) {
        documented.replace(table);
      }
      assertThat(documented.present()).isEqualTo(table);
    }
  }

  @Test
  void aNodesPortAnswersNothingButAlerts() throws IOException {
    byte[] noise = new byte[600];
    new Random(1).nextBytes(noise);
    for (byte[] request :
        List.of(
            "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII),
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(US_ASCII),
            "SSH-2.0-scan\r\n".getBytes(US_ASCII),
            noise,
            clientHello(TLS_1_1))) {
      assertThat(records(node.answerTo(request)))
          .as(new String(request, US_ASCII))
          .isSubsetOf(TLS_ALERT);
    }
  }

  @Test
  void withoutTheRightCertificateTlsEndsIt() throws IOException {
    assertThatThrownBy(() -> node.statusLine(Port.client(null, null, null)))
        .isInstanceOf(IOException.class);
    CertificateAuthority others = new CertificateAuthority(cluster.data().resolve("other-certs"));
    others.create();
    Path certificate =
        others.issue(
            CertificateKind.NODE, "n1", List.of("localhost"), List.of(), Duration.ofDays(1));
    assertThatThrownBy(
            () -> node.statusLine(Port.client(null, certificate, others.privateKey("n1"))))
        .isInstanceOf(IOException.class);
    Path ours =
        authority.issue(CertificateKind.CLIENT, "scan", List.of(), List.of(), Duration.ofDays(1));
    assertThat(node.statusLine(Port.client(null, ours, authority.privateKey("scan"))))
        .isEqualTo("HTTP/1.1 415 Unsupported Media Type");
  }

  @Test
  void theGatewaySpeaksNoOldTlsAndNothingWithoutTls() throws IOException {
    assertThat(records(gateway.answerTo(clientHello(TLS_1_1)))).containsExactly(TLS_ALERT);
    assertThat(
            records(gateway.answerTo("GET /livez HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(US_ASCII))))
        .isSubsetOf(TLS_ALERT);
  }

  @Test
  void theGatewayHasNoOtherPaths() throws IOException {
    try (HttpConnection connection = new HttpConnection(cluster.url(), 10_000)) {
      for (String path :
          List.of(
              "/metrics",
              "/actuator/health",
              "/debug/pprof/",
              "/server-status",
              "/.git/config",
              "/.env",
              "/quorate.internal.v1.Catalog/Watch",
              "/admin",
              "/v2/keys",
              "/eureka")) {
        Response answer = connection.send("GET", path, NONE);
        assertThat(answer.status()).as(path + ": " + answer).isIn(400, 404);
        assertThat(answer.header("server")).as(path).isEmpty();
        assertThat(answer.text()).as(path).doesNotContain("vertx", "java.", "Exception");
      }
      for (String path :
          List.of(
              "/ui/../../etc/passwd",
              "/ui/%2e%2e/%2e%2e/etc/passwd",
              "/ui/..%2f..%2fetc/passwd",
              "/ui/a/..%5c..%5cetc/passwd")) {
        // What the UI does not know is its start page.
        assertThat(connection.send("GET", path, NONE).text()).as(path).doesNotContain("root:");
      }
    }
  }

  @Test
  void theGatewayTakesNoOtherMethodsAndNoOtherProtocols() throws IOException {
    for (String method : List.of("TRACE", "CONNECT", "PROPFIND", "MOVE", "DEBUG", "get")) {
      try (HttpConnection connection = new HttpConnection(cluster.url(), 10_000)) {
        for (String path : List.of("/v1/kv/a", "/v1/kv", "/livez", "/v1/auth/login", "/")) {
          Response answer = connection.send(method, path, NONE);
          assertThat(answer.status()).as(method + " " + path).isIn(400, 401, 404, 405, 501);
        }
      }
    }
    for (String protocol : List.of("h2c", "websocket", "TLS/1.2")) {
      try (HttpConnection connection = new HttpConnection(cluster.url(), 10_000)) {
        Response answer =
            connection.send(
                "GET",
                "/livez",
                NONE,
                "Connection",
                "Upgrade, HTTP2-Settings",
                "Upgrade",
                protocol,
                "HTTP2-Settings",
                "AAMAAABkAAQAoAAAAAIAAAAA",
                "Sec-WebSocket-Key",
                "dGhlIHNhbXBsZSBub25jZQ==",
                "Sec-WebSocket-Version",
                "13");
        assertThat(answer.status()).as(protocol).isIn(200, 400, 426);
      }
    }
  }

  @Test
  void browsersAreToldToBeStrict() throws IOException {
    try (HttpConnection connection = new HttpConnection(cluster.url(), 10_000)) {
      for (String path : List.of("/v1/auth/whoami", "/admin/v1/cluster", "/ui/", "/v1/kv/a")) {
        Response answer = connection.send("GET", path, NONE, "Origin", "https://elsewhere.example");
        assertThat(answer.header("access-control-allow-origin")).as(path).isEmpty();
        assertThat(answer.header("x-content-type-options")).as(path).contains("nosniff");
        if (!path.startsWith("/v1/kv")) {
          assertThat(answer.header("strict-transport-security")).as(path).isPresent();
          assertThat(answer.header("x-frame-options")).as(path).contains("DENY");
          assertThat(answer.header("referrer-policy")).as(path).contains("no-referrer");
        }
      }
    }
  }

  @Test
  @LongTest
  @Order(Integer.MAX_VALUE - 1)
  void certificatesAreRotatedAndNoRequestFails() throws Exception {
    new CertificateRotation(cluster, directory).run();
  }

  @Test
  @LongTest
  @Order(Integer.MAX_VALUE)
  void signingAndMasterKeysAreRotatedAndNoRequestFails() throws Exception {
    new KeyRotation(cluster).run();
  }

  @Test
  void theClustersOwnServicesAreNotAtTheGateway() throws IOException {
    try (HttpConnection connection = new HttpConnection(cluster.url(), 10_000)) {
      Response answer =
          connection.send(
              "POST",
              "/quorate.internal.v1.Catalog/Watch",
              new byte[5],
              "Content-Type",
              "application/grpc");
      assertThat(answer.header("grpc-status")).isNotEqualTo(Optional.of("0"));
      assertThat(answer.body()).isEmpty();
    }
  }

  /** A first message that offers one version of TLS and ciphers that every old server knew. */
  private static byte[] clientHello(byte[] version) {
    byte[] extensions = {0, 10, 0, 4, 0, 2, 0, 23, 0, 11, 0, 2, 1, 0};
    int body = 2 + 32 + 1 + 2 + 6 + 2 + 2 + extensions.length;
    return ByteBuffer.allocate(5 + 4 + body)
        .put(new byte[] {22, 3, 1})
        .putShort((short) (4 + body))
        .putInt((1 << 24) | body)
        .put(version)
        .put(new byte[32])
        .put((byte) 0)
        .putShort((short) 6)
        .put(new byte[] {(byte) 0xc0, 0x09, (byte) 0xc0, 0x13, 0, 0x2f})
        .put(new byte[] {1, 0})
        .putShort((short) extensions.length)
        .put(extensions)
        .array();
  }

  /** The kinds of the TLS records that bytes are; -1 for what is none. */
  private static List<Integer> records(byte[] bytes) {
    List<Integer> kinds = new ArrayList<>();
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    while (rest.hasRemaining()) {
      int kind = rest.get();
      boolean isRecord = rest.remaining() >= 4 && rest.get() == 3;
      int length = isRecord ? rest.getShort(rest.position() + 1) : -1;
      if (length < 0 || rest.remaining() < 3 + length) {
        kinds.add(-1);
        return kinds;
      }
      rest.position(rest.position() + 3 + length);
      kinds.add(kind);
    }
    return kinds;
  }
}
