package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import com.alipay.sofa.jraft.util.ThreadId;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.storage.Await;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One unmodified JRaft node with the id "a", whose peers the test plays. Its timeouts are so long
 * that a timer expires only when the test fires it. Of the adapter, it uses only the options that
 * supply the RPC client. A test changes the fields before it starts the node.
 */
final class StockNode implements AfterEachCallback {
  static final int ELECTION_TIMEOUT_MS = 3_600_000;
  private static final AtomicInteger GROUPS = new AtomicInteger();

  static {
    JRaftProcess.prepare();
  }

  final String group = "stock" + GROUPS.incrementAndGet();
  final PeerId self = PeerIds.of("a");
  final ScriptedPeers peers = new ScriptedPeers();
  final StockServices storage = new StockServices();
  final NodeOptions options = new TransportNodeOptions(() -> peers);
  NodeImpl jraft = new NodeImpl(group, self);
  Machine machine = new Machine();

  private final CompletableFuture<Void> hung = new CompletableFuture<>();
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private final List<Thread> threads = new ArrayList<>();

  /** A state machine without state. */
  static class Machine extends StateMachineAdapter {
    volatile boolean isServing;

    @Override
    public void onApply(Iterator entries) {
      while (entries.hasNext()) {
        entries.next();
      }
    }

    @Override
    public void onLeaderStart(long term) {
      isServing = true;
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
      done.run(Status.OK());
    }

    @Override
    public void onError(RaftException error) {}
  }

  /** Each letter is the id of a voter. */
  static Configuration voters(String ids) {
    return new Configuration(
        ids.chars().mapToObj(id -> PeerIds.of(Character.toString(id))).toList());
  }

  /** A configuration entry of term 1. */
  static LogEntry members(long index, String voterIds, String learnerIds) {
    LogEntry entry = Entries.members(index, 1);
    entry.setPeers(voters(voterIds).listPeers());
    entry.setLearners(voters(learnerIds).listPeers());
    return entry;
  }

  static LogEntry joint(long index, String oldVoterIds, String newVoterIds) {
    LogEntry entry = members(index, newVoterIds, "");
    entry.setOldPeers(voters(oldVoterIds).listPeers());
    return entry;
  }

  /** Starts a follower in term 1 with this log. */
  void start(LogEntry... log) {
    storage.log.fill(List.of(log));
    options.setElectionTimeoutMs(ELECTION_TIMEOUT_MS);
    options.setSnapshotIntervalSecs(0);
    options.setServiceFactory(storage);
    options.setFsm(machine);
    NodeManager.getInstance().addAddress(self.getEndpoint());
    assertThat(jraft.init(options)).isTrue();
  }

  /** Starts a follower whose log has these voters at index 1, and then data up to an index. */
  void start(String voterIds, long lastIndex) {
    List<LogEntry> log = Entries.range(2, lastIndex, 1);
    log.add(0, members(1, voterIds, ""));
    start(log.toArray(LogEntry[]::new));
  }

  /** Starts an election, as the target of a transfer of leadership does. */
  void stand() {
    jraft.handleTimeoutNowRequest(
        TimeoutNowRequest.newBuilder()
            .setGroupId(group)
            .setServerId(self.toString())
            .setPeerId(self.toString())
            .setTerm(term())
            .build(),
        replyTo(new CompletableFuture<>()));
  }

  /** Wins an election, and leaves the probes of the new leader pending. */
  void win() {
    stand();
    for (PeerId voter : jraft.getCurrentConf()) {
      if (!voter.equals(self) && peers.checkConnection(voter.getEndpoint())) {
        peers.grantVote(PeerIds.nodeId(voter));
      }
    }
    assertThat(jraft.isLeader()).isTrue();
  }

  /** Wins an election, and commits the term's first entry with these followers. */
  void lead(String... followers) {
    win();
    for (String follower : followers) {
      peers.acceptUpTo(follower, jraft.getLastLogIndex());
    }
    Await.until(() -> machine.isServing);
  }

  /** Appends an entry as the leader, and commits it if followers are named. */
  void write(String... followers) {
    long index = jraft.getLastLogIndex() + 1;
    jraft.apply(new Task(ByteBuffer.allocate(1), null));
    Await.until(() -> jraft.getLastLogIndex() == index);
    for (String follower : followers) {
      peers.acceptUpTo(follower, index);
    }
    if (followers.length > 0) {
      awaitApplied(index);
    }
  }

  void awaitApplied(long index) {
    Await.until(() -> jraft.getLastAppliedLogIndex() >= index);
  }

  void snapshot() {
    CompletableFuture<Status> saved = new CompletableFuture<>();
    jraft.snapshot(saved::complete);
    assertThat(await(saved)).isEqualTo(Status.OK());
  }

  /** A leader's request that continues this node's log after an index. */
  AppendEntriesRequest.Builder request(
      String leader, long term, long previousIndex, LogEntry... entries) {
    AppendEntriesRequest.Builder request =
        AppendEntriesRequest.newBuilder()
            .setGroupId(group)
            .setServerId(PeerIds.of(leader).toString())
            .setPeerId(self.toString())
            .setTerm(term)
            .setPrevLogIndex(previousIndex)
            .setPrevLogTerm(log().getTerm(previousIndex))
            .setCommittedIndex(0);
    for (LogEntry entry : entries) {
      EntryMeta.Builder meta =
          EntryMeta.newBuilder().setTerm(entry.getId().getTerm()).setType(entry.getType());
      if (entry.getPeers() == null) {
        meta.setDataLen(entry.getData().remaining());
        request.setData(request.getData().concat(ByteString.copyFrom(entry.getData().slice())));
      } else {
        entry.getPeers().forEach(voter -> meta.addPeers(voter.toString()));
      }
      request.addEntries(meta);
    }
    return request;
  }

  CompletableFuture<Message> receive(AppendEntriesRequest.Builder request) {
    CompletableFuture<Message> reply = new CompletableFuture<>();
    Message atOnce = jraft.handleAppendEntriesRequest(request.build(), replyTo(reply));
    return atOnce == null ? reply : CompletableFuture.completedFuture(atOnce);
  }

  void accept(AppendEntriesRequest.Builder request) {
    assertThat(((AppendEntriesResponse) await(receive(request))).getSuccess()).isTrue();
  }

  /** Accepts a heartbeat with a commit index. */
  void hear(String leader, long term, long commitIndex) {
    accept(request(leader, term, jraft.getLastLogIndex()).setCommittedIndex(commitIndex));
  }

  /** Whether the node votes in the next term for a candidate with this last entry. */
  boolean votesFor(String candidate, LogId lastEntry) {
    Message reply = jraft.handleRequestVoteRequest(voteRequest(candidate, lastEntry, false));
    return ((RequestVoteResponse) reply).getGranted();
  }

  boolean grantsPreVoteTo(String candidate) {
    LogId lastEntry = log().getLastLogId(false);
    Message reply = jraft.handlePreVoteRequest(voteRequest(candidate, lastEntry, true));
    return ((RequestVoteResponse) reply).getGranted();
  }

  private RequestVoteRequest voteRequest(String candidate, LogId lastEntry, boolean isPreVote) {
    return RequestVoteRequest.newBuilder()
        .setGroupId(group)
        .setServerId(PeerIds.of(candidate).toString())
        .setPeerId(self.toString())
        .setPreVote(isPreVote)
        .setTerm(term() + 1)
        .setLastLogIndex(lastEntry.getIndex())
        .setLastLogTerm(lastEntry.getTerm())
        .build();
  }

  /** Starts a read without a peer's request. The result tells whether the leader confirmed it. */
  CompletableFuture<Boolean> read() {
    CompletableFuture<Boolean> isConfirmed = new CompletableFuture<>();
    jraft.handleReadIndexRequest(
        ReadIndexRequest.newBuilder().setGroupId(group).setServerId(self.toString()).build(),
        new RpcResponseClosureAdapter<ReadIndexResponse>() {
          @Override
          public void run(Status status) {
            isConfirmed.complete(status.isOk() && getResponse().getSuccess());
          }
        });
    return isConfirmed;
  }

  static RpcRequestClosure replyTo(CompletableFuture<Message> reply) {
    return new RpcRequestClosure(null) {
      @Override
      public void sendResponse(Message response) {
        reply.complete(response);
      }
    };
  }

  static <T> T await(CompletableFuture<T> result) {
    Await.until(result::isDone);
    return result.join();
  }

  long term() {
    return PrivateField.TERM.of(jraft);
  }

  LogManager log() {
    return PrivateField.LOG.of(jraft);
  }

  ReplicatorGroup replicators() {
    return PrivateField.REPLICATORS.of(jraft);
  }

  ThreadId replicator(String peer) {
    return replicators().getReplicator(PeerIds.of(peer));
  }

  ReentrantReadWriteLock.WriteLock writeLock() {
    return (ReentrantReadWriteLock.WriteLock) field(NodeImpl.class, "writeLock", jraft);
  }

  /** Runs one of the node's timers on this thread, if it is set. */
  void fire(String timer) {
    ((RepeatedTimer) field(NodeImpl.class, timer, jraft)).runOnceNow();
  }

  /** Moves the node's last contact with a leader back by one election timeout. */
  void ageLeaderContact() {
    age(NodeImpl.class, "lastLeaderTimestamp", jraft, ELECTION_TIMEOUT_MS);
  }

  static void age(Class<?> type, String timestamp, Object owner, long millis) {
    try {
      Field field = type.getDeclaredField(timestamp);
      field.setAccessible(true);
      field.setLong(owner, field.getLong(owner) - millis);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("can't write " + timestamp, e);
    }
  }

  static Object field(Class<?> type, String name, Object owner) {
    try {
      Field field = type.getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("can't read " + name, e);
    }
  }

  /** Blocks one of JRaft's threads until {@link #resume}, or until the test has ended. */
  void hang() {
    hung.complete(null);
    resumed.join();
  }

  void awaitHang() {
    Await.until(hung::isDone);
  }

  void resume() {
    resumed.complete(null);
  }

  Thread inBackground(Runnable call) {
    Thread thread = new Thread(call, group + "-caller");
    thread.setDaemon(true);
    threads.add(thread);
    thread.start();
    return thread;
  }

  @Override
  public void afterEach(ExtensionContext context) throws InterruptedException {
    resume();
    for (Thread thread : threads) {
      thread.join(TimeUnit.SECONDS.toMillis(30));
      assertThat(thread.isAlive()).as("a call is stuck, so the node can't shut down").isFalse();
    }
    jraft.shutdown();
    jraft.join();
    NodeManager.getInstance().removeAddress(self.getEndpoint());
  }
}
