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
    var unused = vertx.close().await();
  }

  @Test
  void aProbeWithAnInvalidEscapeGetsAResponse() throws IOException {
    int port =
        new MetricsServer(
                vertx,
                new HostPort("127.0.0.1", 0),
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                () -> new Readiness(List.of(new Readiness.Check("catalog", true, "known"))),
                Optional::empty,
                Optional.empty())
            .start()
            .await();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write("GET /readyz?a=%zz&verbose HTTP/1.0\r\n\r\n".getBytes(UTF_8));

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .contains("200 OK", "[+] catalog: known");
    }
  }
}
