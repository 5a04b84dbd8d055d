package io.quorate.system.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.DoubleStream;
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
    assertThat(slicesUntilFlat(0, 400, 200, 100, 98, 120, 99, 100, 97, 130, 99, 101, 98, 100, 99))
        .isEqualTo(13);
  }

  @Test
  void aSlowSpellDuringTheDeclineIsNotFlat() {
    assertThat(slicesUntilFlat(0, 400, 253, 256, 248, 336, 290, 200, 150, 140, 110, 100)).isZero();
  }

  @Test
  void aSlowDeclineIsNotFlat() {
    assertThat(slicesUntilFlat(0, 100, 99, 98, 97, 96, 95, 94, 93, 92, 91, 90, 89, 88)).isZero();
  }

  @Test
  void aConstantCostIsNotFlatWhileTheCompilersHaveABacklog() {
    assertThat(slicesUntilFlat(1_000, DoubleStream.generate(() -> 400).limit(20).toArray()))
        .isZero();
  }
}
