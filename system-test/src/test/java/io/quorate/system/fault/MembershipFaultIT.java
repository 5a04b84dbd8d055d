package io.quorate.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.fault.inject.FaultKind;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.testreport.LongTest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Moves replicas between nodes under load, also while the node that runs the job is killed. The
 * clients' history must pass all checkers. {@code -Dfault.seed=N} replays the choices.
 */
@LongTest
@Order(81)
final class MembershipFaultIT {
  private static final long SEED = Long.getLong("fault.seed", System.nanoTime());

  @BeforeAll
  static void machineAllowsIt() throws Exception {
    FaultTools.require();
  }

  @Test
  void membersChangeUnderLoad() throws Exception {
    List<FaultKind> kinds =
        List.of(
            FaultKind.MORE_VOTERS,
            FaultKind.LEADER_REPLACED,
            FaultKind.NODE_DRAINED,
            FaultKind.NODE_REPLACED,
            FaultKind.NODES_RESTARTED);
    run("membership", kinds, NetworkedCluster.Options.DEFAULT.withNodes(5));
  }

  @Test
  void oneOfThreeNodesLosesItsDisk() throws Exception {
    run("lost-disk", List.of(FaultKind.DISK_LOST), NetworkedCluster.Options.DEFAULT);
  }

  @Test
  void allGroupsGrowToSevenVotersAndShrink() throws Exception {
    var cluster = new NetworkedCluster.Options(7, 2, 2, Map.of(), Map.of(), "");
    run("voters", List.of(FaultKind.VOTERS_SET), cluster);
  }

  private static void run(String name, List<FaultKind> kinds, NetworkedCluster.Options cluster)
      throws Exception {
    RunResult outcome =
        FaultRun.run(FaultRun.Options.once(name, SEED, kinds).withCluster(cluster.withFastStart()));

    assertThat(outcome.problems()).as("seed " + SEED).isEmpty();
    assertThat(outcome.slots()).hasSize(kinds.size());
  }
}
