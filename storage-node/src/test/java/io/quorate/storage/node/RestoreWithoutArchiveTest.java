package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.RestoreInPlaceRequest;
import io.quorate.storage.background.backup.replay.PointInTime;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that has never archived starts no job for a restore to a time. */
@SlowTest
@Tag(Suite.BACKUP)
class RestoreWithoutArchiveTest extends BackupCalls {
  private static String backupId;

  @BeforeAll
  static void start(@TempDir Path directory) {
    cluster = new TestCluster(directory, "dev", 1, 1).patient();
    cluster.startAndAwaitReady();
    backupId = ended(create("default")).getBackup().getBackupId();
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  @Test
  void aRestoreIntoANewTenantIsRejected() {
    assertRejected(
        CatalogChange.newBuilder()
            .setRestoreBackup(
                RestoreBackupRequest.newBuilder()
                    .setBackupId(backupId)
                    .setTenant(CreateTenantRequest.newBuilder().setName("earlier").setShards(1))
                    .setUntilMs(PointInTime.LATEST)));
  }

  @Test
  void aRestoreInPlaceIsRejectedBeforeItsBackup() throws Exception {
    assertRejected(
        CatalogChange.newBuilder()
            .setRestoreInPlace(
                RestoreInPlaceRequest.newBuilder()
                    .setBackupId(backupId)
                    .setTenant("default")
                    .setUntilMs(System.currentTimeMillis())));
    assertThat(list("")).hasSize(1);
  }

  private static void assertRejected(CatalogChange.Builder restore) {
    assertThat(catchThrowableOfType(Refused.class, () -> change(restore)))
        .extracting(Refused::code)
        .isEqualTo("archive_incomplete");
  }
}
