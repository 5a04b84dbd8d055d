package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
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
  private static final String PATTERNS =
      " --pattern /registry/namespaces/shop --pattern /registry/*/shop/ --pattern /registry/*/*/shop/";

  @AutoClose private static EtcdCluster etcd;
  @AutoClose private static ApiServer server;
  @AutoClose private static ShopNamespace shop;

  @BeforeAll
  static void fillANamespace() throws Exception {
    Programs.assume("kube-apiserver", "kube-controller-manager", "kubectl", "curl");
    etcd =
        EtcdCluster.start(
            "kube-namespace", new DevCluster.Options(3, 1, Map.of(), true).forBusyMachine());
    server = new ApiServer(etcd, "k8s", List.of(etcd.url()));
    server.awaitReady();
    shop = new ShopNamespace(server, etcd.cluster().data().resolve("kube-k8s"));
    shop.fill(OBJECTS);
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
    shop.delete();
    Thread.sleep(round == 0 ? DELAY : Duration.ZERO);
    String later = "later-" + round;
    shop.createNeighbour(later);

    String command =
        isRevert ? "kv revert --before " + before : "restore in-place " + backup + " k8s";
    if (killsLeader) {
      runWhileTheLeaderDies(
          command + PATTERNS + " --yes", isRevert ? "reverting" : "copying the keys");
    } else {
      System.out.print(owner(command + PATTERNS + " --yes"));
    }

    shop.assertRestored(later);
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

  private static String owner(String line) throws IOException {
    return etcd.owner("k8s", line).orFail().out();
  }
}
