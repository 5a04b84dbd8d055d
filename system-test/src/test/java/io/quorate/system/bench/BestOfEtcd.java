package io.quorate.system.bench;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * The fastest measurement of etcd for each load. A run measures some of etcd's loads twice, and a
 * comparison with the slower result would flatter Quorate. For one thread.
 */
final class BestOfEtcd {
  private final Map<ComparedLoad, Turns> best = new EnumMap<>(ComparedLoad.class);

  void add(ComparedLoad load, Turns turns) {
    best.merge(
        sameForEtcd(load),
        turns,
        (a, b) -> a.median().perSecond() >= b.median().perSecond() ? a : b);
  }

  Turns of(ComparedLoad load) {
    return Objects.requireNonNull(best.get(sameForEtcd(load)), load.title);
  }

  /** etcd has one group. */
  private static ComparedLoad sameForEtcd(ComparedLoad load) {
    return load == ComparedLoad.TXN_TWO_GROUPS ? ComparedLoad.TXN_ONE_GROUP : load;
  }
}
