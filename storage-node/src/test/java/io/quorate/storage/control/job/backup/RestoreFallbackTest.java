package io.quorate.storage.control.job.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.background.backup.replay.ArchivedCluster;
import io.quorate.storage.background.backup.replay.PointInTime;
import io.quorate.storage.background.backup.store.BackupFile;
import io.quorate.storage.background.backup.store.BackupStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which backup stands in for an unusable one in a restore of the whole cluster. */
final class RestoreFallbackTest {
  private static final long START = Instant.parse("2026-12-31T12:00:00Z").toEpochMilli();
  private static final String PART = "g1.qsnap";

  @TempDir Path directory;
  private BackupStore store;
  private BackupStore withRetiredKey;
  @AutoClose private ArchivedCluster cluster;

  @BeforeEach
  void open() throws IOException {
    DirectoryFiles files = new DirectoryFiles(Files.createDirectory(directory.resolve("store")));
    String retired = MasterKeys.newKey();
    store = new BackupStore(files, MasterKeySource.text(MasterKeys.newKey() + "\n" + retired));
    withRetiredKey = new BackupStore(files, MasterKeySource.text(retired));
    cluster = new ArchivedCluster(directory.resolve("groups"), store, START);
    write();
  }

  @Test
  void aRetiredKeyDoesNotStandInForTheCurrentOne() throws IOException {
    backUp(store, "genuine");
    backUp(withRetiredKey, "forged");
    backUp(store, "damaged");

    assertThat(fallbackOf("damaged")).contains("genuine");
  }

  @Test
  void aBackupUnderARetiredKeyCanStandInForAnotherOne() throws IOException {
    backUp(withRetiredKey, "earlier");
    backUp(withRetiredKey, "damaged");

    assertThat(fallbackOf("damaged")).contains("earlier");
  }

  private Optional<String> fallbackOf(String backupId) {
    JobRecord.Builder job = JobRecord.newBuilder();
    job.getBackupBuilder().setRestore(true).setBackupId(backupId).setUntilMs(PointInTime.LATEST);
    return new RestoreFallback(store, Optional.empty(), () -> false).find(job.build());
  }

  private void write() {
    cluster.put("g1", "value");
    cluster.archive();
  }

  private void backUp(BackupStore writer, String backupId) throws IOException {
    BackupInfo now = cluster.backup();
    try (BackupFile file = writer.create(backupId, PART)) {
      file.commit();
      writer.complete(
          new BackupInfo(
              2,
              backupId,
              now.clusterId(),
              "system",
              0,
              now.createdAt(),
              0,
              0,
              false,
              now.parts().subList(0, 1),
              now.tenants(),
              null,
              now.stateAt(),
              now.history()),
          Map.of(PART, file.sha256()));
    }
    write();
  }
}
