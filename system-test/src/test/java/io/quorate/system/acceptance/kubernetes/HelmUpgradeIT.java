package io.quorate.system.acceptance.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.testreport.LongTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Helm upgrades the chart against Kubernetes' own controllers. The state of the three pods is
 * written as their image tags, with an exclamation mark for a pod that is not ready.
 */
@LongTest
@EnabledIfSystemProperty(named = ControlPlane.PROGRAMS, matches = ".+")
final class HelmUpgradeIT {
  private static final String RELEASED_COMMIT = "73c84f75";
  private static final String RELEASE_0_6_0 = "59638d46";
  private static final ControlPlane PLANE =
      new ControlPlane(Distribution.find().workDirectory("control-plane"));

  private static Path releasedChart;
  private static int namespaces;

  private String namespace;
  private FakeKubelet kubelet;

  @BeforeAll
  static void startControlPlane() throws Exception {
    PLANE.start();
    releasedChart = chartOf(RELEASED_COMMIT);
  }

  private static Path chartOf(String commit) throws Exception {
    Path directory = Files.createDirectories(PLANE.directory().resolve(commit));
    Command.run(
            List.of(
                "sh",
                "-c",
                "git -C \"$0\" archive $1 deploy/kubernetes | tar -x -C \"$2\"",
                Distribution.find().root().toString(),
                commit,
                directory.toString()),
            Map.of(),
            Await.PATIENCE)
        .orFail();
    return directory.resolve("deploy/kubernetes");
  }

  @AfterAll
  static void stopControlPlane() throws InterruptedException {
    PLANE.stop();
  }

  @BeforeEach
  void createNamespace() throws Exception {
    namespace = "test-" + namespaces++;
    PLANE.call("POST", "/api/v1/namespaces", "{\"metadata\": {\"name\": \"" + namespace + "\"}}");
    kubelet = new FakeKubelet(PLANE, namespace);
  }

  @AfterEach
  void stopKubelet() {
    kubelet.stop();
  }

  /** Shows why the chart needs its rollout job, and that these tests notice a lost quorum. */
  @Test
  void theControllersRollingUpdateLosesTheQuorum() throws Exception {
    install(releasedChart, "--set image.tag=old");
    kubelet.broken.add("quorate-node-0");
    awaitPods("old! old old");
    helm("upgrade", releasedChart, "--set image.tag=new").orFail();
    awaitPods("new! new new");
    assertThat(Collections.min(kubelet.readyCounts)).isEqualTo(1);
  }

  @ParameterizedTest(name = "server-side apply: {0}")
  @ValueSource(booleans = {true, false})
  void anUpgradeFromTheReleasedChartWaitsForAnUnreadyPod(boolean isServerSide) throws Exception {
    install(releasedChart, "--set image.tag=old --server-side=" + isServerSide);
    kubelet.broken.add("quorate-node-0");
    awaitPods("old! old old");

    Future<Command.Ended> upgrade = startUpgrade("--reuse-values --set image.tag=new");
    awaitPods("new! old old");
    assertPodsStay("new! old old");
    assertThat(upgrade).isNotDone();

    kubelet.broken.clear();
    upgrade.get().orFail();
    awaitPods("new new new");
    assertThat(Collections.min(kubelet.readyCounts)).isEqualTo(2);
  }

  @Test
  void aRollbackRepairsAnUpgradeThatStoppedAtItsFirstPod() throws Exception {
    install(Chart.DIRECTORY, "--set image.tag=old");
    helm("upgrade", Chart.DIRECTORY, "--reuse-values").orFail();
    kubelet.broken.add("quorate-node-2");
    awaitPods("old old old!");
    Command.Ended failed = helm("upgrade", Chart.DIRECTORY, "--set image.tag=bad --timeout=15s");
    assertThat(failed.exitCode()).isNotZero();
    awaitPods("old old bad!");

    Future<Command.Ended> rollback = inBackground("rollback quorate -n " + namespace);
    awaitPods("old old old!");
    kubelet.broken.clear();
    rollback.get().orFail();
    awaitPods("old old old");
    assertThat(Collections.min(kubelet.readyCounts)).isEqualTo(2);
  }

  @Test
  void allPodsReturnAfterTheyWereDeletedAtOnce() throws Exception {
    install(Chart.DIRECTORY, "--set image.tag=old");
    PLANE.call("DELETE", "/api/v1/namespaces/" + namespace + "/pods", "");
    awaitPods("old! old! old!");
    awaitPods("old old old");
  }

  @Test
  void anUpgradeThatWouldStopVotersIsRejected() throws Exception {
    install(releasedChart, "--set image.tag=old");
    assertThat(helm("upgrade", Chart.DIRECTORY, "--set nodes.initial=1").err())
        .contains("nodes.initial can't change from 3 to 1");
    helm("upgrade", Chart.DIRECTORY, "--reuse-values --set nodes.replicas=5").orFail();
    assertThat(helm("upgrade", Chart.DIRECTORY, "--reuse-values --set nodes.replicas=3").err())
        .contains("nodes.replicas can't fall from 5 to 3");
    helm("upgrade", Chart.DIRECTORY, "--reuse-values --set nodes.replicas=4").orFail();
    awaitPods("old old old old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"upgrade", "rollback"})
  void aPodIsRemovedOnlyWhenItHasNoReplicas(String action) throws Exception {
    install(Chart.DIRECTORY, "--set image.tag=old");
    helm("upgrade", Chart.DIRECTORY, "--reuse-values --set nodes.replicas=4").orFail();
    awaitPods("old old old old");
    String shrink =
        action.equals("upgrade")
            ? arguments("upgrade", Chart.DIRECTORY, "--reuse-values --set nodes.replicas=3")
            : "rollback quorate 1 -n " + namespace;

    kubelet.placement = "revision 2\nquorate-node-3 g1\n";
    assertThat(PLANE.helm(shrink).exitCode()).isNotZero();
    assertThat(kubelet.jobLog).contains("quorate-node-3 has replicas of g1");
    assertPodsStay("old old old old");

    kubelet.placement = "revision 3\nquorate-node-3\n";
    PLANE.helm(shrink).orFail();
    awaitPods("old old old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--reuse-values", "--reset-then-reuse-values"})
  void releasedValuesGiveTheSamePodsAndPolicies(String reuse) throws Exception {
    install(
        chartOf(RELEASE_0_6_0),
        "--set image.tag=old,cluster.name=eu,nodes.storage.size=1024Mi,nodes.rejoin={1}"
            + ",nodes.nodeSelector.disk=local,gateways.tolerations[0].key=edge");
    List<JsonNode> before = specs();
    helm("upgrade", Chart.DIRECTORY, reuse).orFail();
    assertThat(specs()).isEqualTo(before);
  }

  @Test
  void anUpgradeThatWouldBreakPodsLaterIsRejected() throws Exception {
    install(chartOf(RELEASE_0_6_0), "--set image.tag=old,cluster.name=eu");
    PLANE.call(
        "POST",
        "/api/v1/namespaces/" + namespace + "/secrets",
        """
        {"metadata": {"name": "quorate"}, "stringData": {"quorate-node-0.pem": "x"}}\
        """);
    Map<String, String> errors =
        Map.of(
            "cluster.name=us", "cluster.name can't change from eu to us",
            "nodes.config.cluster.name=us", "cluster.name can't change from eu to us",
            "nodes.config.node.data_dir=/tmp", "data_dir can't change",
            "nodes.storage.size=40Gi", "size can't change from 20Gi to 40Gi",
            "nodes.storage.className=fast", "className can't change",
            "nodes.replicas=4", "lacks quorate-node-3.pem");
    for (var error : errors.entrySet()) {
      assertThat(helm("upgrade", Chart.DIRECTORY, "--reuse-values --set " + error.getKey()).err())
          .contains(error.getValue());
    }
    assertThat(helm("upgrade", Chart.DIRECTORY, "--set image.tag=old").err())
        .contains("set cluster.name=eu");
  }

  private List<JsonNode> specs() throws Exception {
    String apps = "/apis/apps/v1/namespaces/" + namespace;
    String network = "/apis/networking.k8s.io/v1/namespaces/" + namespace;
    JsonNode nodes = PLANE.call("GET", apps + "/statefulsets/quorate-node", "").path("spec");
    // This variable has a value only during an installation.
    ((ArrayNode) nodes.at("/template/spec/containers/0/env"))
        .removeIf(
            variable -> variable.path("name").asText().equals("QUORATE_BOOTSTRAP_MARKER_DIR"));
    return List.of(
        nodes,
        PLANE.call("GET", apps + "/deployments/quorate-gateway", "").path("spec"),
        PLANE.call("GET", network + "/networkpolicies/quorate-node", "").path("spec"));
  }

  private void install(Path chart, String options) throws Exception {
    helm("install", chart, options).orFail();
    awaitPods("old old old");
    kubelet.readyCounts.clear();
  }

  private Command.Ended helm(String action, Path chart, String options) throws Exception {
    return PLANE.helm(arguments(action, chart, options));
  }

  private Future<Command.Ended> startUpgrade(String options) {
    return inBackground(arguments("upgrade", Chart.DIRECTORY, options));
  }

  private String arguments(String action, Path chart, String options) {
    return action + " quorate " + chart + " -n " + namespace + " " + options;
  }

  private static Future<Command.Ended> inBackground(String arguments) {
    FutureTask<Command.Ended> task = new FutureTask<>(() -> PLANE.helm(arguments));
    new Thread(task, "helm").start();
    return task;
  }

  private void awaitPods(String wanted) throws InterruptedException {
    Await.until(
        wanted,
        Await.PATIENCE.dividedBy(3),
        () -> Optional.of(pods()).filter(pods -> !pods.equals(wanted)));
  }

  /** Watches the pods for several of the rollout job's polls. */
  private void assertPodsStay(String wanted) throws InterruptedException {
    for (int n = 0; n < 50; n++) {
      assertThat(pods()).isEqualTo(wanted);
      Thread.sleep(100);
    }
  }

  private String pods() {
    return new TreeMap<>(kubelet.nodes())
        .values().stream()
            .map(pod -> pod.image().replace("quorate:", "") + (pod.isReady() ? "" : "!"))
            .collect(Collectors.joining(" "));
  }
}
