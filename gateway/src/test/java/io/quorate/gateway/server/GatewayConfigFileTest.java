package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.discovery.FixedAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

final class GatewayConfigFileTest {
  private static final String MINIMAL =
      """
      cluster: {name: dev, secret_file: secret}
      gateway: {listen: "127.0.0.1:8080", metrics_listen: "[::1]:8081"}
      nodes: ["127.0.0.1:7101", "[::1]:7102"]
      """;

  /** Every key of release f94122fc. A later release may add keys, and removes none. */
  private static final String RELEASED =
      """
      cluster: {name: prod, secret_file: secret, master_key: "91Q2L8o+QqEC7libE87lvgvppISvyzASskKEBe1T1kI="}
      gateway: {listen: "10.0.0.9:443", metrics_listen: "10.0.0.9:9443", direct_access: true}
      nodes: ["10.0.0.1:7101"]
      plaintext: true
      tls: {certificate: secret, private_key: secret}
      upstream_tls: {certificate: secret, private_key: secret, ca: secret}
      upstream: {connect_timeout_ms: 400, ping_interval_ms: 600}
      limits:
        request_timeout_ms: 6000
        prefix_delete_timeout_ms: 40000
        body_timeout_ms: 40000
        idle_timeout_ms: 60000
        max_connections: 5000
        buffered_bytes: 50000000
        event_loops: 2
        shutdown_wait_ms: 600
        group_operations: 5000
        group_bytes: 40000000
        tenant_operations: 4000
        tenant_bytes: 30000000
        tenant_requests_per_second: 1000
        tenant_bytes_per_second: 1000000
        tenant_connections: 100
        tenant_watches: 50
      auth:
        login_workers: 2
        login_queue: 50
        wrong_passwords: 5
        issuer_hosts: [login.example.com]
        issuer_private_addresses: true
        issuer_ca: secret
        issuer_proxy: proxy.example.com:3128
      """;

  @TempDir private Path directory;

  @BeforeEach
  void secret() throws IOException {
    Files.writeString(directory.resolve("secret"), "0123456789abcdef\n");
  }

  @Test
  void minimal() {
    GatewayConfig config = parse(MINIMAL);
    assertThat(config.listen()).isEqualTo(new HostPort("127.0.0.1", 8080));
    assertThat(config.metricsListen().host()).isEqualTo("::1");
    assertThat(config.seeds())
        .map(seed -> seed.fixed().orElseThrow())
        .containsExactly(new HostPort("127.0.0.1", 7101), new HostPort("::1", 7102));
    assertThat(config.upstream().clusterKey()).isEqualTo("0123456789abcdef");
    assertThat(config.limits().requestTimeoutMs()).isEqualTo(5_000);
    assertThat(config.tls()).isEqualTo(GatewayConfig.Tls.NONE);
  }

  @Test
  void allKeysOfAReleaseAreStillKnown() {
    GatewayConfig config = parse(RELEASED);
    assertThat(config.limits().requestTimeoutMs()).isEqualTo(6_000);
    assertThat(config.listen().port()).isEqualTo(443);
  }

  @Test
  void aLimitOnConnectionsThatDoesNotFitIsLoweredWithAWarning() throws IOException {
    Path file = Files.writeString(directory.resolve("gateway.yaml"), MINIMAL);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger logger = (Logger) LoggerFactory.getLogger(GatewayConfigFile.class);
    logger.addAppender(lines);
    int limit;
    try {
      assertThat(connections(file, 100)).isEqualTo(100);
      limit = connections(file, 10_000_000);
    } finally {
      logger.detachAppender(lines);
    }

    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .contains("limits.max_connections", "configured=10000000 limit=" + limit);
  }

  private static int connections(Path file, int configured) {
    Map<String, String> environment =
        Map.of("QUORATE_LIMITS_MAX_CONNECTIONS", Integer.toString(configured));
    return GatewayConfigFile.open(file, environment).get().limits().maxConnections();
  }

  @Test
  void secretsAreNotShown() {
    assertThat(parse(MINIMAL).settings().toString()).doesNotContain("0123456789abcdef");
    assertThat(parse(MINIMAL).toString()).doesNotContain("0123456789abcdef");
  }

  @Test
  void theEnvironmentWins() {
    GatewayConfig config =
        parse(
            MINIMAL + "limits: {request_timeout_ms: 700}\n",
            Map.of(
                "QUORATE_PLAINTEXT", "true",
                "QUORATE_LIMITS_REQUEST_TIMEOUT_MS", "900",
                "QUORATE_NODES", "10.0.0.1:1, 10.0.0.2:2"));
    assertThat(config.limits().requestTimeoutMs()).isEqualTo(900);
    assertThat(config.seeds()).hasSize(2).contains(new FixedAddress(new HostPort("10.0.0.2", 2)));
  }

  @Test
  void whatIsNotUnderstoodStopsTheStart() {
    assertRefused(MINIMAL + "limts: {}\n", "unknown key \"limts\"");
    assertRefused(
        MINIMAL + "limits: {request_timeout: 5}\n", "unknown key \"limits.request_timeout\"");
    assertRefused(MINIMAL + "limits: {request_timeout_ms: soon}\n", "not a whole number");
    assertRefused(MINIMAL + "limits: {request_timeout_ms: 1}\n", "from 100");
    assertRefused(MINIMAL + "nodes: []\n", "nodes");
    assertRefused(MINIMAL.replace("8080", "80800"), "gateway.listen");
    assertRefused(MINIMAL.replace("secret_file: secret", "secret_file: none"), "can't be read");
    assertRefused(MINIMAL.replace("127.0.0.1:7101", "nowhere"), "nowhere");
    assertRefused(MINIMAL + "tls: {certificate: cert.pem}\n", "tls");
    assertRefused("gateway: [", "");
    assertRefused("", "holds no settings");
  }

  @Test
  void aKubernetesIssuerNeedsAllItsSettings() {
    String all =
        MINIMAL
            + "auth: {kubernetes: {issuer: 'https://k', api_server: 'localhost:6443', ca: secret, token_file: secret}}";
    assertThat(parse(all).auth().issuers().objectionToIssuer("https://k")).isEmpty();
    assertThat(parse(all).auth().issuers().objectionToIssuer("https://k/other")).isPresent();
    assertRefused(all.replace("ca: secret,", ""), "auth.kubernetes.ca");
    assertRefused(all.replace("issuer: 'https://k',", ""), "auth.kubernetes.issuer");
    assertRefused(all.replace("https://k", "k"), "not an https URL");
  }

  @Test
  void aShortSecretIsRefused() throws IOException {
    Files.writeString(directory.resolve("secret"), "short");
    assertRefused(MINIMAL, "16 characters");
  }

  @Test
  void whatLeavesThisMachineWantsTlsOrToBeAllowedWithout() {
    for (String open :
        new String[] {
          MINIMAL.replace("127.0.0.1:8080", "0.0.0.0:8080"),
          MINIMAL.replace("[::1]:8081", "[::]:8081"),
          MINIMAL.replace("127.0.0.1:7101", "10.0.0.1:7101")
        }) {
      assertRefused(open, "plaintext: true");
      assertThat(parse(open + "plaintext: true\n").tls()).isEqualTo(GatewayConfig.Tls.NONE);
    }
  }

  @Test
  void theDefaultEventLoopsFitIntoTheHeap() {
    String limits = "limits: {buffered_bytes: " + Runtime.getRuntime().maxMemory() / 2;
    assertThat(parse(MINIMAL + limits + "}").limits().eventLoops()).isEqualTo(1);
    assertThat(parse(MINIMAL + limits + ", event_loops: 8}").limits().eventLoops()).isEqualTo(8);
  }

  @Test
  void theCollectorsHeadersAreNeverShown() {
    String tracing = MINIMAL + "tracing: {endpoint: 'http://localhost:4318/v1/traces'}";
    GatewayConfig config = parse(tracing, Map.of("QUORATE_TRACING_HEADERS", "x-key=hunter2"));
    assertThat(config.settings()).containsEntry("tracing.headers", "***");
    assertThat(config.toString()).contains("x-key").doesNotContain("hunter2");
    assertThatThrownBy(() -> parse(tracing, Map.of("QUORATE_TRACING_HEADERS", "x-key: hunter2=")))
        .hasMessageContaining("write each header as name=value")
        .hasMessageNotContaining("hunter2");
  }

  private void assertRefused(String yaml, String message) {
    assertThatThrownBy(() -> parse(yaml))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  private GatewayConfig parse(String yaml) {
    return parse(yaml, Map.of());
  }

  private GatewayConfig parse(String yaml, Map<String, String> environment) {
    Path file = directory.resolve("gateway.yaml");
    try {
      Files.writeString(file, yaml);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return GatewayConfigFile.read(file, environment);
  }
}
