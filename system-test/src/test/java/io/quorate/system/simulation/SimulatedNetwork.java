package io.quorate.system.simulation;

import static io.quorate.system.simulation.World.MS;

import java.util.HashSet;
import java.util.Set;

/**
 * Delays, reorders, drops and duplicates messages, and partitions each direction of a link
 * independently.
 */
final class SimulatedNetwork {
  private final World world;
  private final FaultRates rates;
  private final Set<String> cuts = new HashSet<>();

  SimulatedNetwork(World world, FaultRates rates) {
    this.world = world;
    this.rates = rates;
  }

  void cut(String from, String to) {
    cuts.add(from + ">" + to);
  }

  void heal() {
    cuts.clear();
  }

  boolean isCut(String from, String to) {
    return cuts.contains(from + ">" + to);
  }

  /** Whether a message that leaves now never arrives. */
  boolean loses(String from, String to) {
    return isCut(from, to) || world.chance(rates.lossPerMille);
  }

  long delayNanos() {
    long nanos = world.between(rates.messageNanos / 4, rates.messageNanos);
    return world.chance(rates.slowMessagePerMille)
        ? nanos + world.between(MS, rates.slowMessageNanos)
        : nanos;
  }

  boolean duplicates() {
    return world.chance(rates.duplicatePerMille);
  }
}
