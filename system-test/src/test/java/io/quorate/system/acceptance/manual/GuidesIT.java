package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.LongTest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The commands of the README's tour and of the guides for developers and owners work. */
@LongTest
final class GuidesIT {
  /** UNDO uses the tenant of TENANTS. The README is last, because its tour stops the cluster. */
  private static final List<String> PAGES =
      List.of(
          "docs/using/GETTING-STARTED.md",
          "docs/using/TENANTS.md",
          "docs/using/UNDO.md",
          "docs/using/IMPORT-EXPORT.md",
          "README.md");

  @Test
  void eachPageDoesWhatItSays() throws Exception {
    DevCluster.Options options = new DevCluster.Options(3, 2, Map.of(), false);
    try (DevCluster cluster =
        DevCluster.start("guides", options.forBusyMachine(), data -> {}, List.of("--demo"))) {
      for (String page : PAGES) {
        Runbook reader = new Runbook(cluster, page);
        if (page.endsWith("UNDO.md")) {
          // Its reader has signed out as an operator, as TENANTS says.
          reader.command("quorate logout --context system@127.0.0.1:8080");
        }
        reader.checkPrints();
        assertThat(reader.run(reader.sections().toArray(String[]::new))).isNotEmpty();
      }
    }
  }
}
