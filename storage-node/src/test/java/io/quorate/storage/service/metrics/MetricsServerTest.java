package io.quorate.storage.service.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.proto.config.HostPort;
import io.quorate.storage.cluster.health.Readiness;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class MetricsServerTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stop() {
    var _ = vertx.close().await();
  }

  @Test
  void aProbeWithAnInvalidEscapeGetsAResponse() throws IOException {
    assertThat(get("/readyz?a=%zz&verbose", List.of())).contains("200 OK", "[+] catalog: known");
  }

  @Test
  void aBrokenLinkFailsItsCheckAndLeavesTheNodeReady() throws IOException {
    assertThat(get("/readyz?verbose", List.of("n2 is silent")))
        .contains("200 OK", "[-] links failed: n2 is silent\nok\n");
  }

  private String get(String target, List<String> linkProblems) throws IOException {
    int port =
        new MetricsServer(
                vertx,
                new HostPort("127.0.0.1", 0),
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                () ->
                    new Readiness(
                        List.of(new Readiness.Check("catalog", true, "known")), linkProblems),
                Optional::empty,
                Optional.empty())
            .start()
            .await();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(("GET " + target + " HTTP/1.0\r\n\r\n").getBytes(UTF_8));

      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
