package io.quorate.system.simulation;

import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.model.scan.ScanRange;
import io.quorate.proto.op.Outcome;
import io.quorate.system.simulation.ReferenceState.Place;
import io.quorate.system.workload.history.Action;
import io.quorate.system.workload.history.Result;

/**
 * Deletes a prefix shard by shard, in small steps. A step does not report which keys it deleted, so
 * the history records an unknown result for each key, or an absent key if the step deleted nothing.
 */
final class RangeDeletion {
  private final SimulatedClient client;
  private final World world;
  private final String prefix;
  private int steps = 12;

  RangeDeletion(SimulatedClient client) {
    this.client = client;
    this.world = client.world();
    this.prefix = world.chance(500) ? "a" : "b";
  }

  void start() {
    step(0);
  }

  private void step(int shard) {
    if (shard == Catalog.SHARDS || steps-- == 0) {
      client.next();
      return;
    }
    SimulatedGateway gateway = client.gateway();
    long called = world.nowNanos();
    long timeout = client.timeoutNanos();
    CallWatch watch =
        new CallWatch(
            world,
            client.process(),
            gateway,
            "delete range",
            timeout,
            () -> {
              record(shard, called, new Result.Unknown("the gateway ended"));
              client.next();
            });
    ScanRange range = ScanRange.ofPrefix(SimulatedKeys.bytes(prefix), true, false);
    gateway
        .dispatcher()
        .deleteRange(
            WriteOrigin.of(client.tenantId()),
            shard,
            range.start(),
            range.end(),
            1 + world.below(2),
            called + timeout)
        .onComplete(answer ->
            watch.answered(
                answer,
                it -> {
                  if (it.result() instanceof Outcome.Deleted deleted) {
                    record(
                        shard,
                        called,
                        deleted.count() == 0
                            ? new Result.Absent()
                            : new Result.Unknown("one of several"));
                    step(deleted.more() ? shard : shard + 1);
                  } else {
                    Result result =
                        it.succeeded()
                            ? ClientResults.of(it.result())
                            : ClientResults.of(world, it.cause());
                    record(shard, called, result);
                    client.next();
                  }
                }));
  }

  private void record(int shard, long called, Result result) {
    for (String key : SimulatedKeys.of(new Place(client.tenantId(), shard))) {
      if (key.startsWith(prefix)) {
        client.record(key, new Action.Delete(), called, result);
      }
    }
  }
}
