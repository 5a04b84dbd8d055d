package io.quorate.storage.service.rates;

import java.util.Arrays;

/**
 * Divides a tenant's rate limit between gateways by max-min fairness: each gets its demand, unless
 * the sum exceeds the limit; then those above an even share get the same, and the others lose
 * nothing. Spare capacity is spread evenly, so that any gateway can take new requests. Pure.
 */
final class MaxMinShares {
  /** Headroom over the last demand, so that a growing load is not throttled at each step. */
  private static final double GROWTH = 1.25;

  /** The minimum, as a fraction of an even share, so that a first request is not rejected. */
  private static final double LEAST_PART = 0.125;

  private MaxMinShares() {}

  /**
   * Computes one gateway's share.
   *
   * @param limit the total for all gateways, above 0
   * @param wanted the demand of each gateway that has reported one
   * @param index the gateway's index in {@code wanted}
   * @param gateways the number of all gateways, including those without demand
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

  /** The cap on the largest demands at which all shares add up to the limit. */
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
