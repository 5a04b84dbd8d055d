package io.quorate.system.bench;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.gateway.server.GatewayMain;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.DevCluster.AnotherGateway;
import io.quorate.system.workload.LoadSpec;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Throughput through a gateway that verifies its callers, and through one that takes everybody for
 * the same user, by turns on one cluster; or with and without traces, or metrics. The JIT compiler
 * optimizes each process differently, which makes some percent, so each round restarts both.
 * Started by {@code system-test/auth-cost}.
 */
public final class AuthCost {
  private static final int ROUNDS = 3;

  /** Shorter than a snapshot of a node, and than the changes of a shared machine's speed. */
  private static final Duration SLICE = Duration.ofSeconds(1);

  private final DevCluster cluster;
  private final Map<String, String> settings;
  private final Map<String, String> plainSettings;
  private final UnaryOperator<List<String>> plainProgram;
  private final boolean isQuick;

  private AuthCost(
      DevCluster cluster,
      Map<String, String> settings,
      Map<String, String> plainSettings,
      UnaryOperator<List<String>> plainProgram,
      boolean isQuick) {
    this.cluster = cluster;
    this.settings = settings;
    this.plainSettings = plainSettings;
    this.plainProgram = plainProgram;
    this.isQuick = isQuick;
  }

  /**
   * Measures.
   *
   * @param arguments {@code --quick} for short windows, {@code --write} to update the document,
   *     {@code --traces} for traces, {@code --metrics} for metrics, or both
   */
  public static void main(String[] arguments) throws Exception {
    List<String> list = Arrays.asList(arguments);
    boolean ofTraces = list.contains("--traces");
    boolean ofMetrics = list.contains("--metrics");
    if (list.contains("--write") && ofTraces != ofMetrics) {
      System.err.println("--write needs both --traces and --metrics, or neither");
      System.exit(2);
    }
    String section = ofMetrics || ofTraces ? "metrics-cost" : "auth-cost";
    Class<?> other =
        ofMetrics
            ? UnmeasuredGateway.class
            : ofTraces ? GatewayMain.class : UnverifiedGateway.class;
    DocumentTable table = new DocumentTable(section, "Load", "Median round", "All", "Target", "");
    HttpServer collector =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext("/", AuthCost::take);
    collector.start();
    String endpoint = "http://127.0.0.1:" + collector.getAddress().getPort() + "/v1/traces";
    try (DevCluster cluster = DevCluster.start("auth-cost", DevCluster.Options.DEFAULT);
        QuorateSide first = new QuorateSide(cluster)) {
      first.fill(LoadSpec.workload(Mix.PUTS));
      new AuthCost(
              cluster,
              ofTraces ? Map.of("QUORATE_TRACING_ENDPOINT", endpoint) : Map.of(),
              ofTraces ? Map.of("QUORATE_LOG_SLOW_REQUEST_MS", "0") : Map.of(),
              command -> program(command, other),
              list.contains("--quick"))
          .run(table, ofTraces || ofMetrics ? 0.95 : 0.85);
    } finally {
      collector.stop(0);
    }
    if (list.contains("--write")) {
      table.write();
    }
  }

  private void run(DocumentTable table, double leastRatio) throws Exception {
    Map<String, LoadSpec> loads = new LinkedHashMap<>();
    loads.put("HTTP put, 64 connections", LoadSpec.http(Mix.PUTS, 64));
    loads.put("gRPC put, 8 connections × 32 streams", LoadSpec.grpc(Mix.PUTS, 8, 32));
    Map<String, List<Slices>> rounds = new HashMap<>();
    for (int round = 0; round < (isQuick ? 1 : ROUNDS); round++) {
      AnotherGateway with = cluster.startGateway(settings);
      AnotherGateway without = cluster.startGateway(plainSettings, plainProgram);
      QuorateSide withSide = new QuorateSide(cluster, with);
      QuorateSide withoutSide = new QuorateSide(cluster, without);
      for (var load : loads.entrySet()) {
        Slices slices = compare(withSide, withoutSide, load.getValue());
        System.out.println(load.getKey() + ": " + slices.text());
        rounds.computeIfAbsent(load.getKey(), name -> new ArrayList<>()).add(slices);
      }
      with.process().terminate();
      without.process().terminate();
    }
    for (String name : loads.keySet()) {
      List<Slices> sorted =
          rounds.get(name).stream().sorted(Comparator.comparing(Slices::ratio)).toList();
      Slices median = sorted.get(sorted.size() / 2);
      table.add(
          name,
          median.text(),
          sorted.stream()
              .map(slices -> String.format(Locale.ROOT, "%.2f", slices.ratio()))
              .collect(Collectors.joining(" ")),
          "≥ " + leastRatio + " ×",
          median.ratio() >= leastRatio ? "met" : "not met");
    }
  }

  private Slices compare(QuorateSide with, QuorateSide without, LoadSpec load)
      throws IOException, InterruptedException {
    for (QuorateSide side : List.of(without, with)) {
      Measured.warmUp(side, load, Duration.ofSeconds(isQuick ? 6 : 60));
    }
    Slices slices = new Slices(with, load, without, load, SLICE);
    for (int turn = 0; turn < (isQuick ? 2 : 12); turn++) {
      slices.without();
      slices.with();
      slices.with();
      slices.without();
    }
    return slices;
  }

  private static void take(HttpExchange spans) throws IOException {
    var unused = spans.getRequestBody().readAllBytes();
    spans.sendResponseHeaders(200, -1);
    spans.close();
  }

  /** The gateway's command line with the other program, whose class is one of the tests'. */
  private static List<String> program(List<String> command, Class<?> program) {
    String main = GatewayMain.class.getName();
    List<String> changed = new ArrayList<>(command);
    changed.set(changed.indexOf(main), program.getName());
    int classPath = changed.indexOf("-cp");
    changed.set(classPath + 1, changed.get(classPath + 1) + File.pathSeparator + testClasses());
    // Not the tests' own.
    changed.add(classPath, "-Dlogback.configurationFile=logback.xml");
    return changed;
  }

  private static Path testClasses() {
    return Path.of(AuthCost.class.getProtectionDomain().getCodeSource().getLocation().getPath());
  }
}
