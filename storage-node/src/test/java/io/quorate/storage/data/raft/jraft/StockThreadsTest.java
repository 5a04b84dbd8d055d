package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.ThreadId;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.google.protobuf.Message;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.jraft.ScriptedPeers.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RunnableFuture;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** On which threads JRaft works without the adapter, and which locks they hold. */
@ExtendWith(JRaftChecklist.class)
class StockThreadsTest {
  private static final int QUEUE_SLOTS = 8;

  @RegisterExtension final StockNode node = new StockNode();

  @Test
  void aFullApplyQueueBlocksTheNode() {
    node.machine =
        new StockNode.Machine() {
          @Override
          public void onApply(Iterator entries) {
            node.hang();
            super.onApply(entries);
          }
        };
    node.options.getRaftOptions().setDisruptorBufferSize(QUEUE_SLOTS);
    node.start("abc", 2 + QUEUE_SLOTS);
    node.hear("b", 1, 2);
    node.awaitHang();
    for (int i = 1; i <= QUEUE_SLOTS; i++) {
      node.hear("b", 1, 2 + i);
    }

    assertWaitsUnderLock(node.inBackground(() -> node.hear("c", 2, 2)));
  }

  @Test
  void aFullLogQueueBlocksTheNode() {
    node.options.getRaftOptions().setDisruptorBufferSize(QUEUE_SLOTS);
    startWithHangingDisk();
    // The reply to a leader's entry needs the node's lock, so the node would never recover if the
    // disk hung during such an entry. This first entry has no reply.
    node.log()
        .appendEntries(
            Entries.range(2, 2, 1),
            new LogManager.StableClosure() {
              @Override
              public void run(Status status) {}
            });
    node.awaitHang();
    for (long last = 2; node.log().hasAvailableCapacityToAppendEntries(2); last++) {
      assertThat(node.receive(node.request("b", 1, last, Entries.data(last + 1, 1, "x"))))
          .isNotDone();
    }

    // A conflict needs one slot for the truncation, and one for the entry.
    assertWaitsUnderLock(
        node.inBackground(() -> node.accept(node.request("c", 2, 1, Entries.data(2, 2, "y")))));
  }

  private void assertWaitsUnderLock(Thread caller) {
    Await.until(() ->
        !caller.isAlive()
            || (caller.getState() == Thread.State.TIMED_WAITING && isIn(caller, "publishEvent")));
    assertThat(node.writeLock().toString()).contains("Locked by thread " + caller.getName());
  }

  private static boolean isIn(Thread thread, String method) {
    return Stream.of(thread.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().equals(method));
  }

  private void startWithHangingDisk() {
    node.storage.log =
        new StockServices.Log() {
          @Override
          @SuppressWarnings("UnsynchronizedOverridesSynchronized") // Reads must not wait for it.
          public int appendEntries(List<LogEntry> entries) {
            node.hang();
            return super.appendEntries(entries);
          }
        };
    node.start("abc", 1);
  }

  @Test
  void anAppendDoesNotWaitForTheDisk() {
    startWithHangingDisk();
    CompletableFuture<CompletableFuture<Message>> returned = new CompletableFuture<>();

    node.inBackground(
        () -> returned.complete(node.receive(node.request("b", 1, 1, Entries.data(2, 1, "x")))));
    node.awaitHang();

    CompletableFuture<Message> reply = StockNode.await(returned);
    assertThat(reply).isNotDone();
    node.resume();
    assertThat(((AppendEntriesResponse) StockNode.await(reply)).getSuccess()).isTrue();
  }

  @Test
  void anErrorWaitsForTheLock() {
    node.start("abc", 1);
    RaftException error =
        new RaftException(ErrorType.ERROR_TYPE_STATE_MACHINE, RaftError.ESTATEMACHINE, "stopped");

    node.writeLock().lock();
    try {
      Thread caller = node.inBackground(() -> node.jraft.onError(error));
      Await.until(() ->
          !caller.isAlive() || (caller.getState() == Thread.State.WAITING && isIn(caller, "lock")));
      assertThat(node.jraft.getNodeState()).isEqualTo(State.STATE_FOLLOWER);
    } finally {
      node.writeLock().unlock();
    }

    Await.until(() -> node.jraft.getNodeState() == State.STATE_ERROR);
  }

  @Test
  void changesOfLeaderUseTheApplyThread() {
    CompletableFuture<Boolean> isApplyThread = new CompletableFuture<>();
    node.machine =
        new StockNode.Machine() {
          @Override
          public void onStartFollowing(LeaderChangeContext leader) {
            isApplyThread.complete(ReplicaStateMachine.isApplyThread());
          }
        };
    node.start("abc", 1);

    node.hear("b", 1, 1);

    assertThat(StockNode.await(isApplyThread)).isTrue();
  }

  @Test
  void theProposalThreadWakesReplicators() {
    List<String> wakeUps = new CopyOnWriteArrayList<>();
    ThreadPoolsFactory.registerThreadPool(
        node.group,
        new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>()) {
          @Override
          protected <T> RunnableFuture<T> newTaskFor(Runnable task, T value) {
            if (Thread.currentThread().getName().startsWith("JRaft-NodeImpl-Disruptor-")
                && node.writeLock().isHeldByCurrentThread()) {
              wakeUps.add(task.getClass().getName());
            }
            return super.newTaskFor(task, value);
          }
        });
    node.start("abc", 1);
    node.lead("b", "c");

    node.write("b", "c");

    assertThat(wakeUps)
        .hasSize(2)
        .allMatch(name -> name.startsWith(LogManagerImpl.class.getName() + "$$Lambda"));
  }

  @Test
  void aReplicatorUnlocksBeforeItLocksTheNode() {
    node.start("ab", 1);
    node.lead("b");
    ThreadId replicator = node.replicator("b");
    node.write();
    Call<AppendEntriesRequest> call = node.peers.nextAppend("b");
    var lock = (ReentrantLock) StockNode.field(ThreadId.class, "lock", replicator);
    List<Boolean> wasLocked = new ArrayList<>();
    node.storage.onStoreVote = votedFor -> wasLocked.add(lock.isHeldByCurrentThread());

    call.reply(AppendEntriesResponse.newBuilder().setTerm(9).setSuccess(false).build());

    assertThat(wasLocked).containsExactly(false);
  }
}
