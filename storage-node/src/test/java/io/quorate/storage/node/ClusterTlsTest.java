package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.RaftHello;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.proto.rpc.Methods;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes that speak mutual TLS, and who gets how far with which certificate. All know the
 * cluster's secret but the gateway, who does not need it.
 */
@SlowTest
@Tag(Suite.ACCESS)
class ClusterTlsTest {
  @TempDir Path directory;

  @Test
  void aCertificateOpensWhatItIsFor() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 1, certificates("gateway"));
        NodeCalls gateway = new NodeCalls("", certificates("gateway"));
        NodeCalls client = new NodeCalls(TestCluster.SECRET, certificates("client"));
        NodeCalls stranger = new NodeCalls(TestCluster.SECRET, certificates("stranger"));
        NodeCalls withoutTls = new NodeCalls(TestCluster.SECRET, Optional.empty())) {
      cluster.startAndAwaitReady();

      assertThat(status(gateway, cluster).getNodeId()).isEqualTo("n1");
      assertThatThrownBy(() -> status(client, cluster))
          .isInstanceOf(NodeCalls.Refused.class)
          .hasMessageContaining("UNAUTHENTICATED");
      assertThatThrownBy(() -> status(stranger, cluster)).isInstanceOf(IllegalStateException.class);
      assertThatThrownBy(() -> status(withoutTls, cluster))
          .isInstanceOf(IllegalStateException.class);

      assertThat(raftRefusal(cluster, "gateway")).contains("OU=gateway", "not to node n2");
      assertThat(raftRefusal(cluster, "n3")).contains("CN=n3", "not to node n2");
    }
  }

  private static NodeStatus status(NodeCalls calls, TestCluster cluster) {
    return calls.call(
        cluster.addressOf("n1"), Methods.NODE_STATUS, StatusRequest.getDefaultInstance(), Map.of());
  }

  /** What n1 says to somebody who says that he is n2. */
  private static String raftRefusal(TestCluster cluster, String certificate) throws Exception {
    try (NodeCalls calls = new NodeCalls(TestCluster.SECRET, certificates(certificate))) {
      Buffer hello = Buffer.buffer(RaftHello.newBuilder().setNodeId("n2").build().toByteArray());
      Buffer answer = calls.first(cluster.addressOf("n1"), Methods.RAFT_EXCHANGE, hello, Map.of());
      return RaftHello.parseFrom(answer.getBytes()).getRefused();
    }
  }

  private static Optional<TestCertificates> certificates(String name) {
    return Optional.of(new TestCertificates(name));
  }
}
