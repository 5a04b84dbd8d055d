package io.quorate.storage.background.erase;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.storage.Await;
import io.quorate.storage.data.apply.saving.SavedReplica;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.GroupClock;
import io.quorate.storage.data.group.GroupLimits;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.replica.ReplicaFactory;
import io.quorate.storage.data.replica.ReplicaState;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.data.snapshot.SnapshotArchive;
import io.quorate.storage.platform.finding.DamageCounts;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A node whose passes work on a real store and real snapshots of the group g1. It stands in for
 * Raft and for the network.
 */
final class ErasingNode implements ReplicaFactory, Eraser.Host, AutoCloseable {
  /** What the nodes of a test share. */
  static final class Cluster {
    final Map<String, ErasingNode> members = new TreeMap<>();
    String leaderId = "n1";
  }

  final SavedReplica saved;
  final ErasureLedger ledger;
  final PassRunner runner;
  private final String nodeId;
  private final Path directory;
  private final Cluster cluster;
  private final Replicas replicas;

  Path snapshot;
  long snapshotIndex;
  long droppedIndex;
  int logRewrites;
  int snapshotRequests;
  long freeBytes = Long.MAX_VALUE;
  boolean isCatchingUp;
  boolean isLogNeeded;

  /** The result of requests for a snapshot; null: it is written at once. */
  CompletableFuture<Void> pendingSnapshot;

  /** The response to other nodes. */
  Supplier<CompletionStage<NodeStatus>> response = this::report;

  ErasingNode(String nodeId, Path parent, Cluster cluster, ErasureTimes times) throws IOException {
    this.nodeId = nodeId;
    this.directory = Files.createDirectory(parent.resolve(nodeId));
    this.cluster = cluster;
    this.saved = new SavedReplica(directory);
    this.snapshot = directory.resolve("snapshot_0");
    this.replicas = new Replicas(nodeId, this, () -> 0, new DamageCounts());
    this.ledger = new ErasureLedger(directory.resolve("erasure"));
    this.runner = new PassRunner(replicas, ledger, times, this);
    cluster.members.put(nodeId, this);
    replicas.open("g1", List.of(nodeId), 0);
    Await.until(() -> replicas.serving("g1").isPresent());
  }

  CompletionStage<NodeStatus> report() {
    return CompletableFuture.completedFuture(
        NodeStatus.newBuilder().setErasures(runner.report()).build());
  }

  long finishRound() {
    long round = saved.finishErasureRound();
    ledger.update("g1", known -> known.seeing(round, false, false));
    return round;
  }

  boolean needsPass() {
    return ledger.of("g1").needsPass();
  }

  @Override
  public void close() {
    replicas.close();
  }

  private Object answerForRaft(Object proxy, Method method, Object[] arguments) throws IOException {
    return switch (method.getName()) {
      case "groupId" -> "g1";
      case "isLeader" -> false;
      case "leaderId" -> cluster.leaderId;
      case "isCatchingUp" -> isCatchingUp;
      case "isSnapshotIntact" -> true;
      case "snapshotDirectory" -> snapshot;
      case "status" -> status();
      case "snapshot" -> requestSnapshot();
      case "dropUpTo" -> {
        droppedIndex = (long) arguments[0];
        yield !isLogNeeded;
      }
      default -> null;
    };
  }

  private RaftReplica.Status status() {
    List<RaftReplica.Member> members =
        cluster.members.keySet().stream()
            .map(member -> new RaftReplica.Member(member, false, 0, 0, false))
            .toList();
    return new RaftReplica.Status(
        "follower", 1, cluster.leaderId, 0, 0, 0, 0, 1, 0, snapshotIndex, members);
  }

  private CompletableFuture<Void> requestSnapshot() throws IOException {
    snapshotRequests++;
    if (pendingSnapshot != null) {
      return pendingSnapshot;
    }
    snapshot = saved.saveSnapshot();
    snapshotIndex = saved.machine.appliedIndex();
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public String nodeId() {
    return nodeId;
  }

  @Override
  public CompletionStage<NodeStatus> pollErasures(String peerId, long timeoutMs) {
    return cluster.members.get(peerId).response.get();
  }

  @Override
  public ReplicaState.Serving open(String groupId, List<String> voters, long joinedEpoch) {
    Object raft =
        Proxy.newProxyInstance(
            RaftReplica.class.getClassLoader(),
            new Class<?>[] {RaftReplica.class},
            this::answerForRaft);
    Group group =
        new Group(
            (RaftReplica) raft,
            saved.machine,
            GroupLimits.DEFAULT,
            MemoryBudget.ofHeap(),
            Runnable::run,
            new GroupClock(1_000, System::currentTimeMillis, System::nanoTime),
            () -> false);
    return new ReplicaState.Serving(group, saved::close);
  }

  @Override
  public void delete(String groupId) {}

  @Override
  public boolean isDiskFull() {
    return false;
  }

  @Override
  public boolean hasFormatLevel() {
    return true;
  }

  @Override
  public boolean readsBefore(Group group, long revision) {
    return false;
  }

  @Override
  public long freeBytes() {
    return freeBytes;
  }

  @Override
  public SnapshotArchive archiveOf(String groupId) {
    return new SnapshotArchive(directory, groupId, 3);
  }

  @Override
  public void rewriteLog() {
    logRewrites++;
  }

  @Override
  public void appendEntry(Group group) {
    saved.put("entry", new byte[1]);
  }
}
