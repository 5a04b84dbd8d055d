package io.quorate.system.fault.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.fault.recovery.RecoveryPlan.Fault;
import io.quorate.testreport.LongTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The sequences of {@link RecoveryIT} find each cause of a wrong recovery when it is planted into
 * the nodes. {@code -Dplanted.only=time-assumed} selects bugs by a part of their id.
 */
@LongTest
final class PlantedRecoveryBugsIT {
  /** A sequence may miss a bug by its timing or its choices. */
  private static final int SEQUENCES = 4;

  /**
   * A bug, and how it shows.
   *
   * @param fault only sequences that begin with it are run
   * @param violation a pattern for what the judge must report
   */
  record Case(Plant bug, Fault fault, String violation) {}

  static Stream<Case> cases() {
    return Stream.of(
            new Case(Plant.BACKUP_UNCHECKED, Fault.UNMOUNT_STORE, "can't be read|has vanished"),
            new Case(Plant.HISTORIES_CONFUSED, Fault.CLONE, "restore .* is not the state"),
            new Case(Plant.REVISIONS_REUSED, Fault.LOSE_QUORUM, "fencing token .* went from"),
            new Case(Plant.TIME_ASSUMED, Fault.KILL_ALL, "restore .* had that state between"),
            new Case(Plant.CUT_UNCONFIRMED, Fault.TRANSFER, "never had that state"))
        .filter(one -> one.bug().id().contains(System.getProperty("planted.only", "")));
  }

  @ParameterizedTest
  @MethodSource("cases")
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void theJudgeFinds(Case planted) throws Exception {
    Pattern wanted = Pattern.compile(planted.violation());
    List<String> violations = new ArrayList<>();
    long seed = Long.getLong("recovery.seed", new Random().nextInt(1_000_000));
    for (int runs = 0;
        runs < SEQUENCES && violations.stream().noneMatch(wanted.asPredicate());
        seed++) {
      if (RecoveryPlan.of(seed).rounds().get(0).fault() == planted.fault()) {
        violations.addAll(RecoveryIT.run(seed, Optional.of(planted.bug())).judge().violations());
        runs++;
      }
    }
    assertThat(violations).anyMatch(wanted.asPredicate());
  }
}
