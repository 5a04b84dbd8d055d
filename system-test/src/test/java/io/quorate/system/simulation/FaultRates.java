package io.quorate.system.simulation;

import static io.quorate.system.simulation.World.MS;

/**
 * The fault rates of a run. Each run draws its own, so that some runs exercise one fault in every
 * state, and others combine all faults.
 */
final class FaultRates {
  int lossPerMille;
  int duplicatePerMille;
  int slowMessagePerMille;
  long messageNanos;
  long slowMessageNanos;
  long syncNanos;
  int slowSyncPerMille;
  long applyNanos;
  int slowApplyPerMille;
  int busyPerMille;

  /** The time between two strokes of fate; 0 for none. */
  long faultEveryNanos;

  static FaultRates drawn(World world) {
    FaultRates rates = new FaultRates();
    rates.lossPerMille = world.chance(500) ? 0 : world.below(80);
    rates.duplicatePerMille = world.chance(500) ? 0 : world.below(120);
    rates.slowMessagePerMille = world.chance(400) ? 0 : world.below(60);
    rates.messageNanos = world.between(50_000, 2 * MS);
    rates.slowMessageNanos = world.between(5 * MS, 400 * MS);
    rates.syncNanos = world.between(30_000, 3 * MS);
    rates.slowSyncPerMille = world.chance(600) ? 0 : world.below(100);
    rates.applyNanos = world.between(20_000, 2 * MS);
    rates.slowApplyPerMille = world.chance(600) ? 0 : world.below(100);
    rates.busyPerMille = world.chance(800) ? 0 : world.below(30);
    rates.faultEveryNanos = world.chance(100) ? 0 : world.between(10 * MS, 150 * MS);
    return rates;
  }

  void clearUp() {
    lossPerMille = 0;
    duplicatePerMille = 0;
    slowMessagePerMille = 0;
    slowSyncPerMille = 0;
    slowApplyPerMille = 0;
    busyPerMille = 0;
    faultEveryNanos = 0;
  }
}
