package io.quorate.system.fault.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.fault.recovery.RecoveryPlan.Action;
import io.quorate.system.fault.recovery.RecoveryPlan.Fault;
import io.quorate.system.fault.recovery.RecoveryPlan.Round;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RecoveryPlanTest {
  @Test
  void aSeedDecidesItsPlan() {
    assertThat(RecoveryPlan.of(7)).isEqualTo(RecoveryPlan.of(7)).isNotEqualTo(RecoveryPlan.of(8));
  }

  @Test
  void thirtySequencesHaveEveryFaultAndAction() {
    List<Round> rounds =
        LongStream.range(0, 30)
            .boxed()
            .flatMap(seed -> RecoveryPlan.of(seed).rounds().stream())
            .toList();

    assertThat(rounds).map(Round::fault).containsOnly(Fault.values());
    assertThat(rounds).flatMap(Round::actions).containsOnly(Action.values());
  }

  @Test
  void aClusterOfOneNodeCanNotLoseItsQuorumAgain() {
    Fault lose = Fault.LOSE_QUORUM;
    assertThat(RecoveryPlan.isPossible(List.of(lose, Fault.KILL, lose))).isFalse();
    assertThat(RecoveryPlan.isPossible(List.of(lose, Fault.LOSE_CLUSTER, lose))).isTrue();
  }
}
