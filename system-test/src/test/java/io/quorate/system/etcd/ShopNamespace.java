package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.http.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The namespace {@code shop} with three levels of owners, under a controller manager with leader
 * election that restarts whenever it exits.
 */
final class ShopNamespace implements AutoCloseable {
  private static final String KINDS =
      "configmaps,statefulsets,pods,persistentvolumeclaims,secrets,services";

  /** It owns its pods and claims, and a config map owns it, as an operator's object would. */
  private static final String STATEFUL_SET =
      """
      {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "db",
        "ownerReferences": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "database", "uid": "%s"}]},
       "spec": {"replicas": %s, "podManagementPolicy": "Parallel",
        "persistentVolumeClaimRetentionPolicy": {"whenDeleted": "Delete"},
        "selector": {"matchLabels": {"app": "db"}},
        "template": {"metadata": {"labels": {"app": "db"}}, "spec": {"containers": [{"name": "db", "image": "db"}]}},
        "volumeClaimTemplates": [{"metadata": {"name": "data"},
         "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}]}}
      """;

  private final Path directory;
  private final ExecutorService supervisor = Executors.newSingleThreadExecutor();
  private final AtomicInteger starts = new AtomicInteger();
  private Set<String> saved = Set.of();

  /** Starts the controller manager, whose files go into the directory. */
  ShopNamespace(ApiServer server, Path directory) throws IOException {
    this.directory = directory;
    ProcessBuilder controllers =
        new ProcessBuilder(
                "kube-controller-manager",
                "--kubeconfig=" + server.writeKubeconfig(directory.resolve("kubeconfig")),
                "--secure-port=0",
                "--kube-api-qps=200",
                "--controllers=garbagecollector,namespace,statefulset,serviceaccount,pvc-protection")
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(directory.resolve("controllers.txt").toFile()));
    supervisor.execute(() -> supervise(controllers));
  }

  /** Creates the namespace with that many objects, and its empty neighbour {@code shop-2}. */
  void fill(int size) throws IOException, InterruptedException {
    var _ = kubectl("create namespace shop");
    String uid = kubectl("-n shop create configmap database -o jsonpath={.metadata.uid}");
    int replicas = size / 20;
    List<String> items = new ArrayList<>(List.of(STATEFUL_SET.formatted(uid, replicas)));
    for (int i = 0; i < size - 2 * replicas - 3; i++) {
      items.add(
          "{\"apiVersion\": \"v1\", \"kind\": \"Secret\", \"metadata\": {\"name\": \"s%s\"}, \"stringData\": {\"a\": \"%s\"}}"
              .formatted(i, "x".repeat(10_000)));
    }
    Path list = Files.writeString(directory.resolve("shop.json"), String.join("\n", items));
    var _ = kubectl("create namespace shop-2");
    var _ = kubectl("-n shop create service clusterip db --tcp=80");
    var _ = kubectl("-n shop create --validate=false -f " + list);
    saved =
        Await.until("the controllers create the pods", this::objects, all -> all.size() == size);
  }

  /** Returns when Kubernetes has deleted the namespace and all its objects. */
  void delete() throws IOException, InterruptedException {
    // The collector must see the topmost owner go before its dependents.
    var _ = kubectl("-n shop delete configmap database");
    var _ = kubectl("delete namespace shop --timeout=5m");
    assertThat(objects()).isEmpty();
  }

  /** Creates a config map in the other namespace, which a restore must leave alone. */
  void createNeighbour(String name) throws IOException, InterruptedException {
    var _ = kubectl("-n shop-2 create configmap " + name);
  }

  /** Checks that all UIDs are back and survive the garbage collector, and the neighbour remains. */
  void assertRestored(String neighbour) throws Exception {
    awaitCollector(neighbour);
    assertThat(objects()).isEqualTo(saved);
    assertThat(kubectl("-n shop-2 get configmaps -o name")).contains(neighbour);
  }

  int controllerManagerStarts() {
    return starts.get();
  }

  /** Restarts a program whenever it exits, until the thread is interrupted. */
  private void supervise(ProcessBuilder program) {
    try {
      while (true) {
        Process process = program.start();
        var _ = starts.incrementAndGet();
        try {
          process.waitFor();
        } finally {
          process.destroyForcibly().onExit().join();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Waits until the garbage collector has deleted an orphan that is newer than the restored
   * objects.
   */
  private void awaitCollector(String name) throws Exception {
    Path orphan =
        Files.writeString(
            directory.resolve("orphan.json"),
            """
            {"apiVersion": "v1", "kind": "Pod", "spec": {"containers": [{"name": "a", "image": "a"}]},
             "metadata": {"name": "%s", "ownerReferences": [{"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "gone", "uid": "0"}]}}
            """
                .formatted(name));
    var _ =
        Await.until(
            "a pod is created",
            () -> tryKubectl("-n shop create --validate=false -f " + orphan),
            created -> created.exitCode() == 0);
    var _ =
        Await.until(
            "the collector deletes it",
            () -> kubectl("-n shop get pod --ignore-not-found -o name " + name),
            String::isBlank);
  }

  /** The kinds, names and UIDs of the objects that are not being deleted. */
  private Set<String> objects() throws IOException, InterruptedException {
    Set<String> objects = new TreeSet<>();
    for (JsonNode item : Json.parse(kubectl("-n shop get -o json " + KINDS)).required("items")) {
      JsonNode metadata = item.required("metadata");
      if (!metadata.has("deletionTimestamp")) {
        objects.add(
            item.path("kind").asText()
                + " "
                + metadata.path("name").asText()
                + " "
                + metadata.path("uid").asText());
      }
    }
    return objects;
  }

  private String kubectl(String line) throws IOException, InterruptedException {
    return tryKubectl(line).orFail().out();
  }

  private Command.Ended tryKubectl(String line) throws IOException, InterruptedException {
    Stream<String> fixed =
        Stream.of(
            "kubectl",
            "--kubeconfig=" + directory.resolve("kubeconfig"),
            "--cache-dir=" + directory.resolve("cache"));
    return Command.run(
        Stream.concat(fixed, Stream.of(line.split(" "))).toList(), Map.of(), Await.PATIENCE);
  }

  @Override
  public void close() {
    var _ = supervisor.shutdownNow();
    supervisor.close();
  }
}
