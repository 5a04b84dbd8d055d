package io.quorate.system.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Admin;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.AutopilotRequests.AutopilotStatus;
import io.quorate.client.admin.AutopilotRequests.GetAutopilot;
import io.quorate.client.admin.JobInfo;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.workload.ClientThreads;
import io.quorate.system.workload.TenantContents;
import io.quorate.testreport.LongTest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Without an admin command, a large tenant is spread over new groups, and a hot one gets its own.
 */
@LongTest
final class ShardAutopilotIT {
  private static final Map<String, String> SETTINGS =
      Map.of(
          "QUORATE_AUTOPILOT_BALANCE_AFTER_MS",
          "2s",
          "QUORATE_AUTOPILOT_GROUP_BYTES",
          Integer.toString(4 << 20),
          "QUORATE_AUTOPILOT_GROUP_OPERATIONS_PER_SECOND",
          "30");

  @Test
  void groupsAreAddedAndRelievedAndThenNothingMoves() throws Exception {
    try (DevCluster cluster =
            DevCluster.start(
                "shard-autopilot", new DevCluster.Options(1, SETTINGS).forBusyMachine());
        QuorateClient staff = cluster.client("system");
        QuorateClient large = cluster.client("default");
        QuorateClient hot = QuorateClient.builder(cluster.url()).build();
        ClientThreads load = new ClientThreads("hot")) {
      Admin admin = staff.admin();
      TenantContents.fill(large, 0, 300, 20_000);
      String contents = TenantContents.of(large);
      Await.until(
          "the large tenant is spread",
          () -> admin.tenant("default").groups(),
          List.of("g1", "g2")::equals);

      new Cli(cluster, cluster.signIn("system"))
          .runInProcess(
              "tenant",
              "create",
              "hot",
              "--shards",
              "1",
              "--owner",
              "ann",
              "--password-file",
              cluster.data().resolve("admin.password").toString())
          .orFail();
      var _ = hot.auth().login("hot", "ann", cluster.password());
      for (int i = 0; i < 4; i++) {
        load.start(30_000, hot::kv, kv -> kv.get("absent").isEmpty(), ended -> {});
      }
      Await.until(
          "the hot tenant is alone",
          Duration.ofMinutes(2),
          () -> List.of(admin.tenant("hot").groups(), admin.tenant("default").groups()),
          both -> Collections.disjoint(both.get(0), both.get(1)));

      AutopilotStatus atRest =
          Await.until(
              "the autopilot rests",
              () -> admin.call(new GetAutopilot()),
              status ->
                  status.reason().startsWith("no move")
                      && status.jobs().stream().allMatch(JobInfo::hasEnded));
      atRest.jobs().forEach(job -> System.out.println(job.description() + ": " + job.progress()));
      Thread.sleep(40_000); // Longer than shards are kept from returning to their last group.
      assertThat(admin.call(new GetAutopilot()).jobs()).isEqualTo(atRest.jobs());
      assertThat(TenantContents.of(large)).isEqualTo(contents);
    }
  }
}
