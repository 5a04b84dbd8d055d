package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Under a running controller manager, a deleted namespace returns with every UID by the commands of
 * docs/operating/NAMESPACE.md. It needs Kubernetes' programs on the PATH. {@code
 * -Dnamespace.objects=N} sets the size of the namespace, {@code -Dnamespace.rounds=N} the number of
 * deletions, and {@code -Dnamespace.delay=PT8M} how late the first one is reverted.
 */
@LongTest
final class NamespaceRestoreIT {
  private static final int OBJECTS = Integer.getInteger("namespace.objects", 1_000);
  private static final int ROUNDS = Integer.getInteger("namespace.rounds", 4);
  private static final Duration DELAY =
      Duration.parse(System.getProperty("namespace.delay", "PT0S"));
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final String KINDS =
      "configmaps,statefulsets,pods,persistentvolumeclaims,secrets,services";
  private static final String PATTERNS =
      " --pattern /registry/namespaces/shop --pattern /registry/*/shop/ --pattern /registry/*/*/shop/";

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

  @AutoClose private static EtcdCluster etcd;
  @AutoClose private static ApiServer server;
  private static Thread supervisor;
  private static Path directory;
  private static Set<String> saved;

  @BeforeAll
  static void fillANamespace() throws Exception {
    Programs.assume("kube-apiserver", "kube-controller-manager", "kubectl", "curl");
    etcd =
        EtcdCluster.start(
            "kube-namespace", new DevCluster.Options(3, 1, Map.of(), true).forBusyMachine());
    server = new ApiServer(etcd, "k8s", List.of(etcd.url()));
    server.awaitReady();
    directory = etcd.cluster().data().resolve("kube-k8s");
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
    supervisor = Thread.ofPlatform().start(() -> supervise(controllers));
    var _ = kubectl("create namespace shop");
    String uid = kubectl("-n shop create configmap database -o jsonpath={.metadata.uid}");
    int replicas = OBJECTS / 20;
    List<String> items = new ArrayList<>(List.of(STATEFUL_SET.formatted(uid, replicas)));
    for (int i = 0; i < OBJECTS - 2 * replicas - 3; i++) {
      items.add(
          "{\"apiVersion\": \"v1\", \"kind\": \"Secret\", \"metadata\": {\"name\": \"s%s\"}, \"stringData\": {\"a\": \"%s\"}}"
              .formatted(i, "x".repeat(10_000)));
    }
    Path list = Files.writeString(directory.resolve("shop.json"), String.join("\n", items));
    var _ = kubectl("create namespace shop-2");
    var _ = kubectl("-n shop create service clusterip db --tcp=80");
    var _ = kubectl("-n shop create --validate=false -f " + list);
    saved =
        Await.until(
            "the controllers create the pods",
            PATIENCE,
            NamespaceRestoreIT::objects,
            all -> all.size() == OBJECTS);
  }

  /** Restarts a program whenever it exits, until the thread is interrupted. */
  private static void supervise(ProcessBuilder program) {
    try {
      while (true) {
        Process process = program.start();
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

  @AfterAll
  static void stopControllers() throws InterruptedException {
    if (supervisor != null) {
      supervisor.interrupt();
      supervisor.join();
    }
  }

  static IntStream rounds() {
    return IntStream.range(0, ROUNDS);
  }

  @ParameterizedTest
  @MethodSource("rounds")
  void aDeletedNamespaceReturnsWithEveryUid(int round) throws Exception {
    boolean isRevert = round % 2 == 0;
    boolean killsLeader = round % 4 >= 2;
    String backup = Json.parse(owner("backup create --json --tenant k8s")).required("id").asText();
    Instant before = Instant.now();
    // The collector must see the topmost owner go before its dependents.
    var _ = kubectl("-n shop delete configmap database");
    var _ = kubectl("delete namespace shop --timeout=5m");
    Thread.sleep(round == 0 ? DELAY : Duration.ZERO);
    String later = "later-" + round;
    var _ = kubectl("-n shop-2 create configmap " + later);

    String command =
        isRevert ? "kv revert --before " + before : "restore in-place " + backup + " k8s";
    if (killsLeader) {
      runWhileTheLeaderDies(
          command + PATTERNS + " --yes", isRevert ? "reverting" : "copying the keys");
    } else {
      System.out.print(owner(command + PATTERNS + " --yes"));
    }

    awaitCollector(later);
    assertThat(objects()).isEqualTo(saved);
    assertThat(kubectl("-n shop-2 get configmaps -o name")).contains(later);
  }

  private static void runWhileTheLeaderDies(String command, String phase) throws Exception {
    DevCluster cluster = etcd.cluster();
    ServerProcess leader = cluster.node(cluster.admin().dataGroups().get(0).leader());
    String job =
        "/admin/v1/jobs/"
            + Json.parse(owner(command + " --no-wait --json")).findValue("job_id").asText();
    // Without a pause, because the keys are written within a second.
    JsonNode seen = cluster.admin().get(job);
    while (!seen.hasNonNull("ended_at") && !seen.path("progress").asText().startsWith(phase)) {
      seen = cluster.admin().get(job);
    }
    leader.kill();
    assertThat(seen.hasNonNull("ended_at")).as("the job has ended before the kill").isFalse();
    JsonNode ended =
        Await.until(
            "the job ends",
            PATIENCE,
            () -> cluster.admin().get(job),
            found -> found.hasNonNull("ended_at"));
    leader.restart();
    var _ = cluster.awaitServing();
    assertThat(ended.path("state").asText()).as(ended.toString()).isEqualTo("ok");
  }

  /**
   * Waits until the garbage collector has deleted an orphan that is newer than the restored
   * objects.
   */
  private static void awaitCollector(String name) throws Exception {
    Path orphan =
        Files.writeString(
            directory.resolve("orphan.json"),
            """
            {"apiVersion": "v1", "kind": "Pod", "spec": {"containers": [{"name": "a", "image": "a"}]},
             "metadata": {"name": "%s", "ownerReferences": [{"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "gone", "uid": "0"}]}}
            """
                .formatted(name));
    var _ =
        Await.value(
            "a pod is created",
            PATIENCE,
            () -> kubectl("-n shop create --validate=false -f " + orphan));
    var _ =
        Await.until(
            "the collector deletes it",
            PATIENCE,
            () -> kubectl("-n shop get pod --ignore-not-found -o name " + name),
            String::isBlank);
  }

  /** The kinds, names and UIDs of the objects that are not being deleted. */
  private static Set<String> objects() throws IOException, InterruptedException {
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

  private static String owner(String line) throws IOException {
    return etcd.owner("k8s", line).orFail().out();
  }

  private static String kubectl(String line) throws IOException, InterruptedException {
    Stream<String> fixed =
        Stream.of(
            "kubectl",
            "--kubeconfig=" + directory.resolve("kubeconfig"),
            "--cache-dir=" + directory.resolve("cache"));
    return Command.run(
            Stream.concat(fixed, Stream.of(line.split(" "))).toList(), Map.of(), PATIENCE)
        .orFail()
        .out();
  }
}
