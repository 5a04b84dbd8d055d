package io.quorate.system.acceptance.access;

import java.util.Arrays;

/**
 * The Mann-Whitney U test: how likely two samples differ as much as these when both come from the
 * same distribution. By the normal approximation, corrected for ties: for samples of some dozens
 * and more.
 */
public final class MannWhitney {
  private MannWhitney() {}

  /** The two-sided p-value. */
  public static double pValue(long[] first, long[] second) {
    long[] all = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, all, first.length, second.length);
    Arrays.sort(all);
    double n = all.length;
    double ties = 0;
    for (int from = 0; from < all.length; ) {
      int to = above(all, all[from]);
      double equal = to - from;
      ties += equal * equal * equal - equal;
      from = to;
    }
    double ranks = 0;
    for (long value : first) {
      ranks += (below(all, value) + 1 + above(all, value)) / 2.0;
    }
    double product = (double) first.length * second.length;
    double u = ranks - first.length * (first.length + 1) / 2.0;
    double deviation = Math.sqrt(product / 12 * (n + 1 - ties / (n * (n - 1))));
    double distance = Math.max(0, Math.abs(u - product / 2) - 0.5);
    return deviation == 0 ? 1 : 2 * upperTail(distance / deviation);
  }

  /** How many are less. */
  private static int below(long[] sorted, long value) {
    return above(sorted, value - 1);
  }

  /** How many are less or equal. */
  private static int above(long[] sorted, long value) {
    int low = 0;
    int high = sorted.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (sorted[middle] <= value) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Of the normal distribution; Abramowitz and Stegun 26.2.17, exact to 7.5e-8. */
  private static double upperTail(double z) {
    double t = 1 / (1 + 0.2316419 * z);
    double polynomial =
        t
            * (0.319381530
                + t * (-0.356563782 + t * (1.781477937 + t * (-1.821255978 + t * 1.330274429))));
    return Math.exp(-z * z / 2) / Math.sqrt(2 * Math.PI) * polynomial;
  }
}
