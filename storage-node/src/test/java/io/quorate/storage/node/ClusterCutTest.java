package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CompactRequest;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.CutRecord;
import io.quorate.internal.v1.TakeCutRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.client.PeerCalls;
import io.quorate.storage.cluster.client.PeerClient;
import io.quorate.storage.data.raft.transport.RaftTransportOptions;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cuts and calls between real nodes. */
@SlowTest
@Tag(Suite.BACKUP)
class ClusterCutTest {
  private static final List<String> GROUPS = List.of("g1", "g2", "g3");
  private static final TakeCutRequest ALL =
      TakeCutRequest.newBuilder().addAllGroups(GROUPS).build();

  @TempDir Path directory;

  @Test
  void anyNodeTakesACutAlsoAfterALeaderIsGoneAndMetaRecordsThem() {
    Vertx vertx = Vertx.vertx();
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 3).archiving()) {
      cluster.startAndAwaitReady();
      PeerCalls calls =
          new PeerCalls(
              vertx,
              new PeerClient(vertx, RaftTransportOptions.httpClientOptions(), TestCluster.SECRET),
              nodeId -> List.of(HostPort.parse(cluster.addressOf(nodeId)).socketAddress()));
      String gone = cluster.leaderOf("g1");
      String other = gone.equals("n1") ? "n2" : "n1";
      cluster.stop(gone);

      Cut cut = calls.call(other, Methods.CUTS_TAKE, ALL, 20_000).toCompletableFuture().join();

      assertThat(cut.getGroupsMap()).containsOnlyKeys(GROUPS);
      TestCluster.eventually(
          20_000,
          "a record of all groups",
          () ->
              assertThat(recorded(cluster, other).getCut().getGroupsMap())
                  .containsOnlyKeys(GROUPS)
                  .allSatisfy((groupId, point) -> assertThat(point.getHistoryId()).isNotZero()));
      assertFails(
          calls.call(gone, Methods.CUTS_TAKE, ALL, 5_000), ErrorCode.NODE_UNREACHABLE, gone);
      CompactRequest unknown = CompactRequest.newBuilder().setGroupId("g+ä").build();
      assertFails(
          calls.call(other, Methods.NODE_COMPACT, unknown, 5_000), ErrorCode.NOT_FOUND, "g+ä");
    } finally {
      vertx.close().await();
    }
  }

  private static CutRecord recorded(TestCluster cluster, String nodeId) throws Exception {
    return CutRecord.parseFrom(
        cluster
            .group(nodeId, CatalogKeys.GROUP)
            .flatMap(
                meta -> meta.readOwnLocally(keys -> keys.get(CatalogKeys.bytes(CatalogKeys.CUT))))
            .orElseThrow()
            .value());
  }

  private static void assertFails(CompletionStage<?> call, ErrorCode code, String text) {
    assertThatThrownBy(call.toCompletableFuture()::join)
        .cause()
        .hasMessageContaining(text)
        .isInstanceOfSatisfying(
            QuorateException.class, error -> assertThat(error.code()).isEqualTo(code));
  }
}
