package io.quorate.system.acceptance.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.ExitCode;
import io.quorate.client.Kv;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Routine tasks of an operator, by the CLI, on a cluster of three nodes. */
@SlowTest
@Tag(Suite.CONTROL)
final class OperatorTasksIT {
  private static DevCluster cluster;
  private static Kv kv;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    DevCluster.Options options = new DevCluster.Options(3, 1, Map.of(), false);
    cluster = DevCluster.start("operator-tasks", options.forBusyMachine());
    kv = cluster.client("default").kv();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void awaitHealth() throws InterruptedException {
    Await.until("health", () -> staff("status"), status -> status.exitCode() == ExitCode.OK);
  }

  @Test
  void aNodeWithANewDiskReturnsByTheCommandThatHealthNames() throws Exception {
    var _ = kv.put("disk", "kept".getBytes(UTF_8));
    assertThat(staff("cluster", "rejoin", "n2", "--yes").exitCode()).isEqualTo(ExitCode.CONFLICT);
    ServerProcess node = cluster.node("n2");
    node.kill();
    Path data = cluster.data().resolve("n2/data");
    Files.move(data, data.resolveSibling("lost"));
    node.restart();
    Await.until(
        "the finding",
        () -> staff("status"),
        status ->
            status.exitCode() == ExitCode.DEGRADED
                && status.out().contains("quorate cluster rejoin n2"));

    staff("cluster", "rejoin", "n2", "--yes").orFail();

    awaitHealth();
    cluster.admin().makeLeader("g1", "n2");
    assertThat(kv.get("disk").orElseThrow().valueText()).isEqualTo("kept");
    assertThat(sum("quorate_group_member_changes_total{group=\"g1\",result=\"ok\"}"))
        .isGreaterThanOrEqualTo(2);
  }

  @Test
  void aTruncationEmptiesAllLogsAndKeepsTheHistory() throws Exception {
    var _ = kv.put("log", "old".getBytes(UTF_8));
    var _ = kv.put("log", "new".getBytes(UTF_8));
    cluster.awaitAgreement();
    long written = group().required("applied_index").asLong();

    JsonNode logs = Json.parse(staff("snapshot", "truncate-log", "g1", "--json").orFail().out());

    assertThat(logs.findValues("log_first_index"))
        .hasSize(3)
        .allMatch(first -> first.asLong() >= written);
    assertThat(sum("quorate_group_log_first_index{group=\"g1\"}"))
        .isGreaterThanOrEqualTo(3.0 * written);
    assertThat(cluster.client("default").browse().history("log".getBytes(UTF_8))).hasSize(2);
    Await.until(
        "the snapshots", OperatorTasksIT::group, g -> g.at("/snapshots/count").asInt() >= 3);
  }

  @Test
  void aTransferIsNotCountedAsAnElection() throws Exception {
    String changes = "quorate_group_leader_changes_total{cause=\"%s\",group=\"g1\"}";
    double transfers = sum(changes.formatted("transfer"));

    cluster
        .admin()
        .makeLeader("g1", group().required("leader").asText().equals("n1") ? "n3" : "n1");

    Await.until("the count", () -> sum(changes.formatted("transfer")), now -> now > transfers);
  }

  @Test
  void allGroupsShrinkAfterABackupAndGrowAgain() throws Exception {
    assertThat(staff("cluster", "voters", "5", "--yes").exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(staff("cluster", "voters", "1", "--dry-run").orFail().err())
        .contains("last backup of the cluster: none");

    staff("cluster", "voters", "1", "--backup-first", "--yes").orFail();

    Await.until("one voter", OperatorTasksIT::group, g -> g.required("members").size() == 1);
    assertThat(staff("status").out()).contains("1 voter,", "backup   system-");
    staff("cluster", "voters", "3", "--yes").orFail();
    Await.until("three voters", OperatorTasksIT::group, g -> g.required("members").size() == 3);
  }

  @Test
  void theClusterIsScheduledAsItIsBackedUp() throws IOException {
    staff("backup", "schedule", "--cluster", "--cron", "0 3 29 2 *").orFail();

    assertThat(staff("backup", "schedules").out()).contains("system");
    staff("backup", "unschedule", "system").orFail();
  }

  @Test
  void aDecommissionedNodeLeavesThePracticeCluster() throws Exception {
    cluster.grow(4);
    staff("cluster", "decommission", "n4", "--yes").orFail();
    cluster.node("n4").kill();

    cluster.startAgain();
    assertThat(cluster.nodeIds()).containsExactly("n1", "n2", "n3");

    Path log = cluster.data().resolve("n4/log/process.log");
    Files.delete(log);
    cluster.startAgain();
    assertThat(log).doesNotExist();
  }

  @Test
  void aTenantSeesOnlyItself() throws IOException {
    assertThat(new Cli(cluster, cluster.signIn("default")).runInProcess("status").orFail().out())
        .contains("tenant   default", "usage    ", "backup   ")
        .doesNotContain("n1", "g1");
  }

  private static Command.Ended staff(String... arguments) throws IOException {
    return new Cli(cluster, cluster.signIn("system")).runInProcess(arguments);
  }

  private static JsonNode group() throws IOException {
    return cluster.admin().get("/admin/v1/groups/g1");
  }

  /** The sum of one series over all nodes. */
  private static double sum(String series) throws IOException {
    double sum = 0;
    for (JsonNode node : cluster.admin().get("/admin/v1/nodes").required("items")) {
      URI metrics = URI.create("http://" + node.required("metrics_address").asText() + "/metrics");
      try (InputStream text = metrics.toURL().openStream()) {
        sum +=
            new String(text.readAllBytes(), UTF_8)
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .sum();
      }
    }
    return sum;
  }
}
