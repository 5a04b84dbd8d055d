package io.quorate.system.simulation;

import static io.quorate.system.simulation.World.MS;

import io.quorate.internal.v1.ShardMove;
import io.quorate.storage.data.command.Command;
import io.quorate.system.simulation.ReferenceState.Place;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes shard assignments into the groups' logs. Sometimes it takes a shard from its group and
 * gives it back under a newer epoch, or has the {@link SimulatedMover} move some.
 */
final class ShardKeeper {
  private record Renewal(Place place, String groupId, long takenEpoch, long givenEpoch) {}

  private final Cluster cluster;
  private final World world;
  private final Actor process;
  private final SimulatedMover mover;
  private @Nullable Renewal renewal;

  ShardKeeper(Cluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.process = new Actor(world, "keeper");
    this.mover = new SimulatedMover(cluster);
    tick();
  }

  SimulatedMover mover() {
    return mover;
  }

  boolean isIdle() {
    return renewal == null && mover.isIdle();
  }

  private void tick() {
    for (Map.Entry<Place, Catalog.Route> entry : cluster.catalog().routes()) {
      if (!isAssigned(entry)) {
        propose(entry.getValue().groupId(), entry.getKey(), entry.getValue().epoch(), true);
      }
    }
    if (renewal != null) {
      step(renewal);
    }
    process.after(world.between(10 * MS, 30 * MS), "tick", this::tick);
  }

  private boolean isAssigned(Map.Entry<Place, Catalog.Route> route) {
    return Math.abs(owned(route.getValue().groupId(), route.getKey())) >= route.getValue().epoch();
  }

  private boolean mayBegin() {
    return isIdle() && cluster.catalog().routes().stream().allMatch(this::isAssigned);
  }

  /** Moves a shard, and some that follow it in its group, unless the routes are changing. */
  void move(Place place) {
    if (!mayBegin()) {
      return;
    }
    String source = cluster.catalog().route(place).groupId();
    int last = place.shard();
    while (last + 1 < Catalog.SHARDS
        && cluster.catalog().route(new Place(place.tenantId(), last + 1)).groupId().equals(source)
        && world.chance(700)) {
      last++;
    }
    mover.begin(
        ShardMove.newBuilder()
            .setMoveId(cluster.catalog().nextEpoch())
            .setTenantId(place.tenantId())
            .setFirstShard(place.shard())
            .setLastShard(last)
            .setSource(source)
            .setTarget(cluster.otherGroup(source))
            .build());
  }

  void renew(Place place) {
    if (cluster.hasTransactions()) {
      // Only a recovery takes a shard away without a move, and that may tear transactions.
      move(place);
    } else if (mayBegin()) {
      Catalog catalog = cluster.catalog();
      renewal =
          new Renewal(
              place, catalog.route(place).groupId(), catalog.nextEpoch(), catalog.nextEpoch());
      world.note("keeper", "renews", place.toString(), renewal.givenEpoch());
    }
  }

  private void step(Renewal now) {
    long since = owned(now.groupId(), now.place());
    if (since >= now.givenEpoch()) {
      renewal = null;
      cluster.catalog().renew(now.place(), now.givenEpoch());
      cluster.gateways().forEach(gateway -> gateway.look(world.between(MS, 600 * MS)));
    } else if (since > 0) {
      propose(now.groupId(), now.place(), now.takenEpoch(), false);
    } else {
      propose(now.groupId(), now.place(), now.givenEpoch(), true);
    }
  }

  private long owned(String groupId, Place place) {
    return cluster.reference(groupId).state().ownedSince(place);
  }

  private void propose(String groupId, Place place, long epoch, boolean owned) {
    SimulatedReplica leader = cluster.leaderOf(groupId);
    if (leader != null) {
      // What became of it shows in the log; the next tick looks.
      var _ =
          leader
              .group()
              .propose(
                  new Command.AssignShards(
                      place.tenantId(), place.shard(), place.shard(), epoch, owned));
    }
  }
}
