package io.quorate.system.simulation;

import static io.quorate.system.simulation.World.MS;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.CallFrames;
import io.quorate.proto.frame.FrameTag;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WorkReport;
import io.quorate.proto.frame.WriteFrames;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.data.commit.TxnCoordinator;
import io.quorate.storage.data.commit.TxnPeers;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.WaitingCalls;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A storage node: the replicas of its groups in one process that stops, dies and starts again, on
 * disks that outlive it.
 */
final class SimulatedNode {
  private static final int MOST_WAIT_MS = 2_000;

  private final Cluster cluster;
  private final World world;
  private final String id;
  private final Engine engine;
  private final Map<String, ReplicaDisk> disks = new LinkedHashMap<>();
  private final Map<String, SimulatedReplica> replicas = new LinkedHashMap<>();
  private Actor process;
  private long clockOffsetMs;
  private long clockLeapsMs;
  private boolean diskFull;

  SimulatedNode(Cluster cluster, String id, Path home) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.id = id;
    this.engine = new Engine(home.resolve(id), cluster.usesMapDb());
    this.process = new Actor(world, id);
    cluster.groupIds().forEach(group -> disks.put(group, new ReplicaDisk()));
    open();
  }

  String id() {
    return id;
  }

  boolean isUp() {
    return process.isAlive();
  }

  Actor process() {
    return process;
  }

  void jumpClock(long byMs) {
    clockOffsetMs += byMs;
    clockLeapsMs += Math.max(0, byMs);
  }

  /** By how much the wall clock has leapt ahead, in all. */
  long clockLeapsMs() {
    return clockLeapsMs;
  }

  void fillDisk(boolean full) {
    diskFull = full;
  }

  /** The wall clock: it starts where all nodes' do, and jumps by itself. */
  long clockMs() {
    return 1_000_000_000 + world.nowNanos() / MS + clockOffsetMs;
  }

  boolean hasTransactions() {
    return cluster.hasTransactions();
  }

  boolean isDiskFull() {
    return diskFull;
  }

  @Nullable SimulatedReplica replica(String groupId) {
    return replicas.get(groupId);
  }

  Iterable<SimulatedReplica> replicas() {
    return List.copyOf(replicas.values());
  }

  void start() {
    if (!isUp()) {
      world.note(id, "starts", "", 0);
      process = new Actor(world, id);
      open();
    }
  }

  private void open() {
    Optional<TxnPeers> peers =
        cluster.hasTransactions()
            ? Optional.of(new SimulatedPeers(cluster, process))
            : Optional.empty();
    for (String groupId : cluster.groupIds()) {
      ReplicaSite site =
          new ReplicaSite(
              world,
              cluster.rates(),
              process,
              this::send,
              cluster.mistake(),
              groupId,
              id,
              cluster.nodeIds());
      SimulatedReplica replica =
          SimulatedReplica.open(site, disk(groupId), engine, cluster.reference(groupId), this);
      peers.ifPresent(calls -> TxnCoordinator.attach(replica.group(), calls));
      replicas.put(groupId, replica);
    }
  }

  private ReplicaDisk disk(String groupId) {
    ReplicaDisk disk = disks.get(groupId);
    if (disk == null) {
      throw new IllegalStateException(groupId);
    }
    return disk;
  }

  /** Ends at once; with the power goes what was not synced. */
  void crash(boolean powerLost) {
    if (isUp()) {
      world.note(id, powerLost ? "loses power" : "is killed", "", 0);
      process.kill();
      disks
          .values()
          .forEach(disk -> {
            if (powerLost) {
              disk.powerLost(world);
            } else {
              disk.processKilled();
            }
          });
      engine.crash(replicas.values());
      replicas.clear();
      cluster.connectionsLost(id);
    }
  }

  /** Stops in order, unless a snapshot is being written: an operator waits for that. */
  void stop() {
    boolean isBusy = replicas.values().stream().anyMatch(r -> r.raft().applying().isSnapshotting());
    if (isUp() && !isBusy) {
      world.note(id, "stops", "", 0);
      replicas.values().forEach(replica -> replica.group().close());
      disks.values().forEach(ReplicaDisk::processKilled);
      process.kill();
      replicas.clear();
      cluster.connectionsLost(id);
    }
  }

  private void send(String to, ReplicaMessage message) {
    cluster.deliver(id, to, message);
  }

  void receive(ReplicaMessage message) {
    SimulatedReplica replica = replicas.get(message.groupId());
    if (isUp() && replica != null) {
      replica.raft().receive(message);
    }
  }

  /** What DataService does with a frame. */
  void handle(String method, Buffer request, Consumer<Buffer> reply) {
    ByteReader in = CallFrames.reader(request);
    int patienceMs = WriteFrames.readPatience(in);
    if (method.equals(Methods.DATA_WRITE.fullName())) {
      WriteFrames.Request frame = WriteFrames.readRequest(in);
      Group group = serving(frame.groupId());
      Consumer<Reply<Outcome>> done =
          answer ->
              reply.accept(
                  writeReply(
                      answer,
                      group == null || frame.tag() == null ? FrameTag.Seen.NOTHING : group.seen()));
      if (group == null) {
        done.accept(new Reply.Failed<>(ErrorCode.NOT_LEADER, "not here", ""));
      } else {
        group.write(frame, patienceMs, done);
        requireBounded(group);
      }
    } else {
      ReadFrames.Request frame = ReadFrames.readRequest(in);
      Consumer<Reply<ReadResult>> done = answer -> reply.accept(readReply(answer));
      Group group = serving(frame.groupId());
      if (group == null) {
        done.accept(new Reply.Failed<>(ErrorCode.NOT_LEADER, "not here", ""));
      } else {
        read(group, frame, patienceMs, TxnSabotage.reads(cluster.mistake(), group, frame, done));
      }
    }
  }

  private void read(
      Group group, ReadFrames.Request frame, int patienceMs, Consumer<Reply<ReadResult>> done) {
    if (frame.operations().get(0) instanceof ReadOperation.Commits commits && commits.upTo() != 0) {
      world.count(Coverage.ALIGNED_SCAN);
    }
    if (frame.waitMs() > 0) {
      world.count(Coverage.WAITING_READ);
      new WaitingCalls(group, frame.waitMs()).read(frame, done);
    } else {
      group.read(hastened(frame), patienceMs, done);
    }
  }

  /** Waits end within a run: nobody may rely on how long they are. */
  private ReadFrames.Request hastened(ReadFrames.Request frame) {
    if (frame.operations().size() != 1
        || !(frame.operations().get(0) instanceof ReadOperation.Changes asked)
        || asked.waitMs() == 0) {
      return frame;
    }
    ReadOperation.Changes shorter =
        new ReadOperation.Changes(
            asked.tenantId(),
            asked.shards(),
            asked.epoch(),
            asked.fromNow(),
            asked.after(),
            asked.start(),
            asked.end(),
            asked.filter(),
            asked.maxBytes(),
            1 + world.below(MOST_WAIT_MS),
            List.of());
    return new ReadFrames.Request(frame.groupId(), frame.stale(), List.of(shorter));
  }

  private void requireBounded(Group group) {
    int queued = group.queuedOperations();
    world.require(
        queued <= SimulatedReplica.LIMITS.queuedOperations(),
        Invariant.QUEUES_ARE_BOUNDED,
        () -> id + "/" + group.groupId() + ": " + queued + " operations wait for an entry");
  }

  private @Nullable Group serving(String groupId) {
    SimulatedReplica replica = replicas.get(groupId);
    return replica == null || replica.group().machine().failure() != null ? null : replica.group();
  }

  /** Without timings, the seed alone decides whether a gateway pipelines. */
  private <T> Reply<T> withQuorumTrip(Reply<T> reply) {
    if (reply instanceof Reply.Results<T> done && done.work() != null) {
      long micros = world.quorumTripNanos() / 1_000;
      return new Reply.Results<>(
          done.results(), null, new WorkReport(done.work().isShared(), done.work().work(), micros));
    }
    return reply;
  }

  private Buffer writeReply(Reply<Outcome> reply, FrameTag.Seen seen) {
    world.require(
        !(reply instanceof Reply.Failed<Outcome> failed && failed.code() == ErrorCode.INTERNAL),
        Invariant.NOTHING_ELSE_IS_THROWN,
        reply::toString);
    ByteWriter out = new ByteWriter(256);
    WriteFrames.writeReply(withQuorumTrip(reply), seen.write(out));
    return Buffer.buffer(out.toByteArray());
  }

  private Buffer readReply(Reply<ReadResult> reply) {
    ByteWriter out = new ByteWriter(512);
    ReadFrames.writeReply(withQuorumTrip(reply), out);
    return Buffer.buffer(out.toByteArray());
  }
}
