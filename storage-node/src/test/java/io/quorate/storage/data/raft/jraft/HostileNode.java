package io.quorate.storage.data.raft.jraft;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.sofa.jraft.NodeManager;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.Member;
import io.quorate.storage.data.raft.RaftReplica.Rejection;
import io.quorate.storage.data.raft.log.SharedLog;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A node with a real engine, log and replica, and its clients. Confined to the thread of its run.
 */
final class HostileNode {
  static final int ELECTION_TIMEOUT_MS = 150;

  static final long HANGS = Long.MAX_VALUE;
  static final String GROUP = "hostile";
  static final ReplicaOptions OPTIONS =
      new ReplicaOptions(ELECTION_TIMEOUT_MS, 64L << 20, 3_000, 1_000);

  final String id;
  private final Path directory;
  private final HostileNetwork network;
  private final AppendHistory history;
  private final ReplicaOptions options;
  private List<Member> founders;
  private JRaftEngine engine;
  private RaftReplica replica;
  private ToyMachine machine;
  private CompletableFuture<?> membershipStep;
  private long earlierStalls;
  private volatile long syncMs;
  private volatile boolean isSyncDelayed;
  private volatile long applyMs;

  /**
   * @param founders empty for a node that joins the group later
   */
  HostileNode(
      String id,
      Path directory,
      HostileNetwork network,
      AppendHistory history,
      List<String> founders,
      ReplicaOptions options) {
    this.options = options;
    this.id = id;
    this.directory = directory;
    this.network = network;
    this.history = history;
    this.founders = founders.stream().map(node -> new Member(node, false, 0, 0, true)).toList();
  }

  boolean isUp() {
    return engine != null;
  }

  RaftReplica replica() {
    return replica;
  }

  ReplicaNode raftNode() {
    return (ReplicaNode) NodeManager.getInstance().get(GROUP, PeerIds.of(id));
  }

  ToyMachine machine() {
    return machine;
  }

  /** The status, and JRaft's own view of the followers. */
  String describe() {
    return id
        + " "
        + replica.status()
        + " "
        + PrivateField.REPLICATORS.of(raftNode()).listReplicators();
  }

  long followerStalls() {
    return earlierStalls + (replica == null ? 0 : replica.followerStalls());
  }

  void start() {
    if (isUp()) {
      return;
    }
    SharedLog log = SharedLog.open(directory.resolve("log"));
    if (!log.exists(GROUP)) {
      log.create(GROUP);
    }
    log.onSyncStart(() -> {
      isSyncDelayed = syncMs > 0;
      delay(() -> syncMs);
    });
    engine =
        new JRaftEngine(
            id,
            processors -> network.join(id, processors),
            log,
            options,
            MemoryBudget.ofHeap(),
            (to, bytes) -> {});
    openReplica();
  }

  /** Lets each sync of the log take so long, also the one in flight. */
  void delaySyncs(long ms) {
    syncMs = ms;
  }

  void awaitDelayedSync() {
    Await.until(() -> isSyncDelayed);
  }

  /** Lets each entry take so long to apply, also the current one. */
  void delayApplying(long ms) {
    applyMs = ms;
  }

  void recover() {
    syncMs = 0;
    applyMs = 0;
  }

  private static void delay(LongSupplier ms) {
    long beganNanos = System.nanoTime();
    while ((System.nanoTime() - beganNanos) / 1_000_000 < ms.getAsLong()) {
      LockSupport.parkNanos(5_000_000);
    }
  }

  private void openReplica() {
    ToyMachine opened = new ToyMachine();
    opened.beforeEntry(value -> {
      delay(() -> applyMs);
      history.applied(opened.count() + 1, value);
    });
    earlierStalls = followerStalls();
    machine = opened;
    membershipStep = CompletableFuture.completedFuture(null);
    replica = engine.open(GROUP, founders, opened, directory.resolve(GROUP));
  }

  /** Restarts the replica, while the node's connections stay open. */
  void reopenReplica() {
    if (isUp()) {
      recover();
      replica.close();
      openReplica();
    }
  }

  /** The node leaves the network first, so the others see a crash. Its disk loses nothing. */
  void crash(boolean isNoticed) {
    if (isUp()) {
      network.leave(id, isNoticed);
      recover();
      engine.close();
      engine = null;
    }
  }

  void loseDisk() {
    crash(false);
    try {
      DurableFiles.deleteTree(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes the replica, as after its removal. The next one is not a founder. */
  void deleteReplica() {
    loseDisk();
    founders = List.of();
  }

  /** Starts the next step, as the controller does: a leader that is to leave hands over first. */
  void changeMembers(Set<String> voters, Set<String> learners) {
    if (!membershipStep.isDone()) {
      return;
    }
    Set<String> withSelf = new HashSet<>(voters);
    boolean leaves = withSelf.add(id);
    Set<String> otherLearners = new HashSet<>(learners);
    otherLearners.remove(id);
    RaftReplica leader = replica;
    membershipStep =
        leader
            .changeMembers(withSelf, otherLearners)
            .thenCompose(changed ->
                leaves && !changed
                    ? leader.transferLeadership(null)
                    : CompletableFuture.completedStage(""))
            .toCompletableFuture();
  }

  void write() {
    String value = history.beginWrite();
    replica.propose(
        value.getBytes(UTF_8),
        replica.status().term(),
        new ToyMachine.ToyProposal() {
          @Override
          public void applied(long index) {
            history.acknowledged(value);
          }

          @Override
          public void rejected(Rejection reason, String detail) {
            history.rejected(value);
          }

          @Override
          public void lost(String detail) {
            // The write may take effect at any later time.
          }
        });
  }

  void read() {
    ToyMachine state = machine;
    long leastLength = history.beginRead();
    replica.readIndexAtAnyMember(
        new RaftReplica.ReadCallback() {
          @Override
          public void ready() {
            history.read(id, leastLength, state.count());
          }

          @Override
          public void failed(Rejection reason, String detail) {
            // A read that failed has no effect.
          }
        });
  }
}
