package io.quorate.system.fault.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.fault.recovery.RecoveryJudge.Success;
import io.quorate.system.harness.Part;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Recovery is never silently wrong, in random sequences of faults and remedies. {@code
 * -Drecovery.sequences=N} sets their number and {@code -Drecovery.seed=N} the seed of the first;
 * each further sequence has the next seed.
 */
@LongTest
final class RecoveryIT {
  /** So many sequences must have a success of every kind. */
  private static final int MANY = 15;

  private final List<Long> seeds =
      Part.selected()
          .ofSeeds(
              Long.getLong("recovery.seed", new Random().nextInt(1_000_000)),
              Integer.getInteger("recovery.sequences", RecoveryPlan.DISASTERS.size()));

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void successesEqualTheHistoryAndFailuresAreTyped() throws Exception {
    List<String> problems = new ArrayList<>();
    Set<Success> neverSucceeded = EnumSet.allOf(Success.class);
    for (long seed : seeds) {
      Result result = run(seed, Optional.empty());
      for (String problem : result.problems()) {
        problems.add("seed " + seed + ": " + problem);
      }
      neverSucceeded.removeIf(kind -> result.judge().count(kind) > 0);
    }
    assertThat(problems).isEmpty();
    if (seeds.size() >= MANY) {
      assertThat(neverSucceeded).isEmpty();
    }
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void keysOfMissedMovesAreServedOrNamedAsLost() throws Exception {
    int damaging = 0;
    for (long seed : seeds) {
      RecoverySequence.say("missed moves, seed " + seed);
      try (MissedMoves sequence = new MissedMoves(seed)) {
        damaging += sequence.run().isEmpty() ? 0 : 1;
      }
    }
    RecoverySequence.say(damaging + " of " + seeds.size() + " sequences have damaged a tenant");
    if (seeds.size() >= MANY) {
      assertThat(damaging).isPositive();
    }
  }

  /** The judge of a sequence, and its violations with whatever else went wrong. */
  record Result(RecoveryJudge judge, List<String> problems) {}

  static Result run(long seed, Optional<Plant> bug) throws IOException, InterruptedException {
    RecoveryPlan plan = RecoveryPlan.of(seed);
    RecoverySequence.say("seed " + seed + ": " + plan.rounds());
    long startMs = System.currentTimeMillis();
    try (RecoverySequence sequence = new RecoverySequence(seed, bug)) {
      List<String> problems = new ArrayList<>();
      try {
        sequence.run(plan);
        problems.addAll(sequence.judge.shortfalls());
      } catch (AssertionError | RuntimeException e) {
        // What was observed until then may explain it.
        e.printStackTrace(System.out);
        problems.add("the sequence did not finish: " + e);
      }
      problems.addAll(sequence.judge.violations());
      RecoverySequence.say(
          "seed %s took %s s: %s; problems: %s"
              .formatted(
                  seed, (System.currentTimeMillis() - startMs) / 1_000, sequence.judge, problems));
      if (problems.isEmpty()) {
        sequence.discard();
      }
      return new Result(sequence.judge, problems);
    }
  }
}
