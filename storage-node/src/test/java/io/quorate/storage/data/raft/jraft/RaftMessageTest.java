package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** An event loop that handles the replies of a follower that catches up sends it megabytes. */
class RaftMessageTest {
  @Test
  void repliesToHeartbeatsAndNewEntriesAreBrief() {
    AppendEntriesRequest heartbeat = append(0).clearData().build();
    assertThat(RaftMessage.hasBriefReply(heartbeat)).isTrue();
    assertThat(RaftMessage.hasBriefReply(entries(1_000))).isTrue();
  }

  @Test
  void repliesOfFollowersThatMayBeBehindAreNot() {
    AppendEntriesRequest probe = append(0).build();
    assertThat(RaftMessage.hasBriefReply(probe)).isFalse();
    assertThat(RaftMessage.hasBriefReply(entries(512 << 10))).isFalse();
    AppendEntriesRequest.Builder manySmall = append(1_000);
    for (int i = 0; i < 1_000; i++) {
      manySmall.addEntries(entries(1).getEntries(0));
    }
    assertThat(RaftMessage.hasBriefReply(manySmall.build())).isFalse();
  }

  private static AppendEntriesRequest entries(int bytes) {
    return append(bytes)
        .addEntries(
            EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_DATA).setDataLen(bytes))
        .build();
  }

  private static AppendEntriesRequest.Builder append(int bytes) {
    return AppendEntriesRequest.newBuilder()
        .setGroupId("g1")
        .setServerId("n1:1")
        .setPeerId("n2:1")
        .setTerm(1)
        .setPrevLogTerm(1)
        .setPrevLogIndex(7)
        .setCommittedIndex(7)
        .setData(ByteString.copyFrom(new byte[bytes]));
  }
}
