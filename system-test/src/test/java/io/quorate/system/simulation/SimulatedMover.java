package io.quorate.system.simulation;

import static io.quorate.system.simulation.World.MS;

import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveReply;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.ShardMove;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.control.job.move.MoveDriver;
import io.quorate.storage.control.job.move.MoveService;
import io.quorate.storage.data.apply.handover.MoveRun;
import io.quorate.storage.data.apply.handover.ShardExport;
import io.quorate.storage.data.command.Command;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs the product's {@link MoveDriver} over the simulated network, and models the catalog's
 * decision. After any step, a fault may strike, the job may be cancelled, or another driver may
 * take over while the old one still runs.
 */
final class SimulatedMover {
  private final Cluster cluster;
  private final World world;
  private final Actor process;
  private final Map<String, Integer> counts = new TreeMap<>();
  private MoveWork work = MoveWork.getDefaultInstance();
  private Optional<Runnable> strike = Optional.empty();

  SimulatedMover(Cluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.process = new Actor(world, "mover");
  }

  /** Sets what injects a fault; empty ends all disturbances. */
  void disturbBy(Optional<Runnable> fault) {
    strike = fault;
  }

  boolean isIdle() {
    return !work.hasCurrent();
  }

  /** How many moves were committed and aborted, and how many faults struck in each phase. */
  Map<String, Integer> counts() {
    return counts;
  }

  void begin(ShardMove move) {
    world.note(
        "mover",
        "begins",
        "%s/%s-%s to %s"
            .formatted(
                move.getTenantId(), move.getFirstShard(), move.getLastShard(), move.getTarget()),
        move.getMoveId());
    work = MoveWork.newBuilder().setCurrent(move).build();
    new Controller(move).step();
  }

  private MoveWork decide(MoveEvent event) {
    ShardMove move = work.getCurrent();
    if (event.getMoveId() != move.getMoveId() || event.hasCleaned() != work.hasDecision()) {
      return work;
    }
    world.note("mover", event.getEventCase().name(), event.getAbort(), move.getMoveId());
    counts.merge(event.getEventCase().name(), 1, Integer::sum);
    work =
        event.hasCleaned()
            ? MoveWork.getDefaultInstance()
            : work.toBuilder()
                .setDecision(
                    event.hasCommit()
                        ? commit(move, event.getCommit())
                        : MoveDecision.getDefaultInstance())
                .build();
    return work;
  }

  private MoveDecision commit(ShardMove move, MoveDecision sealed) {
    long epoch = cluster.catalog().nextEpoch();
    long drainedTo =
        cluster.mistake() == Mistake.WATCH_SKIPS_THE_SOURCE
            ? sealed.getSourceRevision() - 3
            : sealed.getSourceRevision();
    cluster
        .catalog()
        .commit(
            move,
            Handover.newBuilder()
                .setEpoch(epoch)
                .setSource(move.getSource())
                .setTarget(move.getTarget())
                .setSourceRevision(drainedTo)
                .setTargetRevision(sealed.getTargetRevision())
                .setLastCommit(sealed.getLastCommit())
                .build());
    cluster.gateways().forEach(gateway -> gateway.look(world.between(MS, 300 * MS)));
    return sealed.toBuilder().setEpoch(epoch).build();
  }

  /** One leader of {@code meta}. */
  private final class Controller implements MoveDriver.Ports {
    private final ShardMove move;
    private final MoveDriver driver;
    private final String nodeId = Cluster.NODES.get(world.below(Cluster.NODES.size()));
    private MoveWork seen = work;
    private MovePhase phase = MovePhase.MOVE_PHASE_DONE;
    private int stepsLeft = Integer.MAX_VALUE;
    private boolean isDeposed;

    Controller(ShardMove move) {
      this.move = move;
      this.driver = new MoveDriver(this, move);
    }

    void step() {
      seen = !isDeposed && world.chance(700) ? work : seen;
      if (stepsLeft-- <= 0 || !seen.getCurrent().equals(move)) {
        return;
      }
      var _ =
          driver
              .step(seen, world.chance(600))
              .whenComplete((pace, error) -> {
                if (error != null && !(GrpcFailure.unwrap(error) instanceof QuorateException)) {
                  world.broken(Invariant.NOTHING_ELSE_IS_THROWN, InvariantViolation.stackOf(error));
                }
                process.soon("disturbs", () -> strike.ifPresent(this::disturb));
                process.after(
                    world.between(0, pace == MoveDriver.Pace.AT_ONCE ? 3 * MS : 20 * MS),
                    "steps",
                    this::step);
              });
    }

    private void disturb(Runnable fault) {
      if (world.chance(40)) {
        counts.merge(phase.name(), 1, Integer::sum);
        fault.run();
      }
      if (world.chance(15)) {
        decide(MoveEvent.newBuilder().setMoveId(move.getMoveId()).setAbort("cancelled").build());
      }
      if (!isDeposed && world.chance(30)) {
        isDeposed = true;
        stepsLeft = world.below(8);
        process.after(world.between(0, 100 * MS), "takes over", () -> new Controller(move).step());
      }
    }

    @Override
    public CompletionStage<MoveReply> call(MoveCall call, long timeoutMs) {
      CompletableFuture<MoveReply> reply = new CompletableFuture<>();
      // Simulated elections are about ten times as fast as real ones.
      process.after(
          timeoutMs * MS / 10,
          "times out",
          () -> reply.completeExceptionally(ErrorCode.UNAVAILABLE.error("no response")));
      attempt(ShardExport.atLevel(call, FormatLevel.SUPPORTED.number()), reply);
      return reply;
    }

    private void attempt(MoveCall call, CompletableFuture<MoveReply> reply) {
      if (reply.isDone()) {
        return;
      }
      process.after(world.between(20 * MS, 80 * MS), "resends", () -> attempt(call, reply));
      SimulatedReplica leader = cluster.leaderOf(call.getGroupId());
      if (leader != null && !cluster.network().loses(nodeId, leader.nodeId())) {
        cluster
            .node(leader.nodeId())
            .process()
            .after(cluster.network().delayNanos(), "move call", () -> serve(leader, call, reply));
      }
    }

    private void serve(SimulatedReplica leader, MoveCall call, CompletableFuture<MoveReply> reply) {
      if (MoveRun.pauses(call.getCommand())
          && leader.group().machine().transactions().has(move.getTenantId())) {
        world.count(Coverage.DRAIN);
        if (cluster.mistake() == Mistake.FREEZE_IGNORES_TRANSACTIONS) {
          var _ = leader.group().propose(new Command.Move(call.getCommand()));
        }
      }
      var _ =
          MoveService.call(leader.group(), call, 1 + world.below(12))
              .whenComplete((result, error) -> {
                boolean isFinal =
                    error == null
                        || !(GrpcFailure.unwrap(error) instanceof QuorateException known)
                        || known.code() == ErrorCode.CONFLICT;
                if (isFinal && !cluster.network().loses(leader.nodeId(), nodeId)) {
                  process.after(
                      cluster.network().delayNanos(),
                      "move reply",
                      () -> {
                        if (error == null) {
                          phase = result.hasStatus() ? result.getStatus().getPhase() : phase;
                          reply.complete(Sabotage.reply(cluster.mistake(), result));
                        } else {
                          reply.completeExceptionally(error);
                        }
                      });
                }
              });
    }

    @Override
    public CompletionStage<MoveWork> record(MoveEvent event) {
      CompletableFuture<MoveWork> reply = new CompletableFuture<>();
      process.after(cluster.network().delayNanos(), "catalog", () -> reply.complete(decide(event)));
      if (strike.isPresent() && world.chance(100)) {
        reply.completeExceptionally(ErrorCode.OUTCOME_UNKNOWN.error("the response was lost"));
      }
      return reply;
    }

    @Override
    public long monotonicMs() {
      return world.nowNanos() / MS;
    }
  }
}
