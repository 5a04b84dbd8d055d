package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.LongTest;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The whole page docs/OPERATIONS.md, but for the loss of all nodes, on one cluster. */
@LongTest(seconds = 100)
final class RunbookIT {
  private static final int FEWEST_COMMANDS = 20;

  @Test
  void thePageDoesWhatItSays() throws Exception {
    DevCluster.Options options = new DevCluster.Options(3, 1, Map.of(), false);
    try (DevCluster started = DevCluster.start("runbook", options.forBusyMachine())) {
      Runbook runbook = new Runbook(started);
      QuorateClient client = runbook.client();
      var unused = client.kv().put("written", "before".getBytes(StandardCharsets.UTF_8));
      assertThat(runbook.runSections(heading -> !heading.equals(Runbook.ALL_LOST)))
          .isGreaterThanOrEqualTo(FEWEST_COMMANDS);
      assertThat(
              new String(client.kv().get("written").orElseThrow().value(), StandardCharsets.UTF_8))
          .isEqualTo("before");
    }
  }
}
