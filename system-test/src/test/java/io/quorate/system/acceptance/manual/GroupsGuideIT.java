package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.LongTest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Runs docs/operating/GROUPS.md on the demo's cluster. */
@LongTest
final class GroupsGuideIT {
  @Test
  void thePageDoesWhatItSays() throws Exception {
    Programs.assume("jq");
    DevCluster.Options options = new DevCluster.Options(3, 2, Map.of(), false).forBusyMachine();
    try (DevCluster cluster =
            DevCluster.start("groups-guide", options, data -> {}, List.of("--demo"));
        Runbook reader = new Runbook(cluster, "docs/operating/GROUPS.md")) {
      reader.checkPrints();
      reader.run(reader.sections().toArray(String[]::new));

      assertThat(cluster.data().resolve("g1.qsnap")).isNotEmptyFile();
      assertThat(reader.command("quorate cluster members g1")).doesNotContain("n4");
      assertThat(cluster.admin().get("/admin/v1/restores").findValuesAsText("state"))
          .containsExactly("ok", "ok");
    }
  }
}
