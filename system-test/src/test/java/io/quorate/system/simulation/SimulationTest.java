package io.quorate.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Part;
import io.quorate.system.workload.history.Result;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.MemoryDirectory;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs seeds. {@code -Dsim.seeds=100000} runs more of them, {@code -Dsim.from=N} others, {@code
 * -Dsim.seed=N} one with its whole trace.
 */
final class SimulationTest {
  private static final int SEEDS = Integer.getInteger("sim.seeds", 100);
  private static final long FROM = Long.getLong("sim.from", 1);

  @TempDir(factory = MemoryDirectory.class)
  private Path home;

  @Test
  void noInvariantBreaksInAFewRuns() {
    for (long seed = FROM; seed < FROM + 30; seed++) {
      assertThat(Simulation.run(seed, Mistake.NONE, home, null).history()).isNotEmpty();
    }
  }

  @Test
  @SlowTest
  @Tag(Suite.CONTROL)
  void noInvariantBreaks() {
    runSeeds(Part.WHOLE.ofSeeds(FROM, SEEDS));
  }

  @Test
  @LongTest
  void noInvariantBreaksInManyMoreRuns() {
    runSeeds(Part.WHOLE.ofSeeds(FROM + SEEDS, 10L * SEEDS));
  }

  @Test
  @SlowTest
  @Tag(Suite.CONTROL)
  void noInvariantBreaksWithPipelining() {
    for (int i = 0; i < SEEDS / 4; i++) {
      long seed = World.FIRST_PIPELINED_SEED + i;
      boolean hasTransactions = i % 4 == 3;
      assertThat(Simulation.run(seed, Mistake.NONE, hasTransactions, home, null).history())
          .isNotEmpty();
    }
  }

  private void runSeeds(List<Long> seeds) {
    long count = seeds.size();
    long started = System.nanoTime();
    long steps = 0;
    long operations = 0;
    long unknown = 0;
    long compacting = 0;
    Map<String, Integer> moves = new TreeMap<>();
    long moving = 0;
    long retries = 0;
    for (long seed : seeds) {
      Simulation.Report report = Simulation.run(seed, Mistake.NONE, home, null);
      steps += report.steps();
      report.moves().forEach((what, times) -> moves.merge(what, times, Integer::sum));
      moving += report.moves().isEmpty() ? 0 : 1;
      retries += report.moves().containsKey("COMMIT") ? report.retries() : 0;
      compacting += report.hasCompactedATenant() ? 1 : 0;
      operations += report.history().size();
      unknown +=
          report.history().stream().filter(o -> o.result() instanceof Result.Unknown).count();
    }
    System.out.printf(
        "%d seeds: %d operations, %d of them of unknown outcome, %d steps, %d ms%n",
        count, operations, unknown, steps, (System.nanoTime() - started) / 1_000_000);
    System.out.printf(
        "%d seeds with moves; their outcomes, and faults by phase: %s%n", moving, moves);
    assertThat(moves)
        .containsKeys(
            "COMMIT",
            "ABORT",
            "MOVE_PHASE_EXPORTING",
            "MOVE_PHASE_IMPORTING",
            "MOVE_PHASE_FROZEN",
            "MOVE_PHASE_SEALED",
            "MOVE_PHASE_DROPPING");
    // A run in which nobody got an answer proves nothing.
    assertThat(operations).isGreaterThan(100 * count);
    assertThat(unknown).isLessThan(operations / 2);

    assertThat(retries)
        .as("retried leases and compactions in runs with moves")
        .isGreaterThan(count);
    assertThat(compacting).as("runs that compact a tenant").isGreaterThanOrEqualTo(count / 10);
  }

  /** A clock goes back by about the largest skew that time marks tolerate. */
  @Test
  @SlowTest
  @Tag(Suite.BASE)
  void theModelMarksTheSameSlotsAsReplicas() {
    assertThat(Simulation.run(795, Mistake.NONE, home, null).history()).isNotEmpty();
  }

  /** A node leads twice in a row, and gets a late reply to a message of its first term. */
  @Test
  void theModelConfirmsNoReadByARoundOfAnEarlierTerm() {
    assertThat(Simulation.run(159, Mistake.NONE, home, null).history()).isNotEmpty();
  }

  /** The last of these seeds runs on MapDB. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 17})
  @SlowTest
  @Tag(Suite.BASE)
  void theSameSeedIsTheSameRun(long seed) {
    Simulation.Report first = Simulation.run(seed, Mistake.NONE, home, null);
    Simulation.Report second = Simulation.run(seed, Mistake.NONE, home, null);
    assertThat(second.traceHash()).isEqualTo(first.traceHash());
    assertThat(second.steps()).isEqualTo(first.steps());
    assertThat(second.history()).isEqualTo(first.history());
  }

  @Test
  @SlowTest
  @Tag(Suite.BASE)
  void anotherSeedIsAnotherRun() {
    Simulation.Report first = Simulation.run(FROM, Mistake.NONE, home, null);
    Simulation.Report other = Simulation.run(FROM + 1, Mistake.NONE, home, null);
    assertThat(other.traceHash()).isNotEqualTo(first.traceHash());
  }

  @Test
  @EnabledIfSystemProperty(
      named = "sim.seed",
      matches = "-?[0-9]+",
      disabledReason = "it replays the run that -Dsim.seed names")
  void replay() {
    Simulation.Report report =
        Simulation.run(
            Long.getLong("sim.seed"),
            Mistake.NONE,
            Boolean.getBoolean("sim.transactions"),
            home,
            System.out::println);
    assertThat(report.history()).isNotEmpty();
  }
}
