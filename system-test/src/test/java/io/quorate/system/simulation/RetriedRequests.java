package io.quorate.system.simulation;

import static io.quorate.system.simulation.World.MS;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.kv.TenantCompaction;
import io.quorate.gateway.lease.LeaseOperations;
import io.quorate.gateway.problem.Problems;
import io.quorate.model.lease.LeaseGrant;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Operation;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A client whose requests go to all groups of its tenant: it grants a lease, revokes it, grants it
 * again, and compacts. It sends each request until that succeeds. In between it retries earlier
 * ones, which must get their first response and change nothing, wherever the shards are by then.
 */
final class RetriedRequests {
  /** Other clients use lower ids, and those of scoped leases. */
  static final long FIRST_LEASE = 1_000;

  private enum Kind {
    GRANT,
    REVOKE,
    GRANT_AGAIN,
    COMPACT
  }

  private record Completed(int number, Object response) {}

  private final Cluster cluster;
  private final World world;
  private final int tenantId;
  private final BooleanSupplier isOver;
  private final Actor process;
  private final List<Completed> completed = new ArrayList<>();
  private int next;
  private int retries;

  RetriedRequests(Cluster cluster, int tenantId, BooleanSupplier isOver) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.tenantId = tenantId;
    this.isOver = isOver;
    this.process = new Actor(world, "r" + tenantId);
    later(this::act);
  }

  /** The number of retries that got a response. */
  int retries() {
    return retries;
  }

  private void later(Runnable step) {
    process.after(
        world.between(MS, 60 * MS),
        "acts",
        () -> {
          if (!isOver.getAsBoolean()) {
            step.run();
          }
        });
  }

  private void act() {
    if (completed.isEmpty() || world.chance(400)) {
      complete(next++);
    } else {
      retry(completed.get(world.below(completed.size())));
    }
  }

  private void complete(int number) {
    Runnable again = () -> later(() -> complete(number));
    send(
        number,
        again,
        result -> {
          if (result.succeeded()) {
            completed.add(new Completed(number, result.result()));
          } else if (!isRejected(result)) {
            again.run();
            return;
          }
          later(this::act);
        });
  }

  private void retry(Completed first) {
    long before = applications();
    send(
        first.number(),
        () -> later(this::act),
        result -> {
          world.require(
              applications() == before,
              Invariant.NOTHING_IS_APPLIED_TWICE,
              () -> "the retry of " + first + " was applied again");
          world.require(
              result.succeeded() ? result.result().equals(first.response()) : !isRejected(result),
              Invariant.NOTHING_IS_APPLIED_TWICE,
              () -> "the retry of " + first + " got " + result);
          retries += result.succeeded() ? 1 : 0;
          later(this::act);
        });
  }

  /** A lease can expire between two requests, or outlive a revocation that was rejected. */
  private boolean isRejected(AsyncResult<?> failed) {
    var _ = ClientResults.of(world, failed.cause());
    ErrorCode code = Problems.codeOf(failed.cause());
    return code == ErrorCode.LEASE_EXISTS || code == ErrorCode.LEASE_NOT_FOUND;
  }

  private long applications() {
    return cluster.groupIds().stream()
        .mapToLong(groupId -> cluster.reference(groupId).state().tenantWideWrites(tenantId))
        .sum();
  }

  private void send(int number, Runnable lost, Consumer<AsyncResult<?>> taker) {
    SimulatedGateway gateway = cluster.gateways().get(world.below(cluster.gateways().size()));
    long timeout = world.between(150 * MS, 1_200 * MS);
    // A step that begins just before the deadline ends at the next sweep.
    CallWatch watch =
        new CallWatch(
            world, process, gateway, "request " + number, timeout + CallWatch.SLACK_NANOS, lost);
    request(number, gateway.dispatcher(), world.nowNanos() + timeout)
        .onComplete(result -> watch.answered(result, taker::accept));
  }

  private Future<?> request(int number, Dispatcher dispatcher, long deadlineNanos) {
    RequestKey key = new RequestKey(tenantId, null, "r" + number);
    long leaseId = FIRST_LEASE + number / Kind.values().length;
    LeaseOperations leases = new LeaseOperations(dispatcher, () -> 0);
    return switch (Kind.values()[number % Kind.values().length]) {
      case GRANT, GRANT_AGAIN ->
          leases.grant(key, new LeaseGrant(3_000, leaseId, null), deadlineNanos);
      case REVOKE -> leases.revoke(key, leaseId, deadlineNanos);
      case COMPACT ->
          new TenantCompaction(
                  dispatcher, key, Operation.Revise.Action.COMPACT, 0, 0, deadlineNanos)
              .run();
    };
  }
}
