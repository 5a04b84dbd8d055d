package io.quorate.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Part;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.MemoryDirectory;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs seeds with transactions. It takes the properties of {@link SimulationTest}. */
final class SimulatedTransactionsTest {
  private static final int SEEDS = Integer.getInteger("sim.seeds", 26);
  private static final long FROM = Long.getLong("sim.from", 1);

  /** Only a long run is certain to reach these cases. */
  private static final EnumSet<Coverage> RARE =
      EnumSet.of(Coverage.PREPARE_OF_OVERDUE_KEY, Coverage.EARLIER_POSITION);

  @TempDir(factory = MemoryDirectory.class)
  private Path home;

  @Test
  @SlowTest
  @Tag(Suite.CONTROL)
  void noInvariantBreaks() {
    runSeeds(Part.WHOLE.ofSeeds(FROM, SEEDS));
  }

  @Test
  @LongTest
  void noInvariantBreaksInManyMoreRuns() {
    runSeeds(Part.selected().ofSeeds(FROM + SEEDS, 1_000));
  }

  private void runSeeds(List<Long> seeds) {
    long count = seeds.size();
    long started = System.nanoTime();
    Map<Coverage, Integer> coverage = new EnumMap<>(Coverage.class);
    int moves = 0;
    for (long seed : seeds) {
      Simulation.Report report = run(seed);
      report.coverage().forEach((what, times) -> coverage.merge(what, times, Integer::sum));
      moves += report.moves().getOrDefault("COMMIT", 0);
    }
    System.out.printf(
        "%d seeds from %d: %d moves, %s, %d ms%n",
        count, seeds.get(0), moves, coverage, (System.nanoTime() - started) / 1_000_000);
    assertThat(coverage.keySet())
        .containsAll(count < 200 ? EnumSet.complementOf(RARE) : EnumSet.allOf(Coverage.class));
    assertThat(coverage.get(Coverage.TWO_GROUPS)).isGreaterThan((int) (10 * count));
    assertThat(coverage.get(Coverage.THREE_GROUPS)).isGreaterThan((int) (2 * count));
    assertThat(moves).isGreaterThan((int) count);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 4})
  @SlowTest
  @Tag(Suite.BASE)
  void theSameSeedIsTheSameRun(long seed) {
    assertThat(run(seed).traceHash()).isEqualTo(run(seed).traceHash());
  }

  private Simulation.Report run(long seed) {
    return Simulation.run(seed, Mistake.NONE, true, home, null);
  }
}
