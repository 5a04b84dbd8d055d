package io.quorate.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testreport.LongTest;
import io.quorate.testreport.MemoryDirectory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The expected invariant finds each planted bug within a bounded number of seeds. */
@LongTest
final class PlantedMistakesTest {
  @TempDir(factory = MemoryDirectory.class)
  private Path home;

  private static Arguments found(Mistake mistake, int withinSeeds, Invariant... by) {
    return foundFrom(1, mistake, withinSeeds, by);
  }

  /** Of a mistake that shows seldom: begins shortly before the first seed in which it does. */
  private static Arguments foundFrom(
      long firstSeed, Mistake mistake, int withinSeeds, Invariant... by) {
    return Arguments.of(mistake, firstSeed, withinSeeds, EnumSet.copyOf(Arrays.asList(by)));
  }

  static Stream<Arguments> mistakes() {
    return Stream.of(
        found(
            Mistake.ACKNOWLEDGED_BEFORE_COMMIT,
            50,
            Invariant.REPLICAS_AGREE,
            Invariant.NOTHING_ACKNOWLEDGED_IS_LOST),
        foundFrom(
            510,
            Mistake.ACKNOWLEDGED_BEFORE_SYNC,
            500,
            Invariant.REPLICAS_AGREE,
            Invariant.REPLICAS_CONVERGE,
            Invariant.NOTHING_ACKNOWLEDGED_IS_LOST),
        found(Mistake.VOTE_FORGOTTEN, 100, Invariant.ONE_LEADER_A_TERM),
        found(Mistake.LOST_TRUNCATION, 50, Invariant.REPLICAS_AGREE),
        foundFrom(
            820,
            Mistake.READ_WITHOUT_ROUND,
            2_000,
            Invariant.REVISIONS_ARE_MONOTONIC,
            Invariant.LINEARIZABLE,
            Invariant.WATCHES_TELL_THE_LOG),
        found(
            Mistake.REFUSED_BUT_LOGGED,
            50,
            Invariant.LINEARIZABLE,
            Invariant.NOTHING_ACKNOWLEDGED_IS_LOST,
            Invariant.OUTCOME_UNKNOWN_IS_HONEST,
            Invariant.NOTHING_IS_APPLIED_TWICE),
        found(
            Mistake.UNKNOWN_CALLED_UNSENT,
            50,
            // The resent write is a duplicate, which can replace an acknowledged one.
            Invariant.NOTHING_ACKNOWLEDGED_IS_LOST,
            Invariant.NOTHING_IS_APPLIED_TWICE,
            Invariant.OUTCOME_UNKNOWN_IS_HONEST),
        found(
            Mistake.DUPLICATED_WRITE,
            50,
            Invariant.NOTHING_ACKNOWLEDGED_IS_LOST,
            Invariant.NOTHING_IS_APPLIED_TWICE,
            Invariant.OUTCOME_UNKNOWN_IS_HONEST),
        found(Mistake.SKIPPED_CONDITION, 20, Invariant.RESULTS_FOLLOW_THE_LOG),
        found(
            Mistake.IGNORED_EPOCH,
            50,
            Invariant.STALE_EPOCH_NEVER_APPLIED,
            // A follower that shows its state comes before the leader's answer now and then.
            Invariant.REPLICAS_AGREE),
        found(Mistake.SKIPPED_ENTRY, 20, Invariant.REPLICAS_AGREE, Invariant.NO_REPLICA_FAILS),
        found(Mistake.OWN_CLOCK, 20, Invariant.STAMPED_TIME_NEVER_GOES_BACK),
        found(Mistake.WALL_CLOCK, 100, Invariant.NOTHING_ENDS_EARLY),
        found(Mistake.SNAPSHOT_WITHOUT_A_ROW, 50, Invariant.NO_REPLICA_FAILS),
        found(
            Mistake.SNAPSHOT_WITHOUT_HISTORY,
            100,
            Invariant.REPLICAS_AGREE,
            Invariant.SCAN_IS_ONE_REVISION,
            Invariant.WATCHES_TELL_THE_LOG),
        found(Mistake.UNPINNED_SCAN, 50, Invariant.SCAN_IS_ONE_REVISION),
        found(
            Mistake.MISTAKEN_TENANT,
            50,
            Invariant.TENANTS_ARE_SEPARATE,
            Invariant.SCAN_IS_ONE_REVISION,
            Invariant.REVISIONS_ARE_MONOTONIC),
        found(Mistake.LOST_CHANGE, 50, Invariant.WATCHES_TELL_THE_LOG),
        found(Mistake.SWITCH_BEFORE_DRAIN, 100, Invariant.MOVES_KEEP_EVERYTHING),
        found(Mistake.MOVE_LOSES_LEASES, 100, Invariant.MOVES_KEEP_EVERYTHING),
        found(Mistake.MOVE_LOSES_REQUESTS, 100, Invariant.MOVES_KEEP_EVERYTHING),
        found(Mistake.WATCH_SKIPS_THE_SOURCE, 200, Invariant.WATCHES_TELL_THE_LOG),
        found(Mistake.LOST_TIMER, 20, Invariant.EVERY_CALL_ENDS),
        found(Mistake.UNBOUNDED_QUEUE, 400, Invariant.QUEUES_ARE_BOUNDED),
        found(Mistake.GET_IGNORES_INTENTS, 50, Invariant.STRICTLY_SERIALIZABLE),
        found(Mistake.NO_SHARED_LOCKS, 50, Invariant.STRICTLY_SERIALIZABLE),
        found(Mistake.RANGES_LOCK_EXISTING_KEYS, 100, Invariant.STRICTLY_SERIALIZABLE),
        found(Mistake.FINISH_BEFORE_RESOLVE, 20, Invariant.TRANSACTIONS_ARE_ATOMIC),
        found(Mistake.RESOLVE_IGNORES_REVISION, 100, Invariant.NOTHING_IS_APPLIED_TWICE),
        found(Mistake.TIMEOUT_DISCARDS_INTENT, 50, Invariant.TRANSACTIONS_ARE_ATOMIC),
        found(Mistake.ORPHANS_STAY, 20, Invariant.LOCKS_END),
        found(Mistake.FREEZE_IGNORES_TRANSACTIONS, 20, Invariant.REPLICAS_AGREE),
        found(Mistake.EXPIRY_IGNORES_TRANSACTIONS, 200, Invariant.REPLICAS_AGREE),
        found(Mistake.SCAN_IGNORES_COMMITS, 100, Invariant.NOBODY_SEES_HALF),
        found(Mistake.DECIDE_IGNORES_TERM, 100, Invariant.REPLICAS_AGREE),
        found(Mistake.RECOVERY_IGNORES_RECEIPTS, 50, Invariant.TRANSACTIONS_ARE_ATOMIC),
        found(Mistake.NO_FENCE, 100, Invariant.TRANSACTIONS_ARE_ATOMIC),
        found(Mistake.RECEIPT_DELETED_EARLY, 50, Invariant.TRANSACTIONS_ARE_ATOMIC));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mistakes")
  void areFound(Mistake mistake, long firstSeed, int withinSeeds, Set<Invariant> by) {
    for (long seed = firstSeed; seed < firstSeed + withinSeeds; seed++) {
      try {
        Simulation.run(seed, mistake, home, null);
      } catch (InvariantViolation broken) {
        System.out.printf("%s: %s, with seed %d%n", mistake, broken.invariant(), seed);
        if (mistake == Mistake.WATCH_SKIPS_THE_SOURCE
            && broken.invariant() == Invariant.SCAN_IS_ONE_REVISION) {
          // Scans use the handover's revision too, but the check of watches must find it itself.
          continue;
        }
        assertThat(by).as("%s", broken.getMessage()).contains(broken.invariant());
        // Without the mistake, this seed must break nothing.
        Simulation.run(seed, Mistake.NONE, mistake.isOfTransactions(), home, null);
        return;
      }
    }
    throw new AssertionError(mistake + " was not found within " + withinSeeds + " seeds");
  }

  @Test
  void noneIsForgottenHere() {
    Set<Mistake> planted = EnumSet.of(Mistake.NONE);
    mistakes().forEach(arguments -> planted.add((Mistake) arguments.get()[0]));
    assertThat(planted).containsExactlyInAnyOrder(Mistake.values());
  }

  @Test
  void aBrokenRunSaysHowToSeeItAgain() {
    InvariantViolation broken = null;
    try {
      Simulation.run(1, Mistake.SKIPPED_ENTRY, home, null);
    } catch (InvariantViolation e) {
      broken = e;
    }
    assertThat(broken)
        .isNotNull()
        .hasMessageContaining("seed 1 breaks ")
        .hasMessageContaining("applied")
        .hasMessageContaining("-Dsim.seed=1");
  }
}
