package io.quorate.storage.service.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.LeaseGrantRequest;
import io.quorate.v1.LeaseKeepAliveRequest;
import io.quorate.v1.WatchRequest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Direct calls while g1 has paused their tenant, and g2 has not. The node's catalog knows nothing
 * of that, as when it lags behind a move.
 */
@SlowTest
@Tag(Suite.CONTROL)
class PausedTenantTest extends SingleNodeTest {
  private TenantRoute tenant;
  private long leaseId;

  @BeforeAll
  void pause() {
    ShardRangeRecord route =
        catalog.getRoutesList().stream()
            .filter(one -> one.getGroupId().equals("g1"))
            .findFirst()
            .orElseThrow();
    tenant = RoutingTable.of(catalog).tenant(route.getTenantId());
    leaseId =
        call(
                PublicMethods.LEASE_GRANT,
                LeaseGrantRequest.newBuilder().setTtlMs(60_000).setScope(keyIn("g1")).build())
            .getId();
    MoveCommand.Builder step =
        MoveCommand.newBuilder()
            .setMove(
                ShardMove.newBuilder()
                    .setMoveId(catalog.getEpoch() + 1)
                    .setTenantId(route.getTenantId())
                    .setFirstShard(route.getFirstShard())
                    .setLastShard(route.getLastShard()));
    Group source = cluster.group("n1", "g1").orElseThrow();
    source
        .propose(new Command.Move(step.setBeginExport(true).build()))
        .toCompletableFuture()
        .join();
    source.propose(new Command.Move(step.setFreeze(true).build())).toCompletableFuture().join();
  }

  private ByteString keyIn(String groupId) {
    return IntStream.range(0, 1_000)
        .mapToObj(i -> ByteString.copyFromUtf8("k" + i))
        .filter(key -> tenant.groupOf(tenant.shardOf(key.toByteArray())).groupId().equals(groupId))
        .findFirst()
        .orElseThrow();
  }

  /** A token without g3 would make the client repeat the changes that it has got from there. */
  @Test
  void aResumedWatchGetsNoTokenFromRoutesThatItsGroupsReject() {
    WatchRequest resume = WatchRequest.newBuilder().setResumeToken("g1:1,g2:1,g3:250").build();
    assertThatThrownBy(() ->
            cluster.calls().first(cluster.addressOf("n1"), PublicMethods.WATCH, resume, owner()))
        .isInstanceOfSatisfying(Refused.class, e -> assertThat(e.code()).isEqualTo("stale_epoch"));
  }

  @Test
  void aKeepAliveFailsWhenThePauseLasts() {
    assertRefused(
        PublicMethods.LEASE_KEEP_ALIVE,
        LeaseKeepAliveRequest.newBuilder().setId(leaseId).build(),
        "stale_epoch");
  }

  @Test
  void aBatchIsReportedAsNotAppliedOnlyIfNoneOfItsWritesWas() {
    BatchRequest.Builder batch = BatchRequest.newBuilder().setRequestId("once");
    batch.addOperationsBuilder().getPutBuilder().setKey(keyIn("g1"));
    assertRefused(PublicMethods.KV_BATCH, batch.build(), "stale_epoch");
    batch.addOperationsBuilder().getPutBuilder().setKey(keyIn("g2"));
    assertRefused(PublicMethods.KV_BATCH, batch.build(), "outcome_unknown");
  }
}
