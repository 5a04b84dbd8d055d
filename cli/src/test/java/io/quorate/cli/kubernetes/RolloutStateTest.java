package io.quorate.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.kubernetes.RolloutState.Pod;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pod is written as O (outdated) or N (new), in lower case if it is not ready. */
final class RolloutStateTest {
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
    Set<String> restarted = Set.of("node-0", "node-1", "node-2");
    assertThat(state("ONN").isComplete(restarted)).isFalse();
    assertThat(state("nNN").isComplete(restarted)).isFalse();
    assertThat(state("NNN").isComplete(restarted)).isTrue();
  }

  @Test
  void anUpgradeThatRestartsNothingDoesNotWaitForABrokenPod() {
    assertThat(state("NnN").isComplete(Set.of())).isTrue();
  }

  private static RolloutState state(String pods) {
    return new RolloutState(
        IntStream.range(0, pods.length()).mapToObj(n -> pod(n, pods.charAt(n))).toList());
  }

  private static Pod pod(int n, char kind) {
    return new Pod(n, "node-" + n, "uid" + n, Character.isUpperCase(kind), "oO".indexOf(kind) >= 0);
  }
}
