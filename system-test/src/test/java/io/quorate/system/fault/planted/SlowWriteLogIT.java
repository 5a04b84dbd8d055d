package io.quorate.system.fault.planted;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.ServerProcess;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A node's log says which disk has delayed a write. */
@SlowTest
@Tag(Suite.CONTROL)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SlowWriteLogIT {
  private PlantedCluster planted;
  private DevCluster cluster;

  @BeforeAll
  void start() throws Exception {
    planted = PlantedCluster.start("slow-writes");
    cluster = planted.cluster();
  }

  @AfterAll
  void stop() {
    if (planted != null) {
      planted.close();
    }
  }

  @Test
  void aLeaderNamesItsOwnSlowSync() throws Exception {
    ServerProcess leader = leadEverything("n1");
    List<ServerProcess> followers = Leaders.others(cluster, leader);
    // With one follower gone, the quorum needs the leader's disk.
    followers.get(0).suspend();
    try {
      planted.arm(List.of(leader), Set.of(Plant.SLOW_SYNC));
      writeUntilLogged(leader, "slow write group=g\\d waited_for=sync .* sync_ms=[4-9]\\d\\d ");
      assertThat(usualCause(leader)).isEqualTo("sync");
    } finally {
      followers.get(0).resume();
    }
  }

  @Test
  void slowFollowersAreNotTakenForTheLeadersDisk() throws Exception {
    ServerProcess leader = leadEverything("n3");
    List<ServerProcess> followers = Leaders.others(cluster, leader);
    planted.arm(followers, Set.of(Plant.SLOW_SYNC));

    writeUntilLogged(leader, "slow write group=g\\d waited_for=quorum .* quorum_ms=[4-9]\\d\\d ");
    assertThat(usualCause(leader)).isEqualTo("quorum");
    for (ServerProcess follower : followers) {
      writeUntilLogged(follower, "slow log sync ms=[5-9]\\d\\d ");
    }
  }

  private ServerProcess leadEverything(String nodeId) throws Exception {
    planted.disarm();
    Leaders.everything(cluster, cluster.node(nodeId));
    return cluster.node(nodeId);
  }

  /** The most frequent cause in a node's next five lines. */
  private String usualCause(ServerProcess node) throws Exception {
    int start = Files.readString(node.log()).length();
    for (int i = 0; i < 5; i++) {
      writeUntilLogged(node, "waited_for=\\w+ ");
    }
    Map<String, Long> counts =
        Pattern.compile("waited_for=(\\w+) ")
            .matcher(Files.readString(node.log()).substring(start))
            .results()
            .collect(Collectors.groupingBy(cause -> cause.group(1), Collectors.counting()));
    return Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
  }

  private void writeUntilLogged(ServerProcess node, String line) throws Exception {
    int start = Files.readString(node.log()).length();
    try (KvApi kv = new KvApi(cluster)) {
      Await.untilTrue(
          node + " logs " + line,
          () -> {
            assertThat(kv.put("key", "value")).isPositive();
            String log = Files.readString(node.log()).substring(start);
            return Pattern.compile(line).matcher(log).find();
          });
    }
  }
}
