package io.quorate.system.fault;

import io.quorate.system.fault.inject.FaultKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Chooses the faults of a run from a seed. Each round contains all kinds in a new order, so that no
 * kind is left out by chance.
 */
final class FaultSchedule {
  private final List<FaultKind> kinds;
  private final double overlapping;
  private final Random random;
  private final List<FaultKind> coming = new ArrayList<>();

  /**
   * An endless schedule.
   *
   * @param overlapping the share of slots that hold two faults, from 0 to 1
   */
  FaultSchedule(List<FaultKind> kinds, double overlapping, long seed) {
    this.kinds = List.copyOf(kinds);
    this.overlapping = overlapping;
    this.random = new Random(seed);
  }

  Slot next() {
    FaultKind first = take(0);
    Slot.Planned planned = new Slot.Planned(first, first.duration(random));
    if (random.nextDouble() < overlapping && first.canOverlap()) {
      Optional<FaultKind> second = takeBeside(first);
      if (second.isPresent()) {
        long millis = planned.duration().toMillis();
        Duration offset = Duration.ofMillis((long) (random.nextDouble() * millis));
        return new Slot(
            List.of(planned, new Slot.Planned(second.get(), second.get().duration(random))),
            offset);
      }
    }
    return new Slot(List.of(planned), Duration.ZERO);
  }

  private FaultKind take(int position) {
    if (coming.size() <= position) {
      List<FaultKind> round = new ArrayList<>(kinds);
      Collections.shuffle(round, random);
      coming.addAll(round);
    }
    return coming.remove(position);
  }

  /** The next kind of another medium. */
  private Optional<FaultKind> takeBeside(FaultKind first) {
    if (coming.isEmpty()) {
      coming.add(take(0));
    }
    return coming.stream()
        .filter(kind -> kind.medium() != first.medium() && kind.canOverlap())
        .findFirst()
        .map(kind -> take(coming.indexOf(kind)));
  }
}
