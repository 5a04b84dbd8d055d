package io.quorate.system.simulation;

import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.kv.Batches;
import io.quorate.model.kv.KeyOperation;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadResult;
import io.quorate.system.workload.history.Action;
import io.quorate.system.workload.history.Result;
import java.util.ArrayList;
import java.util.List;

/** A batch of independent operations on random keys. */
final class BatchCall {
  private record Part(String key, Action action) {}

  private final SimulatedClient client;
  private final World world;
  private final List<Part> parts = new ArrayList<>();

  BatchCall(SimulatedClient client) {
    this.client = client;
    this.world = client.world();
    int count = 2 + world.below(8);
    for (int i = 0; i < count; i++) {
      Action action =
          switch (world.below(4)) {
            case 0, 1 -> new Action.Put(client.value());
            case 2 -> new Action.Read();
            default -> new Action.Delete();
          };
      parts.add(new Part(client.key(), action));
    }
  }

  void start() {
    SimulatedGateway gateway = client.gateway();
    long called = world.nowNanos();
    long timeout = client.timeoutNanos();
    CallWatch watch =
        new CallWatch(
            world,
            client.process(),
            gateway,
            "batch",
            timeout,
            () -> {
              parts.forEach(part -> record(part, called, new Result.Unknown("the gateway ended")));
              client.next();
            });
    Batches.run(
            gateway.dispatcher(),
            new RequestKey(client.tenantId(), null, null),
            parts.stream().map(BatchCall::operation).toList(),
            called + timeout)
        .onSuccess(results -> watch.answered(results, it -> answered(it, called)));
  }

  private static KeyOperation operation(Part part) {
    byte[] key = SimulatedKeys.bytes(part.key());
    if (part.action() instanceof Action.Put put) {
      return new KeyOperation.Put(
          key, SimulatedKeys.bytes(put.value()), Condition.ALWAYS, Lifetime.FOREVER);
    }
    return part.action().isRead()
        ? new KeyOperation.Get(key)
        : new KeyOperation.Delete(key, Condition.ALWAYS);
  }

  private void answered(List<Object> results, long called) {
    for (int i = 0; i < parts.size(); i++) {
      record(parts.get(i), called, result(results.get(i)));
    }
    client.next();
  }

  private Result result(Object answer) {
    if (answer instanceof Outcome outcome) {
      return ClientResults.of(outcome);
    }
    return answer instanceof ReadResult read
        ? ClientResults.of(read)
        : ClientResults.of(world, (Throwable) answer);
  }

  private void record(Part part, long called, Result result) {
    client.record(part.key(), part.action(), called, result);
  }
}
