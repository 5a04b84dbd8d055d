package io.quorate.system.acceptance.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Plays the kubelet for the pods of one namespace. The pod of a storage node becomes ready two
 * seconds after its creation, if a majority of three pods exists. The pod of a job runs its command
 * in this JVM, with the token of its service account. One server on loopback stands for the metrics
 * ports of all nodes. Thread-safe.
 */
final class FakeKubelet {
  private static final long START_NANOS = 2_000_000_000L;
  private static final int MAJORITY = 2;

  /** A storage node's pod, as last seen. */
  record NodePod(String image, boolean isReady) {}

  private final ControlPlane plane;
  private final String namespace;
  private final HttpServer metricsPort;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Map<String, Long> createdNanos = new HashMap<>();
  private final Set<String> startedJobs = new HashSet<>();
  private volatile Map<String, NodePod> nodes = Map.of();

  /** The names of pods that are never ready. */
  final Set<String> broken = ConcurrentHashMap.newKeySet();

  /** The number of ready pods at each poll. None is missed, since only this class readies pods. */
  final List<Long> readyCounts = new CopyOnWriteArrayList<>();

  /** What the nodes serve at {@code /placement}. */
  volatile String placement = "revision 1\n";

  /** What the last job that ended has written to its standard error. */
  volatile String jobLog = "";

  FakeKubelet(ControlPlane plane, String namespace) throws IOException {
    metricsPort = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    metricsPort.createContext(
        "/placement",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(placement.getBytes(StandardCharsets.UTF_8));
          }
        });
    metricsPort.start();
    this.plane = plane;
    this.namespace = namespace;
    var _ = threads.submit(this::pollUntilStopped);
  }

  Map<String, NodePod> nodes() {
    return nodes;
  }

  void stop() {
    threads.shutdownNow();
    metricsPort.stop(0);
  }

  private Void pollUntilStopped() throws InterruptedException {
    while (true) {
      try {
        poll();
      } catch (IOException e) {
        System.out.println("kubelet: retrying after " + e.getMessage());
      }
      Thread.sleep(100);
    }
  }

  private void poll() throws IOException, InterruptedException {
    Map<String, NodePod> seen = new HashMap<>();
    List<JsonNode> nodePods = new ArrayList<>();
    for (JsonNode pod : plane.call("GET", path("pods"), "").path("items")) {
      if (name(pod).startsWith("quorate-node-")) {
        nodePods.add(pod);
        seen.put(name(pod), new NodePod(pod.at("/spec/containers/0/image").asText(), isReady(pod)));
      } else if (startedJobs.add(uid(pod))) {
        var _ = threads.submit(() -> runJob(pod));
      }
    }
    readyCounts.add(seen.values().stream().filter(NodePod::isReady).count());
    nodes = seen;
    for (JsonNode pod : nodePods) {
      long age = System.nanoTime() - createdNanos.computeIfAbsent(uid(pod), u -> System.nanoTime());
      boolean isReady =
          !broken.contains(name(pod))
              && (isReady(pod) || (age > START_NANOS && seen.size() >= MAJORITY));
      if (isReady != isReady(pod) || pod.at("/status/phase").asText().equals("Pending")) {
        setStatus(pod, "Running", isReady);
      }
    }
  }

  private Void runJob(JsonNode pod) throws IOException, InterruptedException {
    Path files = Files.createDirectories(plane.directory().resolve(uid(pod)));
    String account = "serviceaccounts/" + pod.at("/spec/serviceAccountName").asText();
    JsonNode token = plane.call("POST", path(account + "/token"), "{\"spec\": {}}");
    Files.writeString(files.resolve("token"), token.at("/status/token").asText());
    Files.writeString(files.resolve("namespace"), namespace);
    Files.copy(plane.certificate(), files.resolve("ca.crt"));
    List<String> arguments = new ArrayList<>();
    String nodesUrl = "http://127.0.0.1:" + metricsPort.getAddress().getPort();
    for (JsonNode argument : pod.at("/spec/containers/0/args")) {
      arguments.add(
          argument
              .asText()
              .replace("https://POD.quorate-node." + namespace + ".svc:7201", nodesUrl)
              .replace("/etc/quorate-keys/ca.pem", plane.certificate().toString()));
    }
    arguments.add("--service-account=" + files);
    Command.Ended ended =
        Cli.runInProcess(
            Map.of(
                "KUBERNETES_SERVICE_HOST",
                "127.0.0.1",
                "KUBERNETES_SERVICE_PORT",
                Integer.toString(plane.port())),
            new byte[0],
            arguments);
    System.out.println(name(pod) + " exited with " + ended.exitCode() + "\n" + ended.err());
    jobLog = ended.err();
    setStatus(pod, ended.exitCode() == 0 ? "Succeeded" : "Failed", false);
    return null;
  }

  private void setStatus(JsonNode pod, String phase, boolean isReady)
      throws IOException, InterruptedException {
    plane.call(
        "PATCH",
        path("pods/" + name(pod) + "/status"),
        """
        {"metadata": {"uid": "%s"},
         "status": {"phase": "%s", "conditions": [{"type": "Ready", "status": "%s"}]}}\
        """
            .formatted(uid(pod), phase, isReady ? "True" : "False"));
  }

  private String path(String resource) {
    return "/api/v1/namespaces/" + namespace + "/" + resource;
  }

  private static boolean isReady(JsonNode pod) {
    return pod.at("/status/conditions/0/status").asText().equals("True")
        && pod.at("/metadata/deletionTimestamp").isMissingNode();
  }

  private static String name(JsonNode pod) {
    return pod.at("/metadata/name").asText();
  }

  private static String uid(JsonNode pod) {
    return pod.at("/metadata/uid").asText();
  }
}
