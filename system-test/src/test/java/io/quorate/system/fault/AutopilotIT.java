package io.quorate.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.admin.AutopilotRequests.AutopilotStatus;
import io.quorate.client.admin.AutopilotRequests.GetAutopilot;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.RestartNodes;
import io.quorate.system.checker.HistoryJudge;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad;
import io.quorate.system.workload.TenantContents;
import io.quorate.system.workload.history.Result;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * A cluster under checked load grows from three nodes to six, and then loses the node that runs its
 * controller. No admin command is sent until it has been quiet for {@code -Dquiet.seconds} (180).
 */
@LongTest
final class AutopilotIT {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final Duration QUIET = Duration.ofSeconds(Long.getLong("quiet.seconds", 180));
  private static final int GROUPS = 10;
  private static final Map<String, String> TIMERS =
      Map.of(
          "QUORATE_AUTOPILOT_REPLACE_AFTER_MS", "20s", "QUORATE_AUTOPILOT_BALANCE_AFTER_MS", "10s");

  @AutoClose private DevCluster cluster;
  @AutoClose private QuorateClient staff;
  private int loads;

  @Test
  void theClusterSpreadsHealsAndComesToRest() throws Throwable {
    cluster =
        DevCluster.start("autopilot", new DevCluster.Options(GROUPS, TIMERS).forBusyMachine());
    staff = cluster.client("system");
    // Of the 16 shards, some groups have one and others two.
    try (QuorateClient owner = cluster.client("default")) {
      TenantContents.fill(owner, 0, 40_000, 2_048);
    }

    underLoad(() -> {
      cluster.grow(6);
      awaitRest(nodes -> nodes.size() == 6);
    });
    Map<String, Long> bytes = bytesByNode();
    double mean = bytes.values().stream().mapToLong(Long::longValue).average().orElseThrow();
    System.out.println("bytes by node: " + bytes);
    assertThat(bytes.values()).allSatisfy(own -> assertThat(own / mean).isBetween(0.8, 1.2));

    String dead = staff.admin().group("meta").leader();
    underLoad(() -> {
      cluster.node(dead).kill();
      awaitRest(nodes -> !nodes.contains(dead));
    });
    assertThat(cluster.awaitAgreement())
        .allSatisfy(group ->
            assertThat(group.members())
                .hasSize(3)
                .noneMatch(member -> member.role().equals("learner")));
    assertThat(cli("cluster autopilot status"))
        .contains("autopilot: " + dead + " has been silent", "of the mean data");

    List<JobInfo> jobs = status().jobs();
    underLoad(() -> Thread.sleep(QUIET.toMillis() / 10));
    Thread.sleep(QUIET.toMillis() / 10 * 9);
    assertThat(status().jobs()).as("moves of a balanced cluster").isEqualTo(jobs);
    JobInfo roll = staff.admin().call(new RestartNodes(List.of(), true));
    assertThat(roll.toString()).as("a rolling restart").contains("n6").doesNotContain(dead);
    operatorsHaveTheLastWord();
  }

  private void operatorsHaveTheLastWord() throws Exception {
    cli("cluster drain n6 --yes");
    Await.until(
        "the drain is observed",
        () -> cli("cluster autopilot plan"),
        plan -> plan.contains("n6 was drained"));
    cli("cluster autopilot off");
    cli("cluster maintenance n6 --end");
    Await.until(
        "the autopilot would act", this::status, status -> status.reason().endsWith("n6 has 0%"));
    Thread.sleep(6_000); // Three observations, after each of which it could wrongly act.
    assertThat(bytesByNode()).doesNotContainKey("n6");
    cli("cluster autopilot balancing off");
    cli("cluster autopilot on");
    Await.until(
        "only replacements run",
        this::status,
        status -> status.reason().startsWith("balancing is off"));
    assertThat(status().balancingDisabled()).isTrue();
    assertThat(bytesByNode()).doesNotContainKey("n6");
    cli("cluster autopilot balancing on");
    Await.untilTrue("n6 is used again", () -> bytesByNode().containsKey("n6"));
  }

  private String cli(String command) throws IOException {
    String out =
        new Cli(cluster, cluster.signIn("system")).runInProcess(command.split(" ")).orFail().out();
    System.out.print(out);
    return out;
  }

  private AutopilotStatus status() {
    return staff.admin().call(new GetAutopilot());
  }

  private void awaitRest(Predicate<Set<String>> usedNodes) throws InterruptedException {
    long startNanos = System.nanoTime();
    Await.until("the nodes with replicas", PATIENCE, () -> bytesByNode().keySet(), usedNodes);
    Await.until(
        "the autopilot rests",
        PATIENCE,
        () -> status().reason(),
        reason -> reason.startsWith("no move") && !reason.contains("behind"));
    System.out.println(
        "at rest after " + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() + " s");
  }

  /** The bytes of values, which all have one size but for the few of the load. */
  private Map<String, Long> bytesByNode() {
    Map<String, Long> bytes = new TreeMap<>();
    staff
        .admin()
        .groups()
        .forEach(group ->
            group
                .members()
                .forEach(member ->
                    bytes.merge(
                        member.nodeId(),
                        group.groupId().equals("meta") ? 0 : group.keys() * 2_048,
                        Long::sum)));
    return bytes;
  }

  private void underLoad(Executable phase) throws Throwable {
    LoadKeys keys = LoadKeys.of(cluster, "autopilot-" + ++loads, 1);
    RegisterLoad load = new RegisterLoad(cluster.url(), cluster.session(), keys, loads);
    try (load) {
      phase.execute();
    }
    System.out.println("checking " + load.recorder().size() + " operations");
    assertThat(load.recorder().from(0))
        .anyMatch(operation -> operation.result() instanceof Result.Written);
    try (KvApi kv = new KvApi(cluster)) {
      assertThat(HistoryJudge.judge(load.recorder(), keys, kv.scan(keys.prefix())))
          .isEqualTo(HistoryJudge.Findings.none());
    }
  }
}
