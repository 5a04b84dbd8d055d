package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaderPreVoteTest {
  private static final String G = "g1";

  @TempDir Path directory;

  @Test
  void aLeaderWithAQuorumGrantsNoPreVoteAlthoughItsLeaseIsOld() throws Exception {
    ReplicaOptions options = TestOptions.withElectionTimeoutMs(300);
    try (TestCluster cluster = new TestCluster(directory, 3, List.of(G), options)) {
      cluster.write(G, "entry");
      PeerId self = PeerIds.of(cluster.leader(G).id);
      NodeImpl leader = (NodeImpl) NodeManager.getInstance().get(G, self);
      // No pause of this machine lets the followers' replies expire.
      leader.getOptions().setElectionTimeoutMs(60_000);
      PeerId follower =
          leader.listPeers().stream().filter(peer -> !peer.equals(self)).findAny().orElseThrow();
      long term = PrivateField.TERM.of(leader);
      RequestVoteRequest request =
          RequestVoteRequest.newBuilder()
              .setGroupId(G)
              .setServerId(follower.toString())
              .setPeerId(self.toString())
              .setPreVote(true)
              .setTerm(term + 1)
              .setLastLogTerm(term)
              .setLastLogIndex(leader.getLastLogIndex())
              .build();
      Field leaseStartMs = NodeImpl.class.getDeclaredField("lastLeaderTimestamp");
      leaseStartMs.setAccessible(true);
      leaseStartMs.setLong(leader, leaseStartMs.getLong(leader) - 60_000);

      boolean isGranted =
          leader.handlePreVoteRequest(request) instanceof RequestVoteResponse vote
              && vote.getGranted();

      assertThat(isGranted).isFalse();
    }
  }
}
