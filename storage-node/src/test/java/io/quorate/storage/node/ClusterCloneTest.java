package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ScheduleBackupsRequest;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.Await;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which backups and signing keys a cluster keeps, after its nodes have started elsewhere. */
@SlowTest
@Tag(Suite.BACKUP)
class ClusterCloneTest extends BackupCalls {
  private static final List<String> NODES = List.of("n1", "n2", "n3");

  private String first;

  @BeforeEach
  void start(@TempDir Path directory) {
    cluster = new TestCluster(directory, "dev", 3, 1).patient();
    cluster.startAndAwaitReady();
    first = scheduledBackup();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aCloneDeletesOnlyItsOwnBackups() throws Exception {
    cluster.stopAll();
    NODES.forEach(cluster::move);
    cluster.startAndAwaitReady();

    var _ = scheduledBackup();
    String newest = scheduledBackup();

    assertThat(list("")).extracting(BackupInfo::backupId).containsExactly(newest, first);
  }

  @Test
  void aCloneServesNoSigningKeyOfItsOriginal() {
    List<SigningKeyRecord> original = cluster.catalog().getSigningKeysList();
    cluster.stopAll();
    NODES.forEach(cluster::move);

    cluster.startAndAwaitReady();

    for (String nodeId : NODES) {
      assertThat(cluster.catalog(nodeId).getSigningKeysList())
          .singleElement()
          .extracting(SigningKeyRecord::getPublicKey)
          .isNotEqualTo(original.getFirst().getPublicKey());
    }
  }

  @Test
  void aClusterWhoseNodesMoveOneByOneRemainsTheOriginal() throws Exception {
    long createdAtMs = cluster.catalog().getCluster().getCreatedAtMs();
    List<SigningKeyRecord> keys = cluster.catalog().getSigningKeysList();
    for (String nodeId : NODES) {
      cluster.stop(nodeId);
      cluster.move(nodeId);
      cluster.start(nodeId);
      cluster.awaitReady();
      Await.until(() -> cluster.status(nodeId).getCopyBeganAtMs() <= createdAtMs);
    }
    cluster.stopAll();
    cluster.startAndAwaitReady();

    String newest = scheduledBackup();

    assertThat(list("")).extracting(BackupInfo::backupId).containsExactly(newest);
    assertThat(cluster.catalog().getSigningKeysList()).isEqualTo(keys);
  }

  @Test
  void theOriginalDoesNotPassItsOriginToAClone() {
    StatusRequest.Builder request = StatusRequest.newBuilder().setCallerAddress("127.0.0.1:1");
    assertThat(cluster.call("n1", Methods.NODE_STATUS, request.build()).hasCopyBeganAtMs())
        .isFalse();
    request.setCallerAddress(cluster.status("n2").getAddress());
    assertThat(cluster.call("n1", Methods.NODE_STATUS, request.build()).hasCopyBeganAtMs())
        .isTrue();
  }

  private static String scheduledBackup() {
    ScheduleBackupsRequest.Builder schedule = ScheduleBackupsRequest.newBuilder();
    schedule.setTenant("default").getScheduleBuilder().setCron("0 3 29 2 *").setKeep(1);
    schedule.getScheduleBuilder().setTimeZone("UTC");
    ClusterOperator operator = new ClusterOperator(cluster);
    var _ = operator.change(CatalogChange.newBuilder().setScheduleBackups(schedule));
    JobRecord job =
        operator.run(
            CatalogChange.newBuilder()
                .setCreateBackup(
                    CreateBackupRequest.newBuilder().setTenant("default").setScheduled(true)));
    assertThat(job.getResult()).as(job.getError()).isEqualTo("ok");
    return job.getBackup().getBackupId();
  }
}
