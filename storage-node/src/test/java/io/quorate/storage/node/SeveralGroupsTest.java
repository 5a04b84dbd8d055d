package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.TransferLeaderRequest;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.HistoryRequest;
import io.quorate.v1.LeaseListRequest;
import io.quorate.v1.LockListRequest;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.WatchRequest;
import io.vertx.grpc.common.GrpcStatus;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A caller that follows the nodes' redirects gets a result or a final error, wherever it starts.
 */
@SlowTest
@Tag(Suite.RAFT)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SeveralGroupsTest {
  private static final String OK = "ok";
  private static final String GATEWAY = "use a gateway";

  private TestCluster cluster;
  private Map<String, String> owner;

  /** Only n2 and n3 have replicas of both groups. */
  @BeforeAll
  void start(@TempDir Path directory) {
    cluster = new TestCluster(directory, "several", 3, 2);
    cluster.startAndAwaitReady();
    new ClusterOperator(cluster).setVoters("g2", List.of("n2", "n3"));
    TestCluster.eventually(
        30_000,
        "removal of the replica",
        () -> {
          assertThat(cluster.group("n1", "g2")).isEmpty();
          return true;
        });
    owner = Tokens.bearer(cluster.catalog("n1"), "owner");
  }

  @AfterAll
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"n2,n3,use a gateway", "n1,n2,use a gateway", "n3,n3,ok"})
  void scansWatchesAndBatchesNeedOneLeader(String first, String second, String expected) {
    lead("g1", first);
    lead("g2", second);
    ByteString prefix = ByteString.copyFromUtf8(first + second);
    BatchRequest.Builder batch = BatchRequest.newBuilder();
    for (int i = 0; i < 32; i++) {
      batch
          .addOperationsBuilder()
          .getPutBuilder()
          .setKey(prefix.concat(ByteString.copyFromUtf8("/" + i)));
    }
    TxnRequest.Builder deletion = TxnRequest.newBuilder();
    deletion.addSuccessBuilder().getDeleteRangeBuilder().setPrefix(prefix);

    assertThat(ends(PublicMethods.KV_SCAN, ScanRequest.getDefaultInstance()))
        .containsOnly(expected);
    assertThat(ends(PublicMethods.WATCH, WatchRequest.getDefaultInstance())).containsOnly(expected);
    assertThat(ends(PublicMethods.KV_BATCH, batch.build())).containsOnly(expected);
    assertThat(
            cluster
                .call(second, PublicMethods.KV_TXN, deletion.build(), owner)
                .getResults(0)
                .getDelete()
                .getCount())
        .as("keys that the batch wrote")
        .isEqualTo(expected.equals(OK) ? 32 : 0);
    assertThat(ends(PublicMethods.KV_TXN, deletion.build())).containsOnly(OK);
    assertThat(ends(PublicMethods.KV_SCAN, ScanRequest.newBuilder().setStale(true).build()))
        .containsOnly(OK);
  }

  @Test
  void methodsAndFieldsOfGatewaysAreNotIgnored() {
    lead("g1", "n3");
    lead("g2", "n3");

    assertThat(ends(PublicMethods.KV_SCAN, ScanRequest.newBuilder().setBefore("1s").build()))
        .containsOnly(GATEWAY);
    assertThat(
            ends(
                PublicMethods.KV_SCAN,
                ScanRequest.newBuilder().setDelimiter(ByteString.copyFromUtf8("/")).build()))
        .containsOnly(GATEWAY);
    assertThat(ends(PublicMethods.KV_HISTORY, HistoryRequest.getDefaultInstance()))
        .containsOnly(GATEWAY);
    assertThat(ends(PublicMethods.LOCK_LIST, LockListRequest.getDefaultInstance()))
        .containsOnly(GATEWAY);
    assertThat(ends(PublicMethods.LEASE_LIST, LeaseListRequest.getDefaultInstance()))
        .containsOnly(GATEWAY);
  }

  private void lead(String groupId, String nodeId) {
    var transfer =
        TransferLeaderRequest.newBuilder().setGroupId(groupId).setTargetNodeId(nodeId).build();
    TestCluster.eventually(
        30_000,
        "transfer",
        () -> {
          String leader = cluster.leaderOf(groupId);
          if (!leader.equals(nodeId)) {
            var _ = cluster.call(leader, Methods.NODE_TRANSFER_LEADER, transfer);
          }
          return assertThat(
                  cluster.runningNodes().stream()
                      .flatMap(node -> cluster.group(node, groupId).stream()))
              .allMatch(group -> nodeId.equals(group.replica().leaderId()));
        });
  }

  private <Q, R> List<String> ends(Method<Q, R> method, Q request) {
    return cluster.runningNodes().stream()
        .map(node -> follow(cluster.addressOf(node), method, request))
        .toList();
  }

  private <Q, R> String follow(String start, Method<Q, R> method, Q request) {
    Set<String> visited = new LinkedHashSet<>();
    String address = start;
    while (visited.add(address)) {
      try {
        var _ = cluster.calls().first(address, method, request, owner);
        return OK;
      } catch (Refused refused) {
        if (refused.status == GrpcStatus.UNIMPLEMENTED) {
          assertThat(URLDecoder.decode(refused.getMessage(), StandardCharsets.UTF_8))
              .contains(GATEWAY);
          // Released Java clients fall back to a gateway only if there is no code.
          assertThat(refused.trailers).doesNotContainKeys("quorate-code", "quorate-leader");
          return GATEWAY;
        }
        assertThat(refused.trailers).containsKey("quorate-leader");
        address = refused.trailers.get("quorate-leader");
      }
    }
    return "a circle of " + visited;
  }
}
