package io.quorate.system.simulation;

import static io.quorate.system.simulation.World.MS;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Operation;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.data.command.GroupPart;
import io.quorate.storage.data.commit.TxnPeers;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One node's connection to the leaders of other groups, for the two-phase commit. Calls are lost,
 * delayed and repeated much later, and the node learns new routes late.
 */
final class SimulatedPeers implements TxnPeers {
  private final Cluster cluster;
  private final World world;
  private final Actor process;
  private final Map<String, String> leaders = new HashMap<>();
  private final Map<String, TxnCall> lastPrepares = new HashMap<>();
  private RoutingTable routing;

  SimulatedPeers(Cluster cluster, Actor process) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.process = process;
    this.routing = cluster.catalog().newest();
    followCatalog();
  }

  private void followCatalog() {
    routing = cluster.catalog().newest();
    process.after(world.between(5 * MS, 150 * MS), "catalog", this::followCatalog);
  }

  @Override
  public RoutingTable routing() {
    return routing;
  }

  @Override
  public long randomId() {
    return world.between(Long.MIN_VALUE, Long.MAX_VALUE - 1);
  }

  @Override
  public CompletionStage<TxnReply> call(TxnCall call, long timeoutMs) {
    String target = leaders.computeIfAbsent(call.getGroupId(), this::probableLeader);
    CompletableFuture<TxnReply> reply = new CompletableFuture<>();
    // Simulated elections are about ten times as fast as real ones.
    long patienceMs = call.getWaitMs() + (timeoutMs - call.getWaitMs()) / 10;
    process.after(
        cluster.node(target).isUp() ? patienceMs * MS : world.between(MS, 20 * MS),
        "times out",
        () -> reply.completeExceptionally(ErrorCode.NODE_UNREACHABLE.error("no response")));
    send(target, call, disturb(target, call), reply);
    if (call.hasRun()) {
      world.count(Coverage.FORWARD);
    } else if (cluster.network().duplicates()) {
      // Like the first copy of a call that has timed out and was repeated.
      send(
          target,
          call,
          world.between(0, world.chance(500) ? 30 * MS : 400 * MS),
          new CompletableFuture<>());
    }
    return TxnSabotage.reply(
        cluster.mistake(),
        call,
        reply.whenComplete((result, error) -> {
          if (error != null) {
            leaders.remove(call.getGroupId());
          } else if (result.getAbortedCount() > 0) {
            world.count(Coverage.ORPHANED_INTENT);
          }
        }));
  }

  /** Injects faults that random ones seldom add up to, and returns the call's extra delay. */
  private long disturb(String target, TxnCall call) {
    CommitCommand command = call.getCommand();
    TxnCall prepare =
        command.hasPrepare()
            ? lastPrepares.put(call.getGroupId(), call)
            : lastPrepares.get(call.getGroupId());
    if (cluster.rates().faultEveryNanos == 0) {
      return 0;
    }
    SimulatedReplica home = cluster.node(process.id()).replica(command.getPrepare().getHome());
    if (home != null && world.chance(25)) {
      // The coordinator is elected again while its attempt runs.
      process.soon(
          "steps down",
          () -> {
            home.raft().stepDown("fate");
            home.raft().campaign();
          });
      return world.between(0, 40 * MS);
    } else if (command.getResolve().getCommitsList().stream()
            .anyMatch(CommitCommand.Resolve.Commit::hasUnconfirmed)
        && world.chance(80)) {
      // The coordinator is deposed before it proposes the confirm, and its call may follow a fence.
      SimulatedReplica deposed =
          cluster
              .node(process.id())
              .replica(
                  routing.tenant(command.getTenantId()).groupOf(TenantRoute.HOME_SHARD).groupId());
      if (deposed != null && deposed.raft().isLeader()) {
        deposed.raft().stepDown("fate");
        process.soon("campaigns", () -> deposed.raft().campaign());
      }
      return world.chance(500) ? 0 : world.between(0, 200 * MS);
    } else if (prepare != null
        && command.getResolve().getCommitsCount() > 0
        && world.chance(hasRequestId(prepare) ? 30 : 200)) {
      // Copies of both calls of a transaction arrive after it has ended.
      send(target, prepare, 20 * MS, new CompletableFuture<>());
      send(target, call, 40 * MS, new CompletableFuture<>());
    }
    // Slow calls leave a transaction prepared or applied in only some groups.
    return world.chance(300) ? world.between(0, 15 * MS) : 0;
  }

  private static boolean hasRequestId(TxnCall prepare) {
    return GroupPart.read(prepare.getCommand().getPrepare().getPart()).operation()
        instanceof Operation.Idempotent;
  }

  private String probableLeader(String groupId) {
    SimulatedReplica leader = cluster.leaderOf(groupId);
    return leader != null && world.chance(800)
        ? leader.nodeId()
        : Cluster.NODES.get(world.below(Cluster.NODES.size()));
  }

  private void send(
      String target, TxnCall call, long lateNanos, CompletableFuture<TxnReply> reply) {
    if (!loses(process.id(), target)) {
      cluster
          .node(target)
          .process()
          .after(
              lateNanos + cluster.network().delayNanos(),
              "txn call",
              () -> serve(target, call, reply));
    }
  }

  private boolean loses(String from, String to) {
    return !from.equals(to) && cluster.network().loses(from, to);
  }

  private void serve(String nodeId, TxnCall call, CompletableFuture<TxnReply> reply) {
    SimulatedReplica replica = cluster.node(nodeId).replica(call.getGroupId());
    CompletionStage<TxnReply> served =
        replica == null || !replica.raft().isLeader()
            ? CompletableFuture.failedStage(ErrorCode.NOT_LEADER.error("not here"))
            : TxnSabotage.serve(cluster, replica.group(), call);
    served.whenComplete((result, error) -> {
      if (error != null
          && !(GrpcFailure.unwrap(error) instanceof QuorateException known
              && known.code() != ErrorCode.INTERNAL)) {
        world.broken(Invariant.NOTHING_ELSE_IS_THROWN, InvariantViolation.stackOf(error));
      }
      if (!loses(nodeId, process.id())) {
        process.after(
            cluster.network().delayNanos(),
            "txn reply",
            () -> {
              if (error == null) {
                reply.complete(result);
              } else {
                reply.completeExceptionally(error);
              }
            });
      }
    });
  }
}
