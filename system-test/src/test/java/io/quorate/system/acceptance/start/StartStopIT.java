package io.quorate.system.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.SharedCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A cluster keeps its data when it is stopped and started again. */
@ExtendWith(SharedCluster.class)
@SlowTest
@Tag(Suite.START)
final class StartStopIT {
  private static final long SERVES_WITHIN_MS = 15_000;

  /** Times are judged on a machine that does nothing else ({@code -Dlimits=true}). */
  private static void judgeStart(DevCluster cluster) {
    if (Boolean.getBoolean("limits")) {
      assertThat(cluster.startMillis()).isLessThan(SERVES_WITHIN_MS);
    }
  }

  @Test
  void dataSurvivesStopAndStart(DevCluster cluster) throws Exception {
    System.out.printf("start: serving %d ms after the launcher%n", cluster.startMillis());
    judgeStart(cluster);
    assertThat(cluster.nodeIds()).containsExactly("n1", "n2", "n3");
    assertThat(cluster.admin().groups()).hasSize(5);

    Map<String, String> rows = new LinkedHashMap<>();
    for (int i = 0; i < 2_000; i++) {
      rows.put(String.format(Locale.ROOT, "keep/%04d", i), "value " + i);
    }
    try (KvApi kv = new KvApi(cluster)) {
      kv.putAll(rows);
    }

    List<ServerProcess> before = cluster.processes();
    assertThat(cluster.stop().exitCode()).isZero();
    assertThat(before).noneMatch(ServerProcess::isAlive);

    cluster.startAgain();
    System.out.printf("start: serving again after %d ms%n", cluster.startMillis());
    judgeStart(cluster);
    try (KvApi kv = new KvApi(cluster)) {
      assertThat(kv.scan("keep/")).isEqualTo(rows);
      long first = kv.put("keep/0000", "changed");
      assertThat(kv.put("keep/0000", "changed again")).isGreaterThan(first);
    }
  }

  @Test
  void aStopWhileTheLogIsReplayedIsCleanAndKeepsAllData(DevCluster cluster) throws Exception {
    Map<String, String> rows = new LinkedHashMap<>();
    for (int i = 0; i < 2_000; i++) {
      rows.put("replay/" + i, "value " + i);
    }
    try (KvApi kv = new KvApi(cluster)) {
      kv.putAll(rows);
    }
    cluster.killAll();
    int before = Files.readString(cluster.node("n1").log()).length();
    for (String nodeId : cluster.nodeIds()) {
      cluster.node(nodeId).restart();
    }
    Path log = cluster.node("n1").log();
    Await.untilTrue(
        "n1 opens its replicas", () -> Files.readString(log).indexOf("replica opened", before) > 0);
    for (String nodeId : cluster.nodeIds()) {
      cluster.node(nodeId).terminate();
      assertThat(Files.readString(cluster.node(nodeId).log()))
          .doesNotContain("SIGSEGV")
          .endsWith("stopped\n");
    }
    cluster.startAgain();
    try (KvApi kv = new KvApi(cluster)) {
      assertThat(kv.scan("replay/")).hasSize(rows.size());
    }
  }
}
