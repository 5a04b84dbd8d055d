package io.quorate.system.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MannWhitneyTest {
  /** Worked out by hand: U = 20 of 0 to 100, no ties, deviation 13.23. */
  @Test
  void aKnownExample() {
    long[] first = {1, 2, 3, 4, 5, 6, 7, 14, 15, 18};
    long[] second = {8, 9, 10, 11, 12, 13, 16, 17, 19, 20};

    assertThat(MannWhitney.pValue(first, second)).isCloseTo(0.0257, within(0.0005));
    assertThat(MannWhitney.pValue(second, first)).isCloseTo(0.0257, within(0.0005));
  }

  @Test
  void equalSamplesDoNotDiffer() {
    assertThat(MannWhitney.pValue(new long[] {3, 3, 3}, new long[] {3, 3, 3})).isEqualTo(1);
  }

  @Test
  void ofTheSameDistributionAFewInAHundredSeemToDiffer() {
    assertThat(share(0)).isBetween(0.0, 0.04);
  }

  @Test
  void aShiftOfATenthIsFound() {
    assertThat(share(100)).isGreaterThan(0.9);
  }

  /** How many of 200 pairs of samples have a p-value of at most 0.01. */
  private static double share(long shift) {
    SplittableRandom random = new SplittableRandom(3);
    long found =
        LongStream.range(0, 200)
            .filter(round -> MannWhitney.pValue(sample(random, 0), sample(random, shift)) <= 0.01)
            .count();
    return found / 200.0;
  }

  private static long[] sample(SplittableRandom random, long shift) {
    return random.longs(1_000, 0, 1_000).map(value -> value + shift).toArray();
  }
}
