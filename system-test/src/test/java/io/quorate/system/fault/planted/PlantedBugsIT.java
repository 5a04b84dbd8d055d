package io.quorate.system.fault.planted;

import static io.quorate.system.fault.planted.ScenarioCase.by;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.fault.planted.ScenarioCase.Proof;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.Part;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/**
 * Plants bugs into real servers, and requires the expected detector to find each one. The same
 * scenario without a bug must pass. Whether a bug triggers also depends on timing, so a scenario
 * that finds nothing is repeated a few times.
 *
 * <p>By default, a run draws two scenarios. {@code -Dplanted.scenarios=99} runs all, {@code
 * -Dplanted.only=snapshot} selects by a regular expression, {@code -Dplanted.rounds=5} repeats
 * them, and {@code -Dplanted.seed=N} replays the choices.
 */
@LongTest
@Order(85)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PlantedBugsIT {
  private static final int ROUNDS = Integer.getInteger("planted.rounds", 1);
  private static final long SEED = Long.getLong("planted.seed", System.nanoTime());
  private static final Pattern ONLY = Pattern.compile(System.getProperty("planted.only", ""));
  private static final int SCENARIOS =
      Integer.getInteger("planted.scenarios", ONLY.pattern().isEmpty() ? 2 : Integer.MAX_VALUE);
  private static final int ATTEMPTS = 4;

  private final Random random = new Random(SEED);
  private PlantedCluster planted;
  private int runs;

  /**
   * Each scenario has a new cluster. Some bugs leave a state that the log does not produce, so a
   * replica that later rebuilds its store rightly stops.
   */
  private void replaceCluster() throws Exception {
    stop();
    planted = PlantedCluster.start("planted-" + runs);
  }

  @AfterAll
  void stop() {
    if (planted != null) {
      planted.close();
    }
  }

  /** {@link Plant#DROPPED_TAIL} ends its scenario, because the next snapshot finds its damage. */
  private static List<ScenarioCase> cases() {
    return List.of(
        ScenarioCase.of(
            "clients alone",
            new Contention(Set.of()),
            by(Detector.LINEARIZABILITY, Plant.FOLLOWER_READ),
            by(Detector.LINEARIZABILITY, Plant.SWAPPED_RESULTS),
            by(Detector.LINEARIZABILITY, Plant.LATE_PUBLISH)),
        ScenarioCase.of(
            "lost answers",
            new Contention(Set.of(Plant.LOST_ANSWER)),
            by(Detector.LINEARIZABILITY, Plant.BLIND_REPEAT),
            by(Detector.FINAL_READS, Plant.UNKNOWN_AS_REFUSED)),
        ScenarioCase.of(
            "scans in pages while writes go on",
            new PagedScans(),
            by(Detector.SCANS, Plant.PAGE_UNPINNED)),
        ScenarioCase.of(
            "a leader that is cut off",
            new CutOffLeader(),
            by(Detector.LINEARIZABILITY, Plant.STALE_READ)),
        ScenarioCase.of(
            "a leader without followers is killed",
            new DeadFollowers(),
            by(Detector.FINAL_READS, Plant.QUORUM_OF_ONE)),
        ScenarioCase.of(
            "a power loss of all nodes",
            new PowerLoss(),
            by(Detector.FINAL_READS, Plant.FSYNC_SKIPPED)),
        ScenarioCase.of(
            "all nodes are killed after elections",
            new FullRestart(),
            by(Detector.TERMS, Plant.VOTE_NOT_SAVED)),
        ScenarioCase.of(
            "one follower differs", new OneFollower(), by(Detector.PRODUCT, Plant.LOCAL_CLOCK)),
        ScenarioCase.of(
            "a node is killed after a snapshot",
            new SnapshotRestart(),
            by(Detector.PRODUCT, Plant.SNAPSHOT_DROPS_ROWS),
            by(Detector.FINAL_READS, Plant.SNAPSHOT_DROPS_ROWS, Plant.SNAPSHOT_NOT_VERIFIED),
            by(Detector.AGREEMENT, Plant.REVISION_NOT_RESTORED)),
        ScenarioCase.of(
            "lost answers of transactions and increments",
            new TransactionContention(),
            by(Detector.COUNTERS, Plant.FORGOTTEN_REQUEST)),
        ScenarioCase.of(
            "watchers, some of them slow",
            new WatchedLoad(WatchedLoad.History.KEPT),
            by(Detector.WATCHES, Plant.SKIPPED_REVISION),
            by(Detector.WATCHES, Plant.LOST_PAGE)),
        ScenarioCase.of(
            "watchers who find history gone",
            new WatchedLoad(WatchedLoad.History.GIVEN_UP),
            by(Detector.WATCHES, Plant.COMPACTION_HIDDEN)),
        ScenarioCase.of(
            "an old routing table",
            new Contention(Set.of(Plant.OLD_ROUTE)),
            by(Detector.FINAL_READS, Plant.EPOCH_IGNORED)),
        ScenarioCase.of(
            "writes that are applied wrongly",
            new Contention(Set.of()),
            by(Detector.LINEARIZABILITY, Plant.CONDITION_IGNORED),
            by(Detector.LINEARIZABILITY, Plant.LOST_DELETE),
            by(Detector.FINAL_READS, Plant.DROPPED_TAIL)),
        ScenarioCase.of(
            "transactions that are applied wrongly",
            new TransactionContention(),
            by(Detector.TRANSACTIONS, Plant.TORN_TRANSACTION)),
        ScenarioCase.of(
            "keys that end while leaders change",
            new ExpiringKeys(),
            by(Detector.EXPIRY, Plant.CLOCK_AHEAD),
            by(Detector.WATCHES, Plant.END_NOT_TOLD),
            by(Detector.EXPIRY, Plant.KEY_LEFT_BEHIND),
            by(Detector.EXPIRY, Plant.KEEP_ALIVE_IGNORED)));
  }

  @TestFactory
  List<DynamicContainer> everyBugIsFound() {
    List<DynamicContainer> all = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      for (ScenarioCase scenarioCase : Part.selected().of(drawn())) {
        List<DynamicTest> tests = new ArrayList<>();
        tests.add(DynamicTest.dynamicTest("no bug", () -> nothingIsFound(scenarioCase)));
        for (Proof proof : scenarioCase.proofs()) {
          tests.add(
              DynamicTest.dynamicTest(
                  proof.bugs() + " is found by " + proof.judge(),
                  () -> isFound(scenarioCase, proof)));
        }
        all.add(DynamicContainer.dynamicContainer(scenarioCase.fault(), tests));
      }
    }
    return all;
  }

  /** Some of the scenarios, in their order. */
  private List<ScenarioCase> drawn() {
    List<ScenarioCase> drawn =
        new ArrayList<>(
            cases().stream()
                .filter(scenarioCase -> ONLY.matcher(scenarioCase.fault()).find())
                .toList());
    while (drawn.size() > SCENARIOS) {
      drawn.remove(random.nextInt(drawn.size()));
    }
    return drawn;
  }

  private void nothingIsFound(ScenarioCase scenarioCase) throws Exception {
    replaceCluster();
    Findings findings = run(scenarioCase, Set.of());
    assertThat(findings.isNothing())
        .as("seed %d, %s: %s", SEED, scenarioCase.fault(), findings)
        .isTrue();
  }

  private void isFound(ScenarioCase scenarioCase, Proof proof) throws Exception {
    boolean struck = false;
    for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
      Findings findings = run(scenarioCase, proof.bugs());
      System.out.println("planted: " + proof.bugs() + ", attempt " + attempt + ":" + findings);
      boolean struckNow = haveStruck(proof.bugs());
      if (struckNow && findings.isBy(proof.judge())) {
        return;
      }
      struck |= struckNow;
    }
    // A method that nobody calls any more is no place for a bug.
    String what = struck ? "was not found by " + proof.judge() : "never struck";
    throw new AssertionError("seed %s: %s %s".formatted(SEED, proof.bugs(), what));
  }

  /** What is found without them is no proof. */
  private boolean haveStruck(Set<Plant> bugs) throws IOException {
    for (Plant bug : bugs) {
      if (!planted.hasStruck(bug)) {
        System.out.println("planted: " + bug + " did not strike");
        return false;
      }
    }
    return true;
  }

  private Findings run(ScenarioCase scenarioCase, Set<Plant> bugs) throws Exception {
    long start = System.nanoTime();
    String run = "planted-" + ++runs;
    Findings findings = scenarioCase.scenario().run(planted, run, bugs, random);
    long millis = (System.nanoTime() - start) / 1_000_000;
    System.out.printf("planted: %s, %s: %d ms%n", scenarioCase.fault(), bugs, millis);
    return findings;
  }
}
