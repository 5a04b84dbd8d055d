package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.BackupRequest;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.rpc.Methods;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A production cluster with a store backs itself up, and reports the loss of that backup. */
@SlowTest
@Tag(Suite.BACKUP)
final class FirstBackupTest {
  @TempDir Path home;

  @Test
  void theFirstWriteIsBackedUp() {
    try (TestCluster cluster =
        new TestCluster(home, "prod", 1, 1)
            .with("QUORATE_BACKUP_DEFAULT_SCHEDULE", "true")
            .with("QUORATE_BACKUP_REQUIRED", "true")
            .archiving()) {
      ClusterOperator operator = new ClusterOperator(cluster);
      cluster.startAndAwaitReady();
      assertThat(cluster.replica("n1", "g1").getKeys()).as("of an empty group").isZero();
      assertThat(system(operator).hasBackupSchedule()).isFalse();
      assertThat(findings(cluster)).doesNotContain("backup_missing");

      operator.put("first");
      TestCluster.eventually(
          30_000,
          "tested backup",
          () -> {
            assertThat(system(operator).getLastBackupAtMs()).isPositive();
            return assertThat(operator.catalog().getJobsList()).hasSize(0);
          });
      assertThat(system(operator).getBackupSchedule().getTrial()).isTrue();
      assertThat(system(operator).getBackupSchedule().getFailed()).isFalse();
      assertThat(findings(cluster)).doesNotContain("backup_missing");

      List<String> backups =
          Stream.of(cluster.backups().toFile().listFiles())
              .map(File::getName)
              .filter(name -> name.startsWith("system-"))
              .toList();
      assertThat(backups).hasSize(1);
      var _ =
          cluster.call(
              "n1",
              Methods.NODE_DELETE_BACKUP,
              BackupRequest.newBuilder().setBackupId(backups.getFirst()).build());
      TestCluster.eventually(
          90_000, "finding", () -> assertThat(findings(cluster)).contains("backup_missing"));
    }
  }

  private static TenantRecord system(ClusterOperator operator) {
    return operator.catalog().getTenantsList().stream()
        .filter(tenant -> tenant.getName().equals("system"))
        .findFirst()
        .orElseThrow();
  }

  private static List<String> findings(TestCluster cluster) {
    return cluster.status("n1").getFindingsList().stream().map(Finding::getCode).toList();
  }
}
