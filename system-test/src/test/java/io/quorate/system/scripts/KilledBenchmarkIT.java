package io.quorate.system.scripts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.system.harness.Distribution;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real benchmark is killed while its cluster serves. */
@SlowTest
@Tag(Suite.START)
final class KilledBenchmarkIT {
  private static final String STARTING = "starting a cluster in ";

  @Test
  void theNextRunRemovesItsServersAndItsData(@TempDir Path registry) throws Exception {
    assumeTrue(
        Distribution.find().build().toString().isEmpty(),
        "the benchmark would replace the quick build that this test runs from");
    ScriptRuns runs = new ScriptRuns(registry);
    Process benchmark = runs.start("system-test/bench --built restart");
    List<String> output =
        benchmark
            .inputReader(UTF_8)
            .lines()
            .takeWhile(line -> !line.startsWith("warming up"))
            .toList();
    assumeTrue(
        output.stream().noneMatch(line -> line.contains("was not started")), output::toString);
    assertThat(benchmark.isAlive()).as("%s", output).isTrue();
    Path data =
        output.stream()
            .filter(line -> line.startsWith(STARTING))
            .map(line -> Path.of(line.substring(STARTING.length())))
            .findFirst()
            .orElseThrow();

    ScriptRuns.killTree(benchmark);
    assertThat(runs.processes()).as("three nodes and a gateway").hasSizeGreaterThanOrEqualTo(4);
    assertThat(data).isNotEmptyDirectory();

    // This run ends at its check of the disk.
    assertThat(runs.run("system-test/bench --built replacement --megabytes 1000000000000").err())
        .contains("was not started");
    runs.awaitNothingLeft();
    assertThat(data.getParent()).doesNotExist();
  }
}
