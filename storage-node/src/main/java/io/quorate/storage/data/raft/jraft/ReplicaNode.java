package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.ReplicatorGroupImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.google.protobuf.Message;
import io.quorate.storage.data.raft.LeaderChange.Cause;
import io.quorate.storage.platform.memory.MemoryAccount;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's node, with what JRaft lacks: a follower knows when it last heard from a leader, its
 * heartbeat replies carry its applied index and its fitness, its entries count against the memory
 * budget, a survivor can leave any configuration, and a shutdown can't deadlock. It also corrects
 * how JRaft confirms reads, starts its commit index, accepts snapshots and votes. Thread-safe.
 */
final class ReplicaNode extends NodeImpl {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaNode.class);

  /** An impaired replica stands for election only after so long without a leader. */
  private static final int IMPAIRED_SILENT_TIMEOUTS = 3;

  /** JRaft waits for a slot under the node's lock. More than the proposals in flight stay free. */
  private static final int LEADER_FREE_SLOTS = 64;

  private final Object resetting = new Object();
  private final BooleanSupplier stopped;
  private final LongSupplier machineAppliedIndex;
  private final BooleanSupplier snapshotQueued;
  private final JoinPosition joined;
  private final JoinPositionWriter joinWriter;
  private final KnownCommits commits = new KnownCommits();
  private final VotingRules voting;
  private final LeavingVoterRule leavingVoter = new LeavingVoterRule(this, readLock);
  private final CatchUp catchUp = new CatchUp(System::nanoTime);
  private final JRaftVoteStorage votes;
  private final Election election;
  private final ReplicaFitness fitness;
  private final LeaderChanges leaderChanges;
  private final int heartbeatMs;
  private final LeaderContact leader = new LeaderContact();
  // The last term in which this node, as the leader, was seen to have committed an entry.
  private volatile long committedTerm;
  private volatile @Nullable InMemoryLog inMemory;
  private volatile Consumer<RequestVoteRequest> rejectedVotes = request -> {};

  /**
   * @param machineAppliedIndex advances during a replay; JRaft's own index does so only at its end
   * @param snapshotQueued tests whether a snapshot's download waits for those of other groups
   */
  ReplicaNode(
      String groupId,
      PeerId self,
      JoinPosition joined,
      JRaftVoteStorage votes,
      ReplicaFitness fitness,
      ReplicaOptions options,
      BooleanSupplier stopped,
      LongSupplier machineAppliedIndex,
      BooleanSupplier snapshotQueued) {
    super(groupId, self);
    this.joined = joined;
    this.joinWriter = new JoinPositionWriter(this, readLock, joined);
    this.voting = new VotingRules(this, readLock, joined, commits);
    this.votes = votes;
    this.election = new Election(this, votes);
    this.fitness = fitness;
    this.leaderChanges = new LeaderChanges(groupId, PeerIds.nodeId(self));
    this.heartbeatMs = options.heartbeatMs();
    this.stopped = stopped;
    this.machineAppliedIndex = machineAppliedIndex;
    this.snapshotQueued = snapshotQueued;
  }

  /**
   * With one voter in the newest configuration, JRaft takes the whole log for committed. That holds
   * only for that voter and outside a joint configuration, and such a node leads by now. Any other
   * would ignore its leader's commit index after a truncation, or spread its own as a leader.
   */
  @Override
  public boolean init(NodeOptions options) {
    if (!super.init(options)) {
      return false;
    }
    writeLock.lock();
    try {
      reduceWakeUps();
      if (!isLeader(false) && getCurrentConf().size() == 1) {
        PrivateField.COMMIT_INDEX.set(
            PrivateField.BALLOTS.of(this), PrivateField.APPLIER.of(this).getLastCommittedIndex());
      }
    } finally {
      writeLock.unlock();
    }
    return true;
  }

  private void reduceWakeUps() {
    ReplicatorGroupImpl replicators = (ReplicatorGroupImpl) PrivateField.REPLICATORS.of(this);
    ReplicatorOptions options = PrivateField.COMMON_OPTIONS.of(replicators);
    options.setDynamicHeartBeatTimeoutMs(heartbeatMs);
    options.setTimerManager(new HeartbeatScheduler(getTimerManager(), replicators, heartbeatMs));
    // This thread polls for the reads of JRaft's read service, which the adapter bypasses.
    PrivateField.READ_SCANNER.of(PrivateField.READ_SERVICE.of(this)).shutdown();
  }

  VotingRules voting() {
    return voting;
  }

  /** Rewrites the join position's file if it is damaged, and returns whether it was. */
  boolean restoreJoinPosition() {
    try {
      return joined.restore();
    } catch (IOException e) {
      throw new UncheckedIOException("the join position was not rewritten", e);
    }
  }

  LeaderChanges leaderChanges() {
    return leaderChanges;
  }

  Election election() {
    return election;
  }

  ReplicaFitness fitness() {
    return fitness;
  }

  /** Records that this replica leads in a term, and returns why. Takes no lock of JRaft. */
  Cause led(long term) {
    if (leaderChanges.isNews(term)) {
      election.decided();
    }
    return leaderChanges.led(term);
  }

  Status transferLeadershipTo(PeerId voter, Cause cause) {
    leaderChanges.offer(cause);
    return transferLeadershipTo(voter);
  }

  /** Starts a transfer, also before this leader has begun to serve, or while members change. */
  void handOver(String voterId, Cause cause) {
    PeerId voter = PeerIds.of(voterId);
    if (!transferLeadershipTo(voter, cause).isOk()) {
      replicators().sendTimeoutNow(voter);
    }
  }

  /** {@link FastFailover} sends this request too, but in the node's own name. */
  @Override
  public Message handleTimeoutNowRequest(TimeoutNowRequest request, RpcRequestClosure done) {
    if (!request.getServerId().equals(getServerId().toString())
        && request.getTerm() == votes.getTerm()) {
      leaderChanges.expect(Objects.requireNonNullElse(ExtraFields.cause(request), Cause.REQUEST));
    }
    return super.handleTimeoutNowRequest(request, done);
  }

  Replicators replicators() {
    return new Replicators(this, readLock, writeLock);
  }

  /** Starts to charge the entries in memory to an account; to be called after {@code init}. */
  void limitMemory(JRaftLogStorage storage, MemoryAccount memory, ReplayLimit replay) {
    inMemory = new InMemoryLog(this, writeLock, storage, memory, replay);
  }

  /** See {@link InMemoryLog#evictIfStalled}. */
  void evictIfStalled() {
    InMemoryLog entries = inMemory;
    if (entries != null && !stopped.getAsBoolean()) {
      boolean isBlocked = !isLeader(false) && leader.hasUncommittedEntries();
      entries.evictIfStalled(isBlocked ? leader.commitIndex() : -1);
    }
  }

  /** A leader sends TimeoutNow as it stops. */
  @Override
  public void shutdown() {
    leaderChanges.offer(Cause.SHUTDOWN);
    super.shutdown();
  }

  @Override
  public synchronized void join() throws InterruptedException {
    super.join();
    votes.close();
    joined.close();
    InMemoryLog entries = inMemory;
    if (entries != null) {
      entries.close();
    }
  }

  boolean isSnapshotQueued() {
    return snapshotQueued.getAsBoolean();
  }

  boolean isLagging() {
    return catchUp.isLagging(appliedIndexWhileActive());
  }

  CatchUp catchUp() {
    return catchUp;
  }

  LeaderContact leader() {
    return leader;
  }

  private boolean hadLeaderWithin(int timeouts) {
    return leader.leaderlessMs() < (long) timeouts * getOptions().getElectionTimeoutMs();
  }

  /**
   * Makes this node the only member, and starts its election. Blocks while the log is synced.
   *
   * @param term supplies the current term
   * @return whether the configuration was reset
   */
  boolean becomeOnlyMember(LongSupplier term) {
    PeerId self = getServerId().copy();
    Configuration alone = new Configuration(List.of(self));
    synchronized (resetting) {
      try {
        // A forced recovery gives up the entries that the survivor lacks.
        joined.delete();
      } catch (IOException e) {
        LOG.warn("group {} was not recovered yet: can't delete its join position", getGroupId(), e);
        return false;
      }
      if (alone.equals(getCurrentConf())) {
        if (isLeader()) {
          return false;
        }
        // JRaft compares only the new half of a joint configuration, and would keep the old half.
        // Any other configuration drops that, and nobody can be elected in this one.
        reset(new Configuration(List.of(self, PeerIds.of(PeerIds.nodeId(self) + "-lost"))));
      }
      if (!reset(alone)) {
        return false;
      }
      // Each reset restarts the election timer, so repeated calls could keep it from expiring.
      leaderChanges.expect(Cause.FORCED);
      FastFailover.stand(this, term.getAsLong());
      return true;
    }
  }

  private boolean reset(Configuration members) {
    Status status = resetPeers(members);
    if (!status.isOk()) {
      LOG.warn("group {} was not recovered yet: {}", getGroupId(), status.getErrorMsg());
    }
    return status.isOk();
  }

  /** Sets the listener for candidates that this node has rejected. It is called without a lock. */
  void onVoteRejected(Consumer<RequestVoteRequest> listener) {
    rejectedVotes = listener;
  }

  @Override
  public Message handlePreVoteRequest(RequestVoteRequest request) {
    Message reply = judge(request, super::handlePreVoteRequest);
    // JRaft's leader judges by its most silent follower, as of up to half a timeout ago.
    return reply instanceof RequestVoteResponse vote
            && (replicators().hasRecentQuorum() || election.isPending())
        ? vote.toBuilder().setGranted(false).build()
        : reply;
  }

  @Override
  public void handlePreVoteResponse(PeerId voter, long term, RequestVoteResponse response) {
    boolean standsLast =
        fitness.fitness().isImpaired() && hadLeaderWithin(IMPAIRED_SILENT_TIMEOUTS);
    if (!response.getGranted() || !(standsLast || election.isPending())) {
      super.handlePreVoteResponse(voter, term, response);
    }
  }

  private Message judge(RequestVoteRequest request, Function<RequestVoteRequest, Message> jraft) {
    if (!getNodeState().isActive()) {
      return jraft.apply(request);
    }
    if (voting.mayVoteFor(request)) {
      return jraft.apply(leavingVoter.adjust(request));
    }
    return RpcFactoryHelper.responseFactory()
        .newResponse(
            RequestVoteResponse.getDefaultInstance(),
            RaftError.EPERM,
            "the replica has not caught up, and can't vote for this candidate");
  }

  @Override
  public void handleRequestVoteResponse(PeerId voter, long term, RequestVoteResponse response) {
    if (!response.getGranted() || voting.mayLead()) {
      super.handleRequestVoteResponse(voter, term, response);
    }
  }

  @Override
  public Message handleRequestVoteRequest(RequestVoteRequest request) {
    Message reply = election.vote(() -> judge(request, super::handleRequestVoteRequest));
    if (reply instanceof RequestVoteResponse vote && !vote.getGranted()) {
      rejectedVotes.accept(request);
    }
    return reply;
  }

  @Override
  public @Nullable Message handleAppendEntriesRequest(
      AppendEntriesRequest request, RpcRequestClosure done) {
    if (!joinWriter.admits(request)) {
      return busy("the follower stores its join position");
    }
    if (leader.isOfNewestLeader(request)) {
      heard(request);
    }
    InMemoryLog entries = inMemory;
    if (entries != null && !entries.admits(request)) {
      return busy("the follower has no room for more entries");
    }
    AppendEntriesRequest safe =
        AppendRequests.safeFor(
            request, PrivateField.APPLIER.of(this), getRaftOptions().getDisruptorBufferSize());
    // Null if the request has entries: JRaft replies when they are durable.
    Message reply = super.handleAppendEntriesRequest(safe, done);
    if (entries != null) {
      entries.measure();
    }
    if (reply instanceof AppendEntriesResponse response && response.getSuccess()) {
      return ExtraFields.addTo(response, appliedIndex(), isSnapshotQueued(), fitness.fitness());
    }
    return reply;
  }

  private static Message busy(String why) {
    return RpcFactoryHelper.responseFactory()
        .newResponse(AppendEntriesResponse.getDefaultInstance(), RaftError.EBUSY, why);
  }

  private void heard(AppendEntriesRequest request) {
    long term = request.getTerm();
    if (leaderChanges.isNews(term) && term >= votes.getTerm()) {
      election.decided();
      String leaderId = PeerIds.nodeId(PeerId.parsePeer(request.getServerId()));
      leaderChanges.heard(term, leaderId, ExtraFields.cause(request), hadLeaderWithin(1));
    }
    leader.heard(request);
    commits.heard(request);
    if (!catchUp.isDone() || RaftMessage.isHeartbeat(request)) {
      catchUp.heard(request.getCommittedIndex(), appliedIndexWhileActive());
    }
  }

  /** Whether the log's queue takes a proposal, and then still a change of members. */
  boolean hasRoomForProposal() {
    return PrivateField.LOG.of(this).hasAvailableCapacityToAppendEntries(LEADER_FREE_SLOTS);
  }

  /** Takes no lock, so that one stuck replica can't stop the monitor of all. */
  long appliedIndex() {
    return Math.max(
        PrivateField.APPLIER.of(this).getLastAppliedIndex(), machineAppliedIndex.getAsLong());
  }

  /** JRaft's own getter returns the index that its apply thread has last taken. */
  long commitIndex() {
    return PrivateField.BALLOTS.of(this).getLastCommittedIndex();
  }

  /** A leader confirms its own reads, and those of its followers, by a {@link ReadQuorum}. */
  @Override
  public void handleReadIndexRequest(
      ReadIndexRequest request, RpcResponseClosure<ReadIndexResponse> done) {
    readLock.lock();
    try {
      if (isLeader(false)) {
        readAsLeader(request, done);
      } else {
        super.handleReadIndexRequest(request, done);
      }
    } finally {
      readLock.unlock();
    }
  }

  private void readAsLeader(ReadIndexRequest request, RpcResponseClosure<ReadIndexResponse> done) {
    BallotBox ballots = PrivateField.BALLOTS.of(this);
    long term = PrivateField.TERM.of(this);
    if (committedTerm != term) {
      if (PrivateField.LOG.of(this).getTerm(ballots.getLastCommittedIndex()) != term) {
        done.run(new Status(RaftError.EAGAIN, "the leader has committed no entry in its term"));
        return;
      }
      committedTerm = term;
    }
    ConfigurationEntry members = PrivateField.CONFIGURATION.of(this);
    PeerId reader = PeerId.parsePeer(request.getServerId());
    if (!members.contains(reader) && !members.containsLearner(reader)) {
      // It would wait for entries that it never gets.
      done.run(new Status(RaftError.EPERM, "%s is not a member of the group", reader));
      return;
    }
    long index = ballots.getLastCommittedIndex();
    Consumer<Boolean> respond =
        isConfirmed -> {
          done.setResponse(
              ReadIndexResponse.newBuilder().setIndex(index).setSuccess(isConfirmed).build());
          done.run(Status.OK());
        };
    new ReadQuorum(getServerId(), members, respond)
        .start(PrivateField.REPLICATORS.of(this)::sendHeartbeat);
  }

  /**
   * Accepts a snapshot without a download if the log has its last entry, as after lost replies.
   * JRaft would download it, and reject it at each attempt if it has applied more.
   */
  @Override
  public @Nullable Message handleInstallSnapshot(
      InstallSnapshotRequest request, RpcRequestClosure done) {
    if (hasLastEntry(request.getMeta())) {
      return InstallSnapshotResponse.newBuilder()
          .setTerm(request.getTerm())
          .setSuccess(true)
          .build();
    }
    return super.handleInstallSnapshot(request, done);
  }

  private boolean hasLastEntry(SnapshotMeta snapshot) {
    return getNodeState().isActive()
        && PrivateField.LOG.of(this).getTerm(snapshot.getLastIncludedIndex())
            == snapshot.getLastIncludedTerm();
  }

  /** JRaft reports no index for a failed or stopped node, which rejects the request anyway. */
  private long appliedIndexWhileActive() {
    return JRaftReplica.whileActive(this::getLastAppliedLogIndex, 0);
  }

  /**
   * Takes no lock for the error that stops the apply thread on shutdown. The thread in shutdown
   * holds that lock, and may be blocked on the full apply queue.
   */
  @Override
  public void onError(RaftException error) {
    if (!stopped.getAsBoolean()) {
      leaderChanges.offer(Cause.SHUTDOWN);
      super.onError(error);
    }
  }
}
