package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.google.protobuf.ByteString;
import io.quorate.storage.data.raft.Impairment;
import io.quorate.storage.data.raft.LeaderChange;
import io.quorate.storage.data.raft.LeaderChange.Cause;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.log.GroupLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica driven by JRaft. {@link #status} and {@link #readIndex} take JRaft's node lock, as
 * messages from peers do. No thread holds it during a sync of the log.
 */
final class JRaftReplica implements RaftReplica {
  private static final Logger LOG = LoggerFactory.getLogger(JRaftReplica.class);

  /** A voter gives up on its leader after one election timeout; this is the backstop. */
  private static final int LEADER_LOST_TIMEOUTS = 2;

  private final String groupId;
  private final String selfId;
  private final ReplicaNode node;
  private final ReplicaStateMachine machine;
  private final AppliedWaiters waiters;
  private final GroupLog log;
  private final JRaftLogStorage logStorage;
  private final ReplicaSnapshotStorage snapshots;
  private final FollowerProgress progress;
  private final Configuration initial;
  private final ReplicaOptions options;
  private final ScheduledExecutorService scheduler;
  private final Runnable onClosed;
  private final FastFailover succession;
  private final ReplicationWatchdog watchdog;
  private final FitnessCheck fitnessCheck;
  private final ReadIndexRequest readIndexRequest;
  // Also read by the node and its state machine, which then abort their work.
  private final AtomicBoolean closed;
  private final long appliedAtStart;
  private final long logEndAtStart;
  private final Object closing = new Object();
  private boolean joined;
  // Confined to the engine's timer.
  private long bytesAtSnapshot;
  private CompletableFuture<Void> dueSnapshot = CompletableFuture.completedFuture(null);
  private boolean wasVoter;
  private long committedAtLastCheck = Long.MAX_VALUE;

  private volatile boolean lacksElectionTimer;
  private volatile Supplier<CompletionStage<?>> beforeTransfer =
      () -> CompletableFuture.completedStage(true);

  JRaftReplica(
      String selfId,
      ReplicaNode node,
      ReplicaStateMachine machine,
      AppliedWaiters waiters,
      GroupLog log,
      JRaftLogStorage logStorage,
      ReplicaSnapshotStorage snapshots,
      FollowerProgress progress,
      Predicate<String> isConnected,
      Configuration initial,
      ReplicaOptions options,
      ScheduledExecutorService scheduler,
      AtomicBoolean closed,
      Runnable onClosed) {
    this.groupId = node.getGroupId();
    this.selfId = selfId;
    this.node = node;
    this.machine = machine;
    this.waiters = waiters;
    this.log = log;
    this.logStorage = logStorage;
    this.snapshots = snapshots;
    this.progress = progress;
    this.initial = initial;
    this.options = options;
    this.scheduler = scheduler;
    this.closed = closed;
    this.onClosed = onClosed;
    this.appliedAtStart = machine.appliedIndex();
    this.logEndAtStart = logStorage.getLastLogIndex();
    this.bytesAtSnapshot = log.bytesAppended() - log.bytesAfter(machine.snapshotIndex());
    this.readIndexRequest =
        ReadIndexRequest.newBuilder()
            .setGroupId(groupId)
            .setServerId(node.getServerId().toString())
            .setReadOnlyOptions(ReadOnlyOption.convertMsgType(ReadOnlyOption.ReadOnlySafe))
            .addEntries(ByteString.EMPTY)
            .build();
    this.lacksElectionTimer = isLearner();
    this.succession =
        new FastFailover(
            selfId, node, machine, log, logStorage.votes(), this::configuration, scheduler);
    this.fitnessCheck =
        new FitnessCheck(
            this,
            node,
            machine,
            () -> members(State.STATE_LEADER),
            new Handover(node, progress, options));
    this.watchdog =
        new ReplicationWatchdog(
            node,
            progress,
            snapshots.uploads(),
            isConnected,
            this::term,
            () -> transferAtOnce(null, Cause.STALLED_FOLLOWER),
            options);
  }

  @Override
  public String groupId() {
    return groupId;
  }

  private long term() {
    return logStorage.votes().getTerm();
  }

  @Override
  public void propose(byte[] entry, long term, Proposal proposal) {
    Rejection rejection = unfit();
    if (rejection != null) {
      proposal.rejected(rejection, "group " + groupId);
      return;
    }
    if (!node.hasRoomForProposal()) {
      proposal.rejected(
          Rejection.BUSY, "the log of group " + groupId + " waits for the disk or for a backlog");
      return;
    }
    ProposalClosure closure = new ProposalClosure(proposal, entry);
    try {
      node.apply(new Task(ByteBuffer.wrap(entry), closure, term));
    } catch (IllegalStateException e) {
      // Thrown before the task is queued.
      closure.reject(Rejection.SHUTTING_DOWN, "group " + groupId);
    }
  }

  @Override
  public void readIndex(ReadCallback callback) {
    readIndex(callback, false);
  }

  @Override
  public void readIndexAtAnyMember(ReadCallback callback) {
    readIndex(callback, true);
  }

  @Override
  public long quorumTripNanos() {
    return progress.quorumTrip().nanos(System.nanoTime());
  }

  private void readIndex(ReadCallback callback, boolean mayFollow) {
    Executor elsewhere = ReplicationExecutor.threads();
    ReadRound round = new ReadRound(callback, waiters, elsewhere);
    if (!ReplicaStateMachine.isApplyThread() && !DeferredCallbacks.hasRunMany()) {
      DeferredCallbacks.during(() -> begin(round, mayFollow));
      return;
    }
    try {
      elsewhere.execute(() -> DeferredCallbacks.during(() -> begin(round, mayFollow)));
    } catch (RejectedExecutionException e) {
      round.failed(Rejection.BUSY, "no thread for a read round of group " + groupId);
    }
  }

  /**
   * Calls JRaft's request handler directly: its {@code readIndex} would hand the round to a thread
   * of the group for batching, which our callers already do. A node that has just lost leadership,
   * which the check here can miss, rejects the round or gets the read index from the new leader. A
   * read of this replica is then linearizable once that index is applied.
   */
  private void begin(ReadRound round, boolean mayFollow) {
    Rejection rejection = unfit();
    if (rejection != null && !(mayFollow && rejection == Rejection.NOT_LEADER)) {
      round.refused(rejection, "group " + groupId);
      return;
    }
    try {
      node.handleReadIndexRequest(readIndexRequest, round);
    } catch (RuntimeException e) {
      LOG.error("group {}: a read round was not begun", groupId, e);
      round.refused(Rejection.FAILED, "the read round was not begun");
    }
  }

  /** Why this replica currently rejects proposals and reads, or null. */
  private @Nullable Rejection unfit() {
    if (closed.get()) {
      return Rejection.SHUTTING_DOWN;
    }
    if (machine.failure() != null) {
      return Rejection.FAILED;
    }
    return machine.isLeading() ? null : Rejection.NOT_LEADER;
  }

  @Override
  public boolean isLeader() {
    return unfit() == null && node.isLeader(false);
  }

  @Override
  public boolean isLearner() {
    return configuration().getLearners().contains(PeerIds.of(selfId));
  }

  /** JRaft gives a learner no election timer, so it would name a dead leader forever. */
  @Override
  public @Nullable String leaderId() {
    String leader = machine.leaderId();
    boolean isLost =
        !selfId.equals(leader)
            && node.leader().silentMs() > (long) LEADER_LOST_TIMEOUTS * options.electionTimeoutMs();
    return isLost ? null : leader;
  }

  @Override
  public Status status() {
    State state = node.getNodeState();
    return new Status(
        machine.failure() != null ? "failed" : role(state),
        term(),
        leaderId(),
        whileActive(node::getLastCommittedIndex, machine.lastIndex()),
        Math.max(
            machine.appliedIndex(), whileActive(node::getLastAppliedLogIndex, machine.lastIndex())),
        log.firstIndex(),
        whileActive(node::getLastLogIndex, logStorage.getLastLogIndex()),
        logLastTerm(),
        log.bytes(),
        machine.snapshotIndex(),
        members(state),
        oldVoters());
  }

  /** The log may be empty after a snapshot was installed from a leader. */
  private long logLastTerm() {
    long term = logStorage.term(logStorage.getLastLogIndex());
    return term == 0 ? machine.snapshotTerm() : term;
  }

  /** JRaft reports no indexes for a failed or stopped replica; use the last known one then. */
  static long whileActive(LongSupplier position, long known) {
    try {
      return position.getAsLong();
    } catch (IllegalStateException e) {
      return known;
    }
  }

  private static String role(State state) {
    return switch (state) {
      case STATE_LEADER, STATE_TRANSFERRING -> "leader";
      case STATE_CANDIDATE -> "candidate";
      case STATE_FOLLOWER -> "follower";
      case STATE_ERROR -> "failed";
      default -> "stopped";
    };
  }

  private List<Member> members(State state) {
    boolean leads = state == State.STATE_LEADER || state == State.STATE_TRANSFERRING;
    Configuration configuration = configuration();
    List<Member> members = new ArrayList<>();
    configuration.getPeers().forEach(peer -> members.add(member(peer, false, leads)));
    configuration.getLearners().forEach(peer -> members.add(member(peer, true, leads)));
    return List.copyOf(members);
  }

  private List<String> oldVoters() {
    ConfigurationEntry stored = storedConfiguration();
    return stored == null
        ? List.of()
        : stored.getOldConf().getPeers().stream().map(PeerIds::nodeId).toList();
  }

  private Configuration configuration() {
    ConfigurationEntry stored = storedConfiguration();
    return stored == null ? initial : stored.getConf();
  }

  private @Nullable ConfigurationEntry storedConfiguration() {
    ConfigurationEntry inLog = logStorage.configuration();
    return inLog != null ? inLog : machine.snapshotConfiguration();
  }

  private Member member(PeerId peer, boolean learner, boolean leads) {
    String nodeId = PeerIds.nodeId(peer);
    if (nodeId.equals(selfId)) {
      long last = leads ? whileActive(node::getLastLogIndex, logStorage.getLastLogIndex()) : 0;
      return new Member(
          nodeId, learner, last, leads ? last + 1 : 0, true, leads ? 0 : -1, leads, false);
    }
    FollowerProgress.Position position = leads ? progress.of(nodeId) : null;
    if (position == null || position.term() != term()) {
      return new Member(nodeId, learner, 0, 0, false);
    }
    long silentMs = (System.nanoTime() - position.heardNanos()) / 1_000_000;
    return new Member(
        nodeId,
        learner,
        position.matchIndex(),
        position.nextIndex(),
        silentMs < options.electionTimeoutMs(),
        silentMs,
        progress.hasApplied(nodeId, position.term(), options.electionTimeoutMs()),
        progress.fitness(nodeId).isClearlyWorseThan(node.fitness().fitness()));
  }

  @Override
  public long copiedBytes() {
    return snapshots.download().bytes();
  }

  @Override
  public boolean isDownloading() {
    return !isLeader() && (node.isSnapshotQueued() || snapshots.download().isPending());
  }

  @Override
  public boolean isCatchingUp() {
    if (isLeader()) {
      node.catchUp().led();
      return false;
    }
    return !node.catchUp().isDone() || isDownloading();
  }

  @Override
  public boolean isCurrent() {
    return isLeader() || (leaderId() != null && !isCatchingUp() && !node.isLagging());
  }

  @Override
  public boolean isCopyStalled() {
    return snapshots.download().isStalled();
  }

  @Override
  public boolean isStalled() {
    return node.fitness().isStalled();
  }

  @Override
  public long timesLed(LeaderChange.Kind kind) {
    return node.leaderChanges().timesLed(kind);
  }

  @Override
  public List<LeaderChange> leaderChanges() {
    return node.leaderChanges().recent();
  }

  @Override
  public Optional<Impairment> impairment() {
    return node.fitness().impairment(System.nanoTime());
  }

  @Override
  public long followerStalls() {
    return watchdog.stalls();
  }

  @Override
  public boolean isLogNeededByFollower() {
    boolean mayResume = snapshots.uploads().wasReadRecently();
    return isLeader()
        && members(node.getNodeState()).stream()
            .anyMatch(member ->
                member.matchIndex() < machine.snapshotIndex() && (member.alive() || mayResume));
  }

  @Override
  public Replay replay() {
    // A new leader may have truncated the log's suffix.
    long end = Math.min(logEndAtStart, logStorage.getLastLogIndex());
    return new Replay(
        Math.max(0, node.appliedIndex() - appliedAtStart), Math.max(0, end - appliedAtStart));
  }

  @Override
  public void beforeTransfer(Supplier<CompletionStage<?>> preparation) {
    beforeTransfer = preparation;
  }

  @Override
  public CompletionStage<String> transferLeadership(@Nullable String targetNodeId) {
    return transferLeadership(targetNodeId, Cause.REQUEST);
  }

  @Override
  public CompletionStage<String> transferLeadership(@Nullable String targetNodeId, Cause cause) {
    return beforeTransfer.get().thenCompose(prepared -> transferAtOnce(targetNodeId, cause));
  }

  private CompletionStage<String> transferAtOnce(@Nullable String targetNodeId, Cause cause) {
    return new LeadershipTransfer(selfId, node, cause, machine, this::status, options, scheduler)
        .to(targetNodeId);
  }

  @Override
  public CompletionStage<Boolean> changeMembers(Set<String> voters, Set<String> learners) {
    // JRaft's configuration is ahead of the log's while an entry is being written.
    return CompletableFuture.supplyAsync(node::getCurrentConf, scheduler)
        .thenCompose(now ->
            new MembershipChange(groupId, node, progress, scheduler).to(now, voters, learners));
  }

  @Override
  public void becomeOnlyMember() {
    scheduler.execute(() -> {
      if (node.becomeOnlyMember(this::term)) {
        lacksElectionTimer = false;
      }
    });
  }

  /** Starts fast failover if the node whose process is gone was the leader. */
  void peerGone(String nodeId) {
    if (unfit() == Rejection.NOT_LEADER) {
      succession.gone(nodeId);
    }
  }

  @Override
  public CompletionStage<Void> snapshot() {
    SnapshotRequest request = new SnapshotRequest(groupId, new CompletableFuture<>());
    // JRaft takes locks and makes a directory: not on the caller's thread.
    scheduler.execute(() -> snapshot(request));
    return request.result();
  }

  /**
   * Avoids requesting a snapshot with no new entries, on which JRaft truncates the log up to the
   * newest snapshot. The log since the previous one must stay, in case the newest is damaged.
   */
  private void snapshot(SnapshotRequest request) {
    long newest = machine.snapshotIndex();
    try {
      if (node.getLastAppliedLogIndex() != newest) {
        node.snapshot(request);
      } else if (machine.appliedIndex() > newest) {
        // JRaft advances its applied index shortly after a batch's proposals are completed.
        var _ = scheduler.schedule(() -> snapshot(request), 1, TimeUnit.MILLISECONDS);
      } else {
        request.run(com.alipay.sofa.jraft.Status.OK());
      }
    } catch (IllegalStateException | RejectedExecutionException stopped) {
      request.run(new com.alipay.sofa.jraft.Status(RaftError.ESHUTDOWN, "%s", stopped));
    }
  }

  @Override
  public boolean dropUpTo(long index) throws IOException {
    if (log.firstIndex() > index) {
      return snapshots.deleteAbandonedDownload() && machine.deleteSnapshotsBefore(index);
    }
    if (!isLogNeededByFollower()) {
      // With or without new entries, JRaft then truncates the log up to the current snapshot.
      node.snapshot(status -> {
        if (!status.isOk() && status.getRaftError() != RaftError.EBUSY) {
          LOG.warn("log not truncated group={} error={}", groupId, status);
        }
      });
    }
    return false;
  }

  @Override
  public Path snapshotDirectory() {
    return SnapshotDirectories.of(
        Path.of(node.getOptions().getSnapshotUri()), machine.snapshotIndex());
  }

  @Override
  public boolean isSnapshotIntact() {
    return machine.isSnapshotIntact();
  }

  boolean scrub(IntConsumer pace) {
    boolean hadDamagedPosition = node.restoreJoinPosition();
    return new EntryScrub(node, log, closed::get).run(pace) || hadDamagedPosition;
  }

  /** Periodic upkeep, called by the engine's timer. */
  void tick() {
    standIfPromoted();
    snapshotIfDue();
  }

  /**
   * JRaft starts no election timer in a replica opened as a learner, even after its promotion,
   * until there is a new term. An election forces one; otherwise the group could stay leaderless
   * when the current leader dies. It starts a tick later, so as not to interrupt the promotion.
   */
  private void standIfPromoted() {
    if (!lacksElectionTimer || closed.get()) {
      return;
    }
    boolean isVoter = configuration().getPeers().contains(PeerIds.of(selfId));
    if (!isVoter || !wasVoter) {
      wasVoter = isVoter;
    } else if (canServeOrHasNoLeader()) {
      lacksElectionTimer = false;
      LOG.info("group {}: became a voter; this node stands for election", groupId);
      node.leaderChanges().expect(Cause.FORCED);
      FastFailover.stand(node, term());
    }
  }

  /** A replica that is behind or impaired must not take the leadership from one that serves. */
  private boolean canServeOrHasNoLeader() {
    long committedBefore = committedAtLastCheck;
    Status status = status();
    committedAtLastCheck = status.committedIndex();
    return status.leaderId() == null
        || (status.appliedIndex() >= Math.min(committedBefore, status.committedIndex())
            && !node.fitness().fitness().isImpaired());
  }

  /** Takes a snapshot when enough was appended since the last one. */
  private void snapshotIfDue() {
    long appended = log.bytesAppended();
    long since = appended - bytesAtSnapshot;
    if (closed.get()
        || machine.failure() != null
        || !dueSnapshot.isDone()
        // After a start, entries count before they are applied.
        || machine.lastIndex() <= machine.snapshotIndex()
        || since < options.snapshotAfterLogBytes()
        || !isSnapshotDue(since)) {
      return;
    }
    bytesAtSnapshot = appended;
    dueSnapshot =
        snapshot()
            .exceptionally(e -> {
              LOG.warn("group {}: the snapshot that was due failed", groupId, e);
              return null;
            })
            .toCompletableFuture();
  }

  private boolean isSnapshotDue(long appendedBytes) {
    long newestBytes = newestSnapshotBytes();
    long retainedBytes = isLogNeededByFollower() ? options.catchUpLogBytes(newestBytes) : 0;
    return options.isSnapshotDue(appendedBytes - retainedBytes, newestBytes, log.nodeBytes());
  }

  private long newestSnapshotBytes() {
    return SnapshotDirectories.bytes(
        Path.of(node.getOptions().getSnapshotUri()), machine.snapshotIndex());
  }

  /** Looks for a stall of this leader's followers. Called by the engine's timer. */
  void checkProgress() {
    if (!closed.get()) {
      watchdog.check();
    }
  }

  /** Called by the monitor's timer. */
  void checkFitness() {
    if (!closed.get() && node.getNodeState().isActive()) {
      fitnessCheck.run(System.nanoTime());
    }
  }

  /** Frees the memory of entries that wait for a quorum. Called by the engine's timer. */
  void evictIfStalled() {
    node.evictIfStalled();
  }

  /** Stops the replica after a failure of the shared log: it must not acknowledge anything. */
  void fail(Throwable error) {
    node.onError(new RaftException(ErrorType.ERROR_TYPE_LOG, RaftError.EIO, String.valueOf(error)));
  }

  @Override
  public void close() {
    closed.set(true);
    synchronized (closing) {
      if (!joined) {
        waiters.end(Rejection.SHUTTING_DOWN, "group " + groupId);
        end(node);
        joined = true;
        onClosed.run();
      }
    }
  }

  /**
   * Shuts the node down and waits until none of its threads uses the state machine. An interrupt
   * does not end the wait: the caller is about to unmap files.
   */
  static void end(NodeImpl node) {
    node.shutdown();
    boolean interrupted = false;
    while (true) {
      try {
        node.join();
        break;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
