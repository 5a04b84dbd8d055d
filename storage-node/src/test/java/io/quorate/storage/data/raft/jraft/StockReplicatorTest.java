package io.quorate.storage.data.raft.jraft;

import static io.quorate.storage.data.raft.jraft.StockNode.members;
import static io.quorate.storage.data.raft.jraft.StockNode.voters;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.core.ReplicatorGroupImpl;
import com.alipay.sofa.jraft.core.ReplicatorType;
import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.jraft.ScriptedPeers.Call;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How JRaft's leader replicates without the adapter. */
@ExtendWith(JRaftChecklist.class)
class StockReplicatorTest {
  @RegisterExtension final StockNode node = new StockNode();
  private final ScriptedPeers peers = node.peers;
  private final List<Alarm> alarms = new CopyOnWriteArrayList<>();

  private record Alarm(Runnable task, ScheduledFuture<?> future) {}

  @Test
  void aMissingEntryStopsTheLeader() {
    node.storage.log = logThatReads(2, null);
    leadWithFollowerAt(1, 3);

    ScriptedPeers.accept(peers.nextAppend("b"));

    Await.until(() -> node.jraft.getNodeState() == State.STATE_ERROR);
  }

  @Test
  void anEntryOfUnknownTypeIsSent() {
    LogEntry placeholder = new LogEntry(EntryType.ENTRY_TYPE_UNKNOWN);
    placeholder.setId(new LogId(2, 0));
    node.storage.log = logThatReads(2, placeholder);
    leadWithFollowerAt(1, 3);

    ScriptedPeers.accept(peers.nextAppend("b"));

    assertThat(peers.nextAppend("b").request().getEntries(0).getType())
        .isEqualTo(EntryType.ENTRY_TYPE_UNKNOWN);
  }

  /** A log that returns a replacement for one entry, but only to {@code prepareEntry}. */
  private static StockServices.Log logThatReads(long replaced, LogEntry replacement) {
    return new StockServices.Log() {
      @Override
      public synchronized LogEntry getEntry(long index) {
        boolean isForRequest =
            Stream.of(Thread.currentThread().getStackTrace())
                .anyMatch(frame ->
                    frame.getClassName().equals(Replicator.class.getName())
                        && frame.getMethodName().equals("prepareEntry"));
        return index == replaced && isForRequest ? replacement : super.getEntry(index);
      }
    };
  }

  /** Leaves the probe pending that "b" will accept. The new leader appends one more entry. */
  private void leadWithFollowerAt(long followerIndex, long lastIndex) {
    node.start("ab", lastIndex);
    node.win();
    ScriptedPeers.reject(peers.nextAppend("b"), followerIndex);
  }

  @Test
  void theLimitIsReadAfterEachMessage() {
    node.options.setRaftOptions(new PipelineLimit());
    node.options.getRaftOptions().setMaxEntriesSize(1);
    leadWithFollowerAt(1, 4);

    peers.onSend = request -> PipelineLimit.reached();
    ScriptedPeers.accept(peers.nextAppend("b"));
    assertThat(peers.pending("b")).hasSize(1);

    peers.onSend = request -> {};
    ScriptedPeers.accept(peers.nextAppend("b"));
    assertThat(peers.pending("b")).hasSize(3);
  }

  @Test
  void reorderedRepliesCauseAResend() {
    node.options.getRaftOptions().setMaxEntriesSize(1);
    node.options.getRaftOptions().setMaxReplicatorInflightMsgs(2);
    leadWithFollowerAt(1, 3);
    ScriptedPeers.accept(peers.nextAppend("b"));
    Call<AppendEntriesRequest> first = peers.nextAppend("b");

    ScriptedPeers.accept(peers.nextAppend("b"));
    ScriptedPeers.accept(peers.nextAppend("b"));
    ScriptedPeers.accept(first);

    peers.acceptUpTo("b", 1);
    assertThat(peers.nextAppend("b").request()).isEqualTo(first.request());
  }

  @Test
  void aProbeCommitsNothing() {
    node.start("ab", 1);
    node.lead("b");
    node.write();
    assertThat(peers.nextAppend("b").request().getEntriesCount()).as("its reply is lost").isOne();
    assertThat(node.log().getLastLogIndex(true)).isEqualTo(3);

    restartReplicator("b");
    peers.acceptUpTo("b", 3);

    assertThat(PrivateField.BALLOTS.of(node.jraft).getLastCommittedIndex()).isEqualTo(2);
    assertThat(peers.pending("b")).isEmpty();
  }

  @Test
  void aNewReplicatorSendsFromNextIndex() {
    node.start("ab", 1);
    node.lead("b");

    restartReplicator("b");
    Call<AppendEntriesRequest> probe = peers.nextAppend("b");
    assertProbe(probe, 2);
    PrivateField.NEXT_INDEX.set((Replicator) node.replicator("b").getData(), 2L);
    ScriptedPeers.accept(probe);

    AppendEntriesRequest resent = peers.nextAppend("b").request();
    assertThat(resent.getPrevLogIndex()).isOne();
    assertThat(resent.getEntriesCount()).isOne();
  }

  private void restartReplicator(String peer) {
    node.writeLock().lock();
    try {
      assertThat(node.replicators().stopReplicator(PeerIds.of(peer))).isTrue();
      assertThat(node.replicators().addReplicator(PeerIds.of(peer), ReplicatorType.Follower, false))
          .isTrue();
    } finally {
      node.writeLock().unlock();
    }
  }

  private static void assertProbe(Call<AppendEntriesRequest> call, long index) {
    assertThat(RaftMessage.isHeartbeat(call.request())).isFalse();
    assertThat(call.request().getEntriesCount()).isZero();
    assertThat(call.request().getPrevLogIndex()).isEqualTo(index);
  }

  @Test
  void aFailureIsFollowedByAProbe() {
    node.start("ab", 1);
    recordAlarms();
    node.lead("b");
    node.write();

    peers.nextAppend("b").fail();
    assertThat(peers.pending("b")).isEmpty();
    alarms.get(alarms.size() - 1).task().run();
    assertProbe(peers.nextAppend("b"), 2);

    Replicator.sendHeartbeat(node.replicator("b"), null);
    ScriptedPeers.reject(peers.nextAppend("b"), 2);
    assertProbe(peers.nextAppend("b"), 2);
  }

  @Test
  void eachHeartbeatReplySetsATimer() {
    node.start("ab", 1);
    recordAlarms();
    node.lead("b");
    assertThat(alarms).hasSize(1);

    Replicator.sendHeartbeat(node.replicator("b"), null);
    assertThat(alarms).hasSize(1);
    ScriptedPeers.accept(peers.nextAppend("b"));

    assertThat(alarms).hasSize(2);
    Object timer = PrivateField.HEARTBEAT_TIMER.of((Replicator) node.replicator("b").getData());
    assertThat(timer).isSameAs(alarms.get(1).future());
    alarms.get(1).task().run();
    assertThat(RaftMessage.isHeartbeat(peers.nextAppend("b").request())).isTrue();
  }

  private void recordAlarms() {
    PrivateField.COMMON_OPTIONS
        .of((ReplicatorGroupImpl) node.replicators())
        .setTimerManager(
            new Scheduler() {
              @Override
              public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                ScheduledFuture<?> future =
                    node.jraft.getTimerManager().schedule(task, delay, unit);
                alarms.add(new Alarm(task, future));
                return future;
              }

              @Override
              public ScheduledFuture<?> scheduleAtFixedRate(
                  Runnable task, long firstDelay, long period, TimeUnit unit) {
                throw new UnsupportedOperationException();
              }

              @Override
              public ScheduledFuture<?> scheduleWithFixedDelay(
                  Runnable task, long firstDelay, long delay, TimeUnit unit) {
                throw new UnsupportedOperationException();
              }

              @Override
              public void shutdown() {}
            });
  }

  @Test
  void onlyAReplicatorCanTransferDuringAChange() {
    node.start("abcde", 1);
    node.win();
    peers.acceptUpTo("b", 2);

    assertThat(node.jraft.transferLeadershipTo(PeerIds.of("b")).getRaftError())
        .isEqualTo(RaftError.EBUSY);
    node.replicators().transferLeadershipTo(PeerIds.of("b"), 2);

    assertThat(peers.pending("b")).singleElement().isInstanceOf(TimeoutNowRequest.class);
  }

  @Test
  void aFailedTransferForgetsFollowers() {
    node.start("abcde", 1);
    peers.unreachable.addAll(List.of("d", "e"));
    node.lead("b", "c");
    reconnect("d");
    assertThat(node.replicator("d")).isNotNull();

    // A transfer times out after the election timeout that the options have when it starts.
    node.options.setElectionTimeoutMs(1);
    assertThat(node.jraft.transferLeadershipTo(PeerIds.of("b"))).isEqualTo(Status.OK());
    node.options.setElectionTimeoutMs(StockNode.ELECTION_TIMEOUT_MS);
    Await.until(node.jraft::isLeader);
    reconnect("e");

    assertThat(node.replicator("e")).isNull();
  }

  private void reconnect(String peer) {
    peers.unreachable.remove(peer);
    node.replicators().checkReplicator(PeerIds.of(peer), true);
  }

  @Test
  void aChangeWaitsForAnotherReply() {
    node.start("ab", 1);
    node.lead("b");
    // A change starts the replicator itself, and its first reply can come before the change waits.
    assertThat(node.replicators().addReplicator(PeerIds.of("c"))).isTrue();
    peers.acceptUpTo("c", 2);

    node.jraft.changePeers(voters("abc"), status -> {});

    Object replicator = node.replicator("c").getData();
    assertThat(StockNode.field(Replicator.class, "catchUpClosure", replicator)).isNotNull();
    assertThat(node.jraft.getLastLogIndex()).isEqualTo(2);
    assertThat(peers.pending("c")).isEmpty();
    causeProbe("c");
    Await.until(() -> node.jraft.getLastLogIndex() == 3);
  }

  @Test
  void aLearnerCannotBePromotedInOneChange() {
    node.start(members(1, "ab", "c"));
    node.lead("b", "c");

    assertThatThrownBy(() -> node.jraft.changePeers(voters("abc"), status -> {}))
        .hasMessageStartingWith("Invalid conf entry");
  }

  private void causeProbe(String peer) {
    Replicator.sendHeartbeat(node.replicator(peer), null);
    ScriptedPeers.reject(peers.nextAppend(peer), 2);
    ScriptedPeers.accept(peers.nextAppend(peer));
  }
}
