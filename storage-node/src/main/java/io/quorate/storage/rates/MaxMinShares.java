package io.quorate.storage.rates;

import java.util.Arrays;

/**
 * Divides a tenant's rate limit between gateways by max-min fairness: each gets its demand, unless
 * the sum exceeds the limit; then those above an even share get the same, and the others lose
 * nothing. Spare capacity is spread evenly, so that any gateway can take new requests. Pure.
 */
final class MaxMinShares {
  /** More than what was wanted a second ago: a load that grows is not cut off at each step. */
  private static final double GROWTH = 1.25;

  /** Nobody gets less than this part of an even share: a first request must not be refused. */
  private static final double LEAST_PART = 0.125;

  private MaxMinShares() {}

  /**
   * One gateway's part.
   *
   * @param limit of all together, above 0
   * @param wanted by each gateway that has told so
   * @param index of the gateway among them
   * @param gateways all that there are, those without a wish too
   */
  static double share(double limit, double[] wanted, int index, int gateways) {
    double least = limit / gateways * LEAST_PART;
    double[] wishes = new double[wanted.length];
    double sum = 0;
    for (int i = 0; i < wanted.length; i++) {
      wishes[i] = Math.max(least, GROWTH * wanted[i]);
      sum += wishes[i];
    }
    if (sum <= limit) {
      return wishes[index] + (limit - sum) / gateways;
    }
    return Math.min(wishes[index], level(limit, wishes));
  }

  /** How much the largest get, so that all get the limit together. */
  private static double level(double limit, double[] wishes) {
    double[] ascending = wishes.clone();
    Arrays.sort(ascending);
    double left = limit;
    for (int i = 0; i < ascending.length; i++) {
      double even = left / (ascending.length - i);
      if (ascending[i] >= even) {
        return even;
      }
      left -= ascending[i];
    }
    return ascending[ascending.length - 1];
  }
}
