package io.quorate.cli.dev;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Waits until a cluster is ready, for as long as startup makes progress. On a busy machine, or with
 * a long log to replay, that can take minutes. Progress is a change in a readiness check, or CPU
 * usage by the processes.
 */
final class ReadinessWait {
  private static final long CHECK_INTERVAL_MS = 100;
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int LOG_LINES = 15;

  /** Startup counts as stalled if all processes together use less than 1/BUSY of a core. */
  private static final int BUSY = 8;

  private static final String STARTING = "starting";

  /** Matches a failed check in the output of {@code /readyz?verbose}. */
  private static final Pattern FAILED_CHECK = Pattern.compile("(?m)^\\[-] \\w+: (.+)$");

  /** The failed check of a removed node, which never becomes ready. */
  private static final String REMOVED = "removed from the cluster";

  /**
   * How a node reports its removal once the catalog has been recovered. Waiting does not change it.
   */
  private static final String FORGOTTEN = "not in the recovered catalog";

  /** How long to wait for stalled nodes once the gateway is ready. */
  private static final Duration NODES = Duration.ofSeconds(30);

  private final DevLayout layout;
  private final Consumer<String> progress;
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(1))
          .build();

  ReadinessWait(DevLayout layout, Consumer<String> progress) {
    this.layout = layout;
    this.progress = progress;
  }

  /**
   * Waits until the gateway and the nodes are ready. Once the gateway is ready, stalled nodes are
   * only reported, because a cluster can serve without some of its nodes.
   *
   * @param children the processes just started; the wait fails if one exits
   * @param patience how long to wait without progress
   */
  void await(
      Topology topology, RunningCluster cluster, Map<String, Process> children, Duration patience)
      throws InterruptedException {
    long progressAt = System.nanoTime();
    long reportAt = progressAt + REPORT_NANOS;
    Map<String, String> before = Map.of();
    Map<String, String> reported = Map.of();
    Duration cpuBefore = cpu(cluster);
    while (true) {
      requireAlive(children);
      Map<String, String> pending = pending(topology);
      if (pending.values().stream().allMatch(REMOVED::equals)) {
        pending.forEach(
            (node, why) -> progress.accept("ready without " + node + ", which is decommissioned"));
        return;
      }
      long now = System.nanoTime();
      Duration cpu = cpu(cluster);
      boolean computes = cpu.minus(cpuBefore).compareTo(patience.dividedBy(BUSY)) > 0;
      if (computes || !pending.equals(before)) {
        progressAt = now;
        before = pending;
        cpuBefore = cpu;
      }
      String waiting = "waiting for " + text(pending);
      boolean serves = !pending.containsKey(Topology.GATEWAY);
      boolean areUnlisted =
          pending.values().stream()
              .allMatch(why -> why.equals(REMOVED) || why.startsWith(FORGOTTEN));
      if (areUnlisted
          || (serves && now - progressAt > Math.min(patience.toNanos(), NODES.toNanos()))) {
        progress.accept(
            "the cluster has started, and you can sign in. Not ready yet: %s. For the next step, run: quorate cluster health"
                .formatted(text(pending)));
        return;
      }
      if (now - progressAt > patience.toNanos()) {
        throw stuck(waiting, patience);
      }
      if (now > reportAt && !pending.equals(reported)) {
        progress.accept(waiting);
        reported = pending;
        reportAt = now + REPORT_NANOS;
      }
      TimeUnit.MILLISECONDS.sleep(CHECK_INTERVAL_MS);
    }
  }

  /**
   * The nodes that have been removed from the cluster. A node's own report is not enough, because
   * its catalog may be older than its join.
   */
  List<String> decommissioned(Topology topology) throws InterruptedException {
    Map<String, String> pending = pending(topology);
    List<String> removed = new ArrayList<>(pending.keySet());
    removed.removeIf(service -> !REMOVED.equals(pending.get(service)));
    List<Topology.Service> ready = topology.withoutNodes(pending::containsKey).nodes();
    if (removed.isEmpty() || ready.isEmpty()) {
      return List.of();
    }
    for (Topology.Service node : ready) {
      try {
        HttpResponse<String> placement = get(node.metrics(), "/placement");
        if (placement.statusCode() != 200) {
          return List.of();
        }
        placement.body().lines().forEach(line -> removed.remove(line.split(" ", 2)[0]));
      } catch (IOException e) {
        progress.accept("can't read the cluster's nodes from " + node.id() + ": " + e);
        return List.of();
      }
    }
    return List.copyOf(removed);
  }

  private HttpResponse<String> get(String address, String path)
      throws IOException, InterruptedException {
    URI url = URI.create("http://" + address + path);
    return http.send(
        HttpRequest.newBuilder(url).timeout(Duration.ofSeconds(2)).build(),
        BodyHandlers.ofString());
  }

  private void requireAlive(Map<String, Process> children) {
    children.forEach((service, process) -> {
      if (!process.isAlive()) {
        throw endedEarly(service, process.exitValue());
      }
    });
  }

  /** Returns the services that are not ready, each with its first failed check. */
  private Map<String, String> pending(Topology topology) throws InterruptedException {
    Map<String, String> pending = new LinkedHashMap<>();
    for (Topology.Service node : topology.nodes()) {
      look(node.id(), node.metrics(), pending);
    }
    // With TLS, probe the metrics port: the client port would require trusting the cluster's CA.
    Topology.Service gateway = topology.gateway();
    look(gateway.id(), topology.tls() ? gateway.metrics() : gateway.address(), pending);
    return pending;
  }

  private void look(String service, String address, Map<String, String> pending)
      throws InterruptedException {
    try {
      var reply = get(address, "/readyz?verbose");
      if (reply.statusCode() != 200) {
        Matcher failed = FAILED_CHECK.matcher(reply.body());
        pending.put(service, failed.find() ? failed.group(1) : STARTING);
      }
    } catch (IOException e) {
      // The service is not listening yet.
      pending.put(service, STARTING);
    }
  }

  private static Duration cpu(RunningCluster cluster) {
    return cluster.processes().values().stream()
        .flatMap(process -> process.process().stream())
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .reduce(Duration.ZERO, Duration::plus);
  }

  private static String text(Map<String, String> pending) {
    return pending.entrySet().stream()
        .map(service -> service.getKey() + ": " + service.getValue())
        .collect(Collectors.joining("; "));
  }

  private CliException stuck(String waiting, Duration patience) {
    return new CliException(
            ExitCode.TIMEOUT,
            "the cluster does not serve, and has made no progress for %s s while %s"
                .formatted(patience.toSeconds(), waiting))
        .followedBy(
            List.of(
                "Logs are in " + layout.directory() + "/*/log; --timeout SECONDS waits longer"));
  }

  private CliException endedEarly(String service, int exitCode) {
    Path log = layout.log(service);
    List<String> end;
    try {
      List<String> lines = new String(Files.readAllBytes(log), UTF_8).lines().toList();
      end = lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size());
    } catch (IOException e) {
      end = List.of("(can't be read: " + e.getMessage() + ")");
    }
    return CliException.error(
            "%s ended with code %s while starting. The end of %s:"
                .formatted(service, exitCode, log))
        .followedBy(end.stream().map(line -> "  " + line.replace("\t", "  ")).toList());
  }
}
