package io.quorate.system.acceptance.ui;

import io.quorate.gateway.fake.FakeCluster;
import io.quorate.gateway.fake.FakeNodes;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.internal.v1.CatalogView;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.ServerProcess;
import io.quorate.testreport.ReservedPort;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** A gateway as a process of its own, in front of fake storage nodes in this one. */
final class GatewayOnFakes implements ClusterUnderTest {
  private final Vertx vertx = Vertx.vertx();
  private final FakeCluster storage;
  private final int port = ReservedPort.next();
  private final ServerProcess gateway;

  /** A small cluster whose gateway compiles with the first compiler only, which costs less CPU. */
  GatewayOnFakes() {
    this(3, 4, (state, catalog) -> {});
  }

  /** A cluster of any size, whose nodes and catalog the test completes. */
  GatewayOnFakes(int nodeCount, int groups, BiConsumer<TestCluster, CatalogView.Builder> setUp) {
    this(nodeCount, groups, "-XX:TieredStopAtLevel=1", setUp);
  }

  /** For measurements: the gateway has its default flags. */
  GatewayOnFakes(int nodeCount, int groups) {
    this(nodeCount, groups, "", (state, catalog) -> {});
  }

  /** A small cluster whose gateway serves this archive of the manual's site, if it exists. */
  static GatewayOnFakes withManual(Path archive) {
    String options = "-XX:TieredStopAtLevel=1 -Dquorate.manual=" + archive;
    return new GatewayOnFakes(3, 4, options, (state, catalog) -> {});
  }

  private GatewayOnFakes(
      int nodeCount,
      int groups,
      String gatewayOptions,
      BiConsumer<TestCluster, CatalogView.Builder> setUp) {
    storage = FakeStorage.start(vertx, nodeCount, groups, setUp);
    try {
      Path directory = Files.createTempDirectory("quorate-ui");
      Files.writeString(directory.resolve("secret"), "not-a-secret-".repeat(4));
      Path config = Files.writeString(directory.resolve("gateway.yaml"), config());
      Distribution distribution = Distribution.find();
      Map<String, String> environment = new HashMap<>(System.getenv());
      environment.putAll(distribution.environment());
      environment.put("QUORATE_GATEWAY_OPTS", gatewayOptions);
      List<String> command = distribution.command("gateway", "--config", config.toString());
      Path log = directory.resolve("gateway.log");
      gateway = ServerProcess.planned("gateway", directory, command, environment, log);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    startGateway();
  }

  @Override
  public String url() {
    return "http://localhost:" + port;
  }

  @Override
  public String username() {
    return "admin";
  }

  @Override
  public String password() {
    return FakeStorage.PASSWORD;
  }

  @Override
  public void killNode(String nodeId) {
    storage.node(nodeId).kill();
  }

  @Override
  public void startNode(String nodeId) {
    storage.node(nodeId).restart();
  }

  @Override
  public void stallNode(String nodeId) {
    storage.services().stalled.add(nodeId);
  }

  @Override
  public void resumeNode(String nodeId) {
    storage.services().stalled.remove(nodeId);
  }

  FakeNodes nodes() {
    return storage.services();
  }

  /** The CPU time that the gateway has used. */
  Duration gatewayCpu() {
    return ProcessHandle.of(gateway.pid()).orElseThrow().info().totalCpuDuration().orElseThrow();
  }

  @Override
  public void killGateway() {
    try {
      gateway.kill();
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }

  @Override
  public void startGateway() {
    try {
      gateway.restart();
      Await.until("the gateway is ready", Await.PATIENCE, this::unreadiness);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }

  @Override
  public void close() {
    killGateway();
    storage.close();
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  private Optional<String> unreadiness() throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create(url() + "/readyz").toURL().openConnection();
    int status = connection.getResponseCode();
    return status == 200 ? Optional.empty() : Optional.of("status " + status);
  }

  private String config() {
    List<String> seeds = storage.nodes().stream().map(node -> "127.0.0.1:" + node.port()).toList();
    return """
    cluster:
      name: dev
      secret_file: secret
    gateway:
      listen: 127.0.0.1:%s
      metrics_listen: 127.0.0.1:0
    limits:
      event_loops: 2
      shutdown_wait_ms: 0
    nodes:
    %s
    """
        .formatted(port, seeds.stream().map(s -> "  - " + s).collect(Collectors.joining("\n")));
  }
}
