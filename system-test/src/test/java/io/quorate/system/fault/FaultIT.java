package io.quorate.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.fault.inject.FaultKind;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.testreport.LongTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Injects one fault after the other into a loaded cluster in network namespaces. The cluster must
 * recover by itself each time, and the clients' history must pass all checkers.
 *
 * <p>{@code -Dfault.seed=N} replays the choices, {@code -Dlimits=true} judges times.
 */
@LongTest
@Order(80)
final class FaultIT {
  private static final long SEED = Long.getLong("fault.seed", System.nanoTime());
  private static final boolean LIMITS = Boolean.getBoolean("limits");
  private static final long MAX_RECOVERY_MS = 10_000;

  /** How many kinds a run draws. */
  private static final int DRAWN = Integer.getInteger("fault.kinds", 3);

  /** One of each family, those that break most; the soak has all. */
  private static final List<FaultKind> KINDS =
      List.of(
          FaultKind.KILL_LEADER,
          FaultKind.KILL_ALL,
          FaultKind.KILL_GATEWAY,
          FaultKind.PAUSE_LEADER,
          FaultKind.ISOLATED_LEADER,
          FaultKind.ONE_WAY_PARTITION,
          FaultKind.REORDERING,
          FaultKind.FULL_DISK,
          FaultKind.SYNC_ERROR,
          FaultKind.VERY_SLOW_DISK,
          FaultKind.HUNG_DISK,
          FaultKind.HUNG_APPLY,
          FaultKind.BLOCKED_LOG,
          FaultKind.STARVED_CPU,
          FaultKind.LOSSY_LINK);

  @BeforeAll
  static void machineAllowsIt() throws Exception {
    FaultTools.require();
  }

  @Test
  void clientsAreToldTheTruthUnderEachFault() throws Exception {
    List<FaultKind> kinds = new ArrayList<>(KINDS);
    Collections.shuffle(kinds, new Random(SEED));
    kinds = kinds.subList(0, Math.min(DRAWN, kinds.size()));
    RunResult outcome = FaultRun.run(FaultRun.Options.once("fault-it", SEED, kinds));
    assertThat(outcome.problems()).as("seed " + SEED).isEmpty();
    assertThat(outcome.slots()).hasSize(kinds.size());
    assertThat(outcome.operations())
        .as("what must have happened for the judges to judge")
        .containsKeys("PutEnding Written", "Lease Granted", "Transaction COMMITTED");
    assertThat(outcome.operations().get("Watch ReadAnew")).isPositive();
    assertThat(outcome.slots())
        .as("seed " + SEED)
        .allSatisfy(stretch -> {
          assertThat(stretch.operationsPerSecondBefore())
              .isGreaterThanOrEqualTo(StretchRun.LEAST_OPERATIONS_PER_SECOND);
          assertThat(stretch.operationsPerSecondAfter())
              .isGreaterThanOrEqualTo(StretchRun.LEAST_OPERATIONS_PER_SECOND);
          if (LIMITS) {
            assertThat(stretch.recoveryMs()).isLessThanOrEqualTo(MAX_RECOVERY_MS);
          }
        });
  }
}
