package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.internal.v1.SurveyBackupsRequest;
import io.quorate.internal.v1.TransferLeaderRequest;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.Await;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A planned transfer of meta's leadership leaves no gap in the times that can be restored. */
@SlowTest
@Tag(Suite.BACKUP)
class MetaTransferTest extends BackupCalls {
  /** Longer than the precision of a restore, and shorter than the interval of idle records. */
  private static final long IDLE_MS = 2_500;

  @BeforeEach
  void backUp(@TempDir Path directory) {
    cluster = new TestCluster(directory, "dev", 3, 1).patient().archiving();
    cluster.startAndAwaitReady();
    // A group without a leader would be a gap of its own.
    new ClusterOperator(cluster).setVoters("g1", List.of("n3"));
    transferTo("n1");
    var _ = succeeded(create("default"));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aTransferOnRequestAndOneAtAStopKeepTheIdleTimeBeforeThem() {
    for (String target : List.of("n2", "n1")) {
      writeAndIdle();
      transferTo(target);
    }
    writeAndIdle();
    cluster.stop("n1");
    writeAndIdle();

    long endMs = System.currentTimeMillis();
    put("default", Map.of("key", "last"), Lifetime.FOREVER);
    RestorableTimes times =
        TestCluster.eventually(
            60_000,
            "the archive",
            () -> {
              RestorableTimes now = restorable();
              assertThat(Instant.parse(now.ranges().get(now.ranges().size() - 1).to()))
                  .isAfter(Instant.ofEpochMilli(endMs));
              return now;
            });
    assertThat(times.ranges()).hasSize(1);
  }

  private static void writeAndIdle() {
    put("default", Map.of("key", "value"), Lifetime.FOREVER);
    long untilMs = System.currentTimeMillis() + IDLE_MS;
    Await.until(() -> System.currentTimeMillis() > untilMs);
  }

  private static void transferTo(String nodeId) {
    TransferLeaderRequest request =
        TransferLeaderRequest.newBuilder().setGroupId("meta").setTargetNodeId(nodeId).build();
    var _ =
        TestCluster.eventually(
            20_000, "transfer", () -> cluster.callMeta(Methods.NODE_TRANSFER_LEADER, request));
  }

  private static RestorableTimes restorable() {
    var request = SurveyBackupsRequest.newBuilder().setTenantId(tenant("default").getTenantId());
    return ApiJson.decode(
            cluster.callMeta(Methods.NODE_SURVEY_BACKUPS, request.build()).getStatus(),
            BackupStatus.class)
        .tenants()
        .get(0);
  }
}
