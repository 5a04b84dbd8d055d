package io.quorate.system.simulation;

import io.quorate.system.simulation.ReferenceState.Place;
import java.util.HashMap;
import java.util.Map;

/** The newest revision of each shard that any client has seen. No later read may be older. */
final class RevisionFloors {
  private final World world;
  private final Map<Place, Long> floors = new HashMap<>();

  RevisionFloors(World world) {
    this.world = world;
  }

  long of(Place place) {
    return floors.getOrDefault(place, 0L);
  }

  /** Records the revision that a linearizable call returned, which must reach its floor. */
  void told(Place place, long floor, long revision) {
    world.require(
        revision >= floor,
        Invariant.REVISIONS_ARE_MONOTONIC,
        () -> place + ": told revision " + revision + " after " + floor);
    floors.merge(place, revision, Math::max);
  }
}
