package io.quorate.storage.data.raft.jraft;

import static io.quorate.storage.data.raft.jraft.CommitBatching.INTERVAL_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class CommitBatchingTest {
  private static final AppendEntriesRequest HEARTBEAT =
      AppendEntriesRequest.newBuilder()
          .setGroupId("g1")
          .setServerId("n1")
          .setPeerId("n2")
          .setTerm(1)
          .setPrevLogTerm(1)
          .setPrevLogIndex(9)
          .setCommittedIndex(9)
          .build();

  private final CommitBatching batching = new CommitBatching();
  private final long start = System.nanoTime();

  @Test
  void smallEntriesCarryTheCommitIndexOncePerInterval() {
    AppendEntriesRequest small = entry(100);
    assertThat(batching.of(small, start)).isEqualTo(small);
    assertThat(batching.of(small, start + INTERVAL_NANOS - 1))
        .isEqualTo(small.toBuilder().setCommittedIndex(0).build());
    assertThat(batching.of(small, start + INTERVAL_NANOS)).isEqualTo(small);
  }

  @Test
  void heartbeatsAndLargeEntriesAlwaysCarryIt() {
    assertThat(batching.of(entry(100), start).getCommittedIndex()).isEqualTo(9);
    assertThat(batching.of(HEARTBEAT, start + 1).getCommittedIndex()).isEqualTo(9);
    assertThat(batching.of(entry(64 << 10), start + 2).getCommittedIndex()).isEqualTo(9);
  }

  private static AppendEntriesRequest entry(int bytes) {
    return HEARTBEAT.toBuilder()
        .addEntries(
            EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_DATA).setDataLen(bytes))
        .setData(ByteString.copyFrom(new byte[bytes]))
        .build();
  }
}
