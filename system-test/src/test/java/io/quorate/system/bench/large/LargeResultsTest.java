package io.quorate.system.bench.large;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LargeResultsTest {
  private final LargeResults results = new LargeResults();

  @BeforeEach
  void measureEtcdAtOneOfTwoSizes() {
    add(10_000, Quantity.LOAD, 90, 30, 20);
    add(1_000, Quantity.LOAD, 2, 3, 9);
    add(1_000, Quantity.ETCD_LOAD, 12, 11, 13);
  }

  private void add(int keys, Quantity quantity, double... rounds) {
    for (double value : rounds) {
      results.recorder(keys).results().accept(quantity, value);
    }
  }

  @Test
  void comparisonHasTheRatiosOfMedians() {
    assertThat(results.comparison().text().lines().skip(2))
        .containsExactly(
            "| Load, 1,000 keys | 3.0 s | etcd | 12.0 s | 0.25 × |",
            "| Load, 10,000 keys | 30.0 s |  |  |  |");
  }

  @Test
  void growthNeedsTheSmallestAndTheLargestSize() {
    assertThat(results.growth().text().lines().skip(2))
        .containsExactly("| Load | 3.0 s | 30.0 s | 10.00 × |", "| etcd: load | 12.0 s |  |  |");
  }
}
