package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.Eventually;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.runtime.settings.LiveConfig;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gateway connects to a server with a self-signed certificate for {@code localhost}. */
final class OutboundTlsTest {
  private final Vertx vertx = Vertx.vertx();
  private final CompletableFuture<String> firstRequest = new CompletableFuture<>();

  @TempDir private Path directory;
  private int port;

  @BeforeEach
  void startServer() throws Exception {
    for (String name : List.of("issuer.pem", "issuer-key.pem")) {
      try (InputStream in = getClass().getResourceAsStream("/io/quorate/gateway/issuer/" + name)) {
        Files.copy(in, directory.resolve(name));
      }
    }
    Files.writeString(directory.resolve("secret"), "0123456789abcdef");
    PemKeyCertOptions certificate =
        new PemKeyCertOptions()
            .setCertPath(directory.resolve("issuer.pem").toString())
            .setKeyPath(directory.resolve("issuer-key.pem").toString());
    var server =
        vertx
            .createHttpServer(new HttpServerOptions().setSsl(true).setKeyCertOptions(certificate))
            .requestHandler(request ->
                request
                    .body()
                    .onSuccess(body -> {
                      firstRequest.complete(
                          request.headers() + body.toString(StandardCharsets.ISO_8859_1));
                      request.response().end();
                    }));
    port = await(server.listen(0, "127.0.0.1")).actualPort();
  }

  @AfterEach
  void close() throws Exception {
    await(vertx.close());
  }

  @Test
  void readinessNamesAStorageNodeWhoseCertificateHasOtherNames() throws Exception {
    Gateway gateway =
        start(
            """
            nodes: ["127.0.0.1:PORT"]
            upstream_tls: {certificate: issuer.pem, private_key: issuer-key.pem, ca: issuer.pem}
            """);
    String reason =
        "the certificate of 127.0.0.1:"
            + port
            + " is for [localhost], not for 127.0.0.1; issue it again with --ip 127.0.0.1";
    Eventually.until(() -> readyz(gateway.metricsPort()).contains(reason));
    assertThat(readyz(gateway.port()))
        .as("the public port has no authentication, so it hides addresses")
        .contains("a storage node's certificate does not match its host name")
        .doesNotContain("127.0.0.1");
  }

  @Test
  void spansReachACollectorWithItsCaAndHeaders() throws Exception {
    Gateway gateway =
        start(
            """
            nodes: ["127.0.0.1:PORT"]
            tracing:
              endpoint: https://localhost:PORT/v1/traces
              percent: 100
              ca: issuer.pem
              headers: ["authorization=Basic dXNlcg==", "x-scope=kv"]
              instance_id: gateway-7
            """);
    RawHttp.once(gateway.port(), "GET", "/v1/kv/key", null, null);
    await(gateway.shutdown());
    assertThat(firstRequest.get(20, TimeUnit.SECONDS))
        .contains("Basic dXNlcg==", "x-scope", "service.instance.id", "gateway-7");
  }

  private Gateway start(String settings) throws Exception {
    String common =
        """
        cluster: {name: test, secret_file: secret}
        gateway: {listen: "127.0.0.1:0", metrics_listen: "127.0.0.1:0"}
        limits: {event_loops: 1, shutdown_wait_ms: 0}
        """;
    Path file = directory.resolve("gateway.yaml");
    Files.writeString(file, common + settings.replace("PORT", Integer.toString(port)));
    GatewayConfig config = GatewayConfigFile.read(file, Map.of());
    Gateway gateway =
        new Gateway(vertx, LiveConfig.fixed(config), new Modules(vertx, config), List.of());
    await(gateway.start());
    return gateway;
  }

  private static String readyz(int port) {
    return RawHttp.once(port, "GET", "/readyz", null, null).text();
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }
}
