package io.quorate.system.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class WarmUpTest {
  /** Returns the number of slices after which the cost is flat, or 0 if it never is. */
  private static int slicesUntilFlat(long backlogMs, double... costs) {
    WarmUp warmUp = new WarmUp();
    for (int i = 0; i < costs.length; i++) {
      if (warmUp.isFlatAfter(costs[i], backlogMs)) {
        return i + 1;
      }
    }
    return 0;
  }

  @Test
  void noiseAroundTheLowestCostIsFlat() {
    assertThat(slicesUntilFlat(0, 400, 200, 100, 98, 120, 99, 100)).isEqualTo(6);
  }

  @Test
  void aSlowDeclineIsNotFlat() {
    assertThat(slicesUntilFlat(0, 100, 98, 96, 94, 92, 90, 88, 86, 84)).isZero();
  }

  @Test
  void aConstantCostIsNotFlatWhileTheCompilersHaveABacklog() {
    assertThat(slicesUntilFlat(1_000, 400, 400, 400, 400, 400, 400)).isZero();
  }
}
