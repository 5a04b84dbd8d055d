package io.quorate.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.kubernetes.RolloutState.Pod;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pod is written as O (outdated) or N (new), in lower case if it is not ready. */
final class RolloutStateTest {
  private static final Instant CREATED = Instant.parse("2026-01-31T09:00:00Z");
  private static final Instant BEFORE_THE_PODS = CREATED.minusSeconds(60);
  private static final Instant AFTER_THE_PODS = CREATED.plusSeconds(60);

  @ParameterizedTest
  @CsvSource({
    "OOO, node-2",
    "OON, node-1",
    "oOO, node-0",
    "OoN, node-1",
    "nOO, none",
    "OOn, none",
    "oOn, none",
    "ooO, none",
    "NNN, none"
  })
  void aPodIsRestartedOnlyWhileAllOthersAreReady(String pods, String next) {
    assertThat(state(pods).next().map(Pod::name).orElse("none")).isEqualTo(next);
  }

  @Test
  void aRolloutLastsUntilTheLastRestartedPodIsReady() {
    assertThat(state("ONN").isComplete(BEFORE_THE_PODS)).isFalse();
    assertThat(state("nNN").isComplete(BEFORE_THE_PODS)).isFalse();
    assertThat(state("NNN").isComplete(BEFORE_THE_PODS)).isTrue();
  }

  @Test
  void aRolloutWaitsForAnEvictedPodThatIsNotCreatedAgainYet() {
    Pod missing = new Pod(0, "node-0", "", false, false, Instant.MAX);
    assertThat(new RolloutState(List.of(missing, pod(1, 'N'))).isComplete(AFTER_THE_PODS))
        .isFalse();
  }

  @Test
  void anUpgradeThatRestartsNothingDoesNotWaitForABrokenPod() {
    assertThat(state("NnN").isComplete(AFTER_THE_PODS)).isTrue();
  }

  private static RolloutState state(String pods) {
    return new RolloutState(
        IntStream.range(0, pods.length()).mapToObj(n -> pod(n, pods.charAt(n))).toList());
  }

  private static Pod pod(int n, char kind) {
    return new Pod(
        n, "node-" + n, "uid" + n, Character.isUpperCase(kind), "oO".indexOf(kind) >= 0, CREATED);
  }
}
