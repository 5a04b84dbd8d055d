package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.ApplyTaskMode;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.util.NamedThreadFactory;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import io.quorate.proto.time.AlignedTimer;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.storage.data.raft.CopyPace;
import io.quorate.storage.data.raft.Impairment;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.Member;
import io.quorate.storage.data.raft.StateMachine;
import io.quorate.storage.data.raft.log.GroupLog;
import io.quorate.storage.data.raft.log.LogDamage;
import io.quorate.storage.data.raft.log.LogDamageException;
import io.quorate.storage.data.raft.log.SharedLog;
import io.quorate.storage.data.raft.log.Vote;
import io.quorate.storage.data.raft.transport.RaftTransport;
import io.quorate.storage.data.raft.transport.RaftTransportOptions;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * A node's multi-Raft engine: the replicas of all its groups, and the transport and log they share.
 *
 * <p>Two engines in one process must have different node ids: JRaft keeps its nodes in a static
 * registry by group and peer. Thread-safe; opening and closing block.
 */
public final class JRaftEngine implements AutoCloseable {
  static {
    JRaftProcess.prepare();
  }

  private static final int SENDER_THREADS = 4;
  private static final long SNAPSHOT_CHECK_MS = 5_000;
  private static final long EVICTION_CHECK_MS = 1_000;

  /** Capacity of each of a replica's four queues; when full, proposals are rejected as busy. */
  private static final int QUEUE_SLOTS = 1_024;

  /** Limit on one replica's unapplied or unstored entries, however large the memory budget. */
  private static final int MAX_LOG_BYTES_IN_MEMORY = 64 << 20;

  /**
   * Messages in flight from a leader to one follower of a group. Each may be as large as the
   * largest entry, and a follower of an older version closes the connection when more than 8
   * replies wait for an earlier one.
   */
  private static final int MAX_MESSAGES_IN_FLIGHT = 8;

  /** A leader whose applied index lags by more entries than this rejects reads. */
  private static final int MAX_READ_INDEX_LAG = 100_000;

  /** Poll interval for the rare read rounds that wait for an entry without data. */
  private static final long APPLIED_CHECK_MS = 5;

  private final String selfId;
  private final PeerId self;
  private final RequestProcessors processors;
  private final PeerNetwork network;
  private final SharedLog sharedLog;
  private final ReplicaOptions options;
  private final ReplicaMemory memory;
  private final FixedThreadsExecutorGroup senders;
  private final ScheduledExecutorService scheduler;
  private final FitnessMonitor monitor;
  private final CopyPace pace;
  private final ExecutorService copier =
      Executors.newSingleThreadExecutor(new NamedThreadFactory("raft-copier-", true));
  private final ConcurrentMap<String, JRaftReplica> replicas = new ConcurrentHashMap<>();
  // Threads that open a replica hold the read lock.
  private final ReadWriteLock opening = new ReentrantReadWriteLock();
  private volatile boolean stopping;

  /**
   * Takes ownership of the log and closes it with the engine.
   *
   * @param pace throttles what is sent to new replicas
   */
  public JRaftEngine(
      RaftTransportOptions transportOptions,
      SharedLog sharedLog,
      ReplicaOptions options,
      MemoryBudget budget,
      CopyPace pace) {
    this(
        transportOptions.self().get().getNodeId(),
        processors -> new PeerNetwork.Streams(new RaftTransport(transportOptions, processors)),
        sharedLog,
        options,
        budget,
        pace);
  }

  /**
   * @param joinNetwork receives the handlers of this node's inbound requests
   */
  JRaftEngine(
      String selfId,
      Function<RequestProcessors, PeerNetwork> joinNetwork,
      SharedLog sharedLog,
      ReplicaOptions options,
      MemoryBudget budget,
      CopyPace pace) {
    this.memory = new ReplicaMemory(budget);
    this.pace = pace;
    this.selfId = selfId;
    this.self = PeerIds.of(selfId);
    this.sharedLog = sharedLog;
    this.options = options;
    this.senders =
        DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(
            SENDER_THREADS, "raft-replies-" + selfId + "-", 32_768, true);
    this.scheduler =
        Executors.newScheduledThreadPool(
            2, new NamedThreadFactory("raft-engine-" + selfId + "-", true));
    NodeManager.getInstance().addAddress(self.getEndpoint());
    sharedLog.onFailure(e -> scheduler.execute(() -> replicas.values().forEach(r -> r.fail(e))));
    this.processors =
        new RequestProcessors(
            nodeId -> scheduler.execute(() -> replicas.values().forEach(r -> r.peerGone(nodeId))),
            pace,
            this::copy);
    this.network = joinNetwork.apply(processors);
    forEachReplica("upkeep of a replica", SNAPSHOT_CHECK_MS, JRaftReplica::tick);
    forEachReplica("evicting stalled entries", EVICTION_CHECK_MS, JRaftReplica::evictIfStalled);
    forEachReplica(
        "checking the progress of replicas",
        options.stallTimeoutMs() / StallPolicy.CHECKS_PER_TIMEOUT,
        JRaftReplica::checkProgress);
    this.monitor = new FitnessMonitor(sharedLog, network, options);
    monitor.start(() -> forEachReplica("checking a replica's fitness", JRaftReplica::checkFitness));
  }

  private void forEachReplica(String what, long everyMs, Consumer<JRaftReplica> task) {
    var _ = AlignedTimer.start(scheduler, everyMs, everyMs, () -> forEachReplica(what, task));
  }

  private void forEachReplica(String what, Consumer<JRaftReplica> task) {
    replicas.values().forEach(replica -> new RepeatedTask(what, () -> task.accept(replica)).run());
  }

  /** The impairments of the whole node, the worst first. Never blocks. */
  public List<Impairment> impairments() {
    return monitor.fitness().impairments(System.nanoTime());
  }

  /** The streams to the other nodes, to be bound to this node's server. */
  public RaftTransport transport() {
    return ((PeerNetwork.Streams) network).transport();
  }

  /**
   * Starts a replica whose log was created by {@link SharedLog#create}.
   *
   * @param initialMembers the members of a new group; empty for a replica that joins a group;
   *     ignored once the log has a configuration
   * @param directory holds the replica's snapshots and its join position
   * @throws LogDamageException when the replica must not take part in its group
   * @throws CancellationException when the engine is stopping
   */
  public RaftReplica open(
      String groupId, List<Member> initialMembers, StateMachine machine, Path directory) {
    opening.readLock().lock();
    try {
      if (stopping) {
        throw new CancellationException("the node stops");
      }
      return start(groupId, initialMembers, machine, directory);
    } finally {
      opening.readLock().unlock();
    }
  }

  /**
   * Durably raises the term of a replica that is not open. The replica votes for nobody else in
   * that term, because a deleted one may have voted in it.
   */
  public void raiseTerm(String groupId, long term) {
    if (term > sharedLog.termOf(groupId)
        && !sharedLog.openGroup(groupId).save(new Vote(term, self.toString()))) {
      throw new IllegalStateException("the vote of term " + term + " can't be stored");
    }
  }

  private RaftReplica start(
      String groupId, List<Member> initialMembers, StateMachine machine, Path directory) {
    Configuration initial = configuration(initialMembers);
    GroupLog log = sharedLog.openGroup(groupId);
    JoinPosition joined = joinPosition(groupId, directory);
    JRaftLogStorage logStorage = new JRaftLogStorage(log);
    SnapshotBase snapshots = new SnapshotBase(groupId, directory);
    machine.recover(logStorage.durableEntries());
    snapshots.prepare(log.firstIndex(), machine);
    checkSnapshot(groupId, log.firstIndex(), snapshots.snapshots());
    FollowerProgress progress = new FollowerProgress();
    ReplicaSnapshotStorage snapshotStorage =
        new ReplicaSnapshotStorage(
            snapshots.snapshots(), self.getEndpoint(), options, raftOptions());
    ReplicationExecutor.serve(groupId);
    AtomicBoolean closed = new AtomicBoolean();
    ReplicaNode node =
        new ReplicaNode(
            groupId,
            self.copy(),
            joined,
            logStorage.votes(),
            new ReplicaFitness(groupId, monitor.fitness(), options),
            options,
            closed::get,
            machine::appliedIndex,
            () -> processors.isSnapshotQueued(groupId));
    AppliedWaiters waiters =
        new AppliedWaiters(node::getLastAppliedLogIndex, MAX_READ_INDEX_LAG, this::lookLater);
    ReplayLimit replay = memory.replayLimit(groupId, log.lastIndex());
    ReplicaStateMachine adapter =
        new ReplicaStateMachine(
            groupId, selfId, machine, logStorage, snapshots, waiters, replay, closed::get);
    // An only voter sends no probe, which would record its term earlier.
    adapter.addLeaderListener(leader -> {
      if (leader.equals(selfId)) {
        var _ = node.led(adapter.leaderTerm());
      }
    });
    logStorage.votes().withdrawIf(node.voting()::withdraws);
    logStorage.serve(
        adapter::snapshotIndex, damage -> scheduler.execute(() -> machine.failed(damage)));
    TransportNodeOptions nodeOptions =
        new TransportNodeOptions(() ->
            new TransportRpcClient(
                new ReplicaNetwork(network, node, logStorage.votes(), processors.voteThreads()),
                processors,
                progress,
                snapshotStorage.uploads(),
                logStorage::hasLearner,
                this::copy,
                nodeId -> memory.follower(groupId, nodeId)));
    configure(nodeOptions);
    nodeOptions.setInitialConf(initial);
    nodeOptions.setFsm(adapter);
    nodeOptions.setServiceFactory(new GroupServices(logStorage, snapshotStorage));
    nodeOptions.setSnapshotUri(snapshots.snapshots().toString());
    initialMembers.stream()
        .map(Member::nodeId)
        .filter(nodeId -> !nodeId.equals(selfId))
        .forEach(network::connect);
    if (!node.init(nodeOptions)) {
      closed.set(true);
      JRaftReplica.end(node);
      throw new IllegalStateException("JRaft did not start group " + groupId + "; see its log");
    }
    node.limitMemory(logStorage, memory.log(groupId), replay);
    JRaftReplica replica =
        new JRaftReplica(
            selfId,
            node,
            adapter,
            waiters,
            log,
            logStorage,
            snapshotStorage,
            progress,
            network::isConnected,
            initial,
            options,
            scheduler,
            closed,
            () -> replicas.remove(groupId));
    replicas.put(groupId, replica);
    return replica;
  }

  /** Checks and repairs a replica's entries and join position; returns whether it found damage. */
  public boolean scrubEntries(String groupId, IntConsumer pace) {
    JRaftReplica replica = replicas.get(groupId);
    return replica != null && replica.scrub(pace);
  }

  private void lookLater(Runnable look) {
    var _ = scheduler.schedule(look, APPLIED_CHECK_MS, TimeUnit.MILLISECONDS);
  }

  private JoinPosition joinPosition(String groupId, Path directory) {
    try {
      return JoinPosition.read(directory);
    } catch (IOException e) {
      throw sharedLog.note(
          new LogDamage(
              groupId,
              LogDamage.Kind.WATERMARK_DAMAGED,
              "the file " + JoinPosition.FILE + " can't be used: " + e.getMessage()));
    }
  }

  private void checkSnapshot(String groupId, long firstLogIndex, Path snapshots) {
    long needed = firstLogIndex - 1;
    long newest = SnapshotDirectories.newestIndex(snapshots);
    if (newest < needed) {
      throw sharedLog.note(
          new LogDamage(
              groupId,
              LogDamage.Kind.SNAPSHOT_MISSING,
              "the log begins after " + needed + " and the newest snapshot is at " + newest));
    }
  }

  private static Configuration configuration(List<Member> members) {
    Configuration configuration = new Configuration();
    for (Member member : members) {
      PeerId peer = PeerIds.of(member.nodeId());
      if (member.learner()) {
        configuration.addLearner(peer);
      } else {
        configuration.addPeer(peer);
      }
    }
    return configuration;
  }

  private void configure(TransportNodeOptions node) {
    node.setElectionTimeoutMs(options.electionTimeoutMs());
    node.setLogUri("shared");
    node.setRaftMetaUri("shared");
    node.setDisableCli(true);
    node.setEnableMetrics(false);
    // Snapshots are triggered by log size; JRaft's timer only counts entries.
    node.setSnapshotIntervalSecs(0);
    node.setSharedElectionTimer(true);
    node.setSharedVoteTimer(true);
    node.setSharedStepDownTimer(true);
    node.setSharedSnapshotTimer(true);
    node.setSharedTimerPool(true);
    node.setRpcProcessorThreadPoolSize(2);
    node.setRpcConnectTimeoutMs(1_000);
    node.setRpcDefaultTimeout(5_000);
    node.setRpcInstallSnapshotTimeout(options.copyIdleTimeoutMs());
    node.setAppendEntriesExecutors(senders);
    node.setApplyTaskMode(ApplyTaskMode.NonBlocking);
    node.setRaftOptions(raftOptions());
  }

  private RaftOptions raftOptions() {
    RaftOptions raft = new PipelineLimit();
    raft.setSync(true);
    // Our checksums are cheaper: see SealedEntries for the disk, RaftFrames for the wire.
    raft.setEnableLogEntryChecksum(false);
    raft.setOpenStatistics(false);
    raft.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
    raft.setMaxReadIndexLag(MAX_READ_INDEX_LAG);
    raft.setDisruptorBufferSize(QUEUE_SLOTS);
    raft.setApplyBatch(256);
    raft.setMaxReplicatorInflightMsgs(MAX_MESSAGES_IN_FLIGHT);
    raft.setMaxBodySize(options.batchBytes());
    raft.setMaxLogsInMemoryBytes(MAX_LOG_BYTES_IN_MEMORY);
    // ReplicaNode sets the exact interval once JRaft has started.
    raft.setElectionHeartbeatFactor(options.electionTimeoutMs() / options.heartbeatMs());
    raft.setMaxElectionDelayMs(Math.max(50, options.electionTimeoutMs() / 3));
    return raft;
  }

  /** Throttles what is sent to new replicas; one thread serves all of them. */
  private void copy(String nodeId, Runnable next, int bytes) {
    copier.execute(() -> {
      try {
        if (bytes > 0) {
          pace.pass(nodeId, bytes);
        }
      } catch (CancellationException e) {
        return; // The node is stopping.
      }
      next.run();
    });
  }

  /** Rejects all later attempts to open a replica. */
  public void endOpening() {
    stopping = true;
  }

  /** Stops and joins the replicas before closing the resources they use. */
  @Override
  public void close() {
    endOpening();
    // Waits for replicas that are being opened; no new open starts.
    opening.writeLock().lock();
    try {
      monitor.close();
      List.copyOf(replicas.values()).forEach(JRaftReplica::close);
      NodeManager.getInstance().removeAddress(self.getEndpoint());
      network.close();
      processors.close();
      scheduler.shutdown();
      copier.shutdown();
      senders.shutdownGracefully();
      sharedLog.close();
    } finally {
      opening.writeLock().unlock();
    }
  }
}
