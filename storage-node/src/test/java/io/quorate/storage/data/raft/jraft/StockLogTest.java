package io.quorate.storage.data.raft.jraft;

import static io.quorate.storage.data.raft.jraft.StockNode.joint;
import static io.quorate.storage.data.raft.jraft.StockNode.members;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.SegmentList;
import com.google.protobuf.UnknownFieldSet;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.jraft.ScriptedPeers.Call;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How JRaft reads, keeps and commits entries without the adapter. */
@ExtendWith(JRaftChecklist.class)
class StockLogTest {
  @RegisterExtension final StockNode node = new StockNode();
  private final List<String> events = new CopyOnWriteArrayList<>();

  @Test
  void oneNewVoterCommitsTheLogAtStart() {
    node.start(members(1, "abc", ""), joint(2, "abc", "b"), Entries.data(3, 1, "uncommitted"));

    assertThat(PrivateField.BALLOTS.of(node.jraft).getLastCommittedIndex()).isEqualTo(3);
  }

  @Test
  void aTermIsReadFromTheWholeEntry() {
    node.storage.log =
        new StockServices.Log() {
          @Override
          public synchronized LogEntry getEntry(long index) {
            StackTraceElement caller = Thread.currentThread().getStackTrace()[2];
            events.add(caller.getClassName() + "." + caller.getMethodName());
            return super.getEntry(index);
          }
        };
    node.start("abc", 3);
    events.clear();

    assertThat(node.log().getTerm(2)).isOne();

    assertThat(events).containsExactly(LogManagerImpl.class.getName() + ".getTermFromLogStorage");
  }

  @Test
  void theIteratorReadsInNext() {
    node.storage.log =
        new StockServices.Log() {
          @Override
          public synchronized LogEntry getEntry(long index) {
            if (index == 3) {
              events.add("read by " + Thread.currentThread().getName());
            }
            return super.getEntry(index);
          }
        };
    CompletableFuture<String> applyThread = new CompletableFuture<>();
    node.machine =
        new StockNode.Machine() {
          @Override
          public void onApply(Iterator entries) {
            applyThread.complete(Thread.currentThread().getName());
            for (; entries.hasNext(); entries.next()) {
              events.add("at " + entries.getIndex());
            }
          }
        };
    node.start("abc", 4);

    node.hear("b", 1, 4);
    node.awaitApplied(4);
    node.log().getEntry(3);

    assertThat(events)
        .containsExactly(
            "at 2",
            "read by " + applyThread.join(),
            "at 3",
            "at 4",
            "read by " + Thread.currentThread().getName());
  }

  @Test
  void storedEntriesStayInMemory() throws ReflectiveOperationException {
    node.start("abc", 1);
    node.accept(node.request("b", 1, 1, Entries.data(2, 1, "value")));
    LogId stored = node.log().getLastLogId(true);
    SegmentList<?> inMemory = PrivateField.ENTRIES_IN_MEMORY.of((LogManagerImpl) node.log());
    assertThat(inMemory.estimatedBytes()).isPositive();

    Method clear = LogManagerImpl.class.getDeclaredMethod("clearMemoryLogs", LogId.class);
    assertThat(Modifier.isPrivate(clear.getModifiers())).isTrue();
    clear.setAccessible(true);
    clear.invoke(node.log(), stored);

    assertThat(inMemory.estimatedBytes()).isZero();
    assertThat(Entries.text(node.log().getEntry(2))).isEqualTo("value");
  }

  @Test
  void aConfigurationIsAppliedSilently() {
    node.machine =
        new StockNode.Machine() {
          @Override
          public void onApply(Iterator entries) {
            events.add("entries");
            super.onApply(entries);
          }

          @Override
          public void onConfigurationCommitted(Configuration configuration) {
            events.add("configuration");
          }
        };
    node.start("abc", 1);

    node.hear("b", 1, 1);
    node.awaitApplied(1);

    assertThat(events).isEmpty();
  }

  @Test
  void aFailedReadDropsTheNextTasks() {
    AtomicInteger failures = new AtomicInteger();
    node.storage.log =
        new StockServices.Log() {
          @Override
          public synchronized LogEntry getEntry(long index) {
            if (index == 2 && failures.getAndIncrement() < 2) {
              throw new IllegalStateException("the test fails this read");
            }
            return super.getEntry(index);
          }
        };
    node.machine =
        new StockNode.Machine() {
          @Override
          public void onStartFollowing(LeaderChangeContext leader) {
            events.add(PeerIds.nodeId(leader.getLeaderId()));
            node.hang();
          }
        };
    node.start("abcd", 3);
    node.hear("b", 1, 0);
    node.awaitHang();

    node.hear("b", 1, 3);
    node.hear("c", 2, 3);
    node.hear("d", 3, 3);
    node.resume();

    Await.until(() -> events.contains("d"));
    assertThat(events).containsExactly("b", "d");
  }

  @Test
  void unknownFieldsAreIgnored() throws IOException {
    UnknownFieldSet extra = UnknownFieldSet.newBuilder().mergeVarintField(1_000, 1).build();
    node.start("ab", 1);

    byte[] request = node.request("b", 1, 1).setUnknownFields(extra).build().toByteArray();
    node.accept(AppendEntriesRequest.parseFrom(request).toBuilder());
    node.lead("b");
    node.write();
    Call<AppendEntriesRequest> call = node.peers.nextAppend("b");
    byte[] response =
        ScriptedPeers.responseTo(call)
            .setSuccess(true)
            .setUnknownFields(extra)
            .build()
            .toByteArray();
    call.reply(AppendEntriesResponse.parseFrom(response));

    node.awaitApplied(3);
  }
}
