package io.quorate.storage.data.raft.jraft;

import static io.quorate.storage.data.raft.jraft.StockNode.voters;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.google.protobuf.Message;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.jraft.ScriptedPeers.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How JRaft confirms reads without the adapter. */
@ExtendWith(JRaftChecklist.class)
class StockReadTest {
  @RegisterExtension final StockNode node = new StockNode();

  @Test
  void onlyTheNewVotersConfirmARead() {
    node.start("abcde", 1);
    node.lead("b", "c", "d", "e");
    Call<AppendEntriesRequest> jointEntry = beginChangeTo("abc");

    CompletableFuture<Boolean> read = node.read();
    ScriptedPeers.accept(node.peers.nextAppend("b"));

    assertThat(jointEntry.request().getEntries(0).getOldPeersCount()).isEqualTo(5);
    assertThat(read).as("with two of the five old voters").isCompletedWithValue(true);
  }

  @Test
  void aLeavingLeaderCountsItself() {
    node.start("abc", 1);
    node.lead("b", "c");
    Call<AppendEntriesRequest> jointEntry = beginChangeTo("bc");

    CompletableFuture<Boolean> read = node.read();
    ScriptedPeers.accept(node.peers.nextAppend("b"));

    assertThat(jointEntry.request().getEntries(0).getPeersCount()).isEqualTo(2);
    assertThat(read).as("with one of the two new voters").isCompletedWithValue(true);
  }

  /** Returns the call that sends the joint configuration to "b". */
  private Call<AppendEntriesRequest> beginChangeTo(String voterIds) {
    node.jraft.changePeers(voters(voterIds), status -> {});
    return node.peers.nextAppend("b");
  }

  @Test
  void aReadCanCompleteUnderTheLock() {
    node.start("a", 1);
    Await.until(() -> node.machine.isServing);
    List<Boolean> couldLock = new ArrayList<>();

    node.jraft.handleReadIndexRequest(
        ReadIndexRequest.newBuilder()
            .setGroupId(node.group)
            .setServerId(node.self.toString())
            .build(),
        new RpcResponseClosureAdapter<ReadIndexResponse>() {
          @Override
          public void run(Status status) {
            couldLock.add(node.writeLock().tryLock());
            if (node.writeLock().isHeldByCurrentThread()) {
              node.writeLock().unlock();
            }
          }
        });

    assertThat(couldLock).containsExactly(false);
  }

  @Test
  void aDirectReadNeedsNoScanner() {
    // The scanner runs at this interval, and only a task that waits is returned below.
    node.options.getRaftOptions().setMaxElectionDelayMs(StockNode.ELECTION_TIMEOUT_MS);
    node.start("abc", 1);
    ExecutorService scanner =
        PrivateField.READ_SCANNER.of(PrivateField.READ_SERVICE.of(node.jraft));
    assertThat(scanner.shutdownNow()).as("the scanner's tasks").hasSize(1);
    node.lead("b");

    CompletableFuture<Boolean> read = node.read();
    assertThat(read).isNotDone();
    ScriptedPeers.accept(node.peers.nextAppend("b"));

    assertThat(read).isCompletedWithValue(true);
  }

  @Test
  void aHeartbeatRunsItsClosureOnce() {
    node.start("abc", 1);
    node.peers.unreachable.add("c");
    node.lead("b");
    List<Boolean> outcomes = new ArrayList<>();

    for (String peer : List.of("b", "b", "c")) {
      node.replicators()
          .sendHeartbeat(
              PeerIds.of(peer),
              new RpcResponseClosureAdapter<AppendEntriesResponse>() {
                @Override
                public void run(Status status) {
                  outcomes.add(status.isOk());
                }
              });
    }
    assertThat(node.peers.pending("b")).hasSize(2);
    ScriptedPeers.accept(node.peers.nextAppend("b"));
    node.peers.nextAppend("b").fail();

    assertThat(outcomes).containsExactly(false, true, false);
  }

  @Test
  void aFollowerAcceptsOnlyInTheLeadersTerm() {
    node.start("abc", 1);

    node.hear("b", 3, 1);
    Message toOldLeader = StockNode.await(node.receive(node.request("c", 2, 1)));

    assertThat(node.term()).isEqualTo(3);
    assertThat(((AppendEntriesResponse) toOldLeader).getSuccess()).isFalse();
  }
}
