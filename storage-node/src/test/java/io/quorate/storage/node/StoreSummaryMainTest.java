package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupInfo;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.background.backup.store.BackupFile;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.TestKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which backups a rebuild distrusts, because the current backup key does not vouch for them. */
final class StoreSummaryMainTest {
  private static final String PART = "g1.qsnap";

  private final String current = MasterKeys.newKey();
  private final String retired = MasterKeys.newKey();

  @TempDir Path directory;

  @Test
  void aBackupWithoutItsPartsDoesNotPassForOneUnderTheCurrentKey() throws IOException {
    backUp(current, "genuine", 2020);
    backUp(retired, "forged", 2021);

    Files.delete(part("forged"));

    assertThat(underRetiredKeys()).containsExactly("forged");
  }

  @Test
  void norDoesOneWithThePartOfAnotherBackup() throws IOException {
    backUp(current, "genuine", 2020);
    backUp(retired, "forged", 2021);

    Files.copy(part("genuine"), part("forged"), StandardCopyOption.REPLACE_EXISTING);

    assertThat(underRetiredKeys()).containsExactly("forged");
  }

  @Test
  void aDamagedBackupUnderTheCurrentKeyIsNotPassedOver() throws IOException {
    backUp(retired, "earlier", 2020);
    backUp(current, "damaged", 2021);

    Files.delete(part("damaged"));

    assertThat(underRetiredKeys()).isEmpty();
  }

  @Test
  void allBackupsAreListedIfNoneIsUnderTheCurrentKey() throws IOException {
    backUp(retired, "earlier", 2020);
    backUp(retired, "later", 2021);

    assertThat(underRetiredKeys()).containsExactly("later", "earlier");
  }

  @Test
  void aClusterWithoutAKeyHasNoRetiredOne() throws IOException {
    backUp(current, "plain", 2020);
    TestKeys.removeEncryption(store(current), directory.resolve("plain"));

    assertThat(StoreSummaryMain.summarize(store("")).underRetiredKeys()).isEmpty();
  }

  private List<String> underRetiredKeys() throws IOException {
    return StoreSummaryMain.summarize(store(current + "\n" + retired)).underRetiredKeys();
  }

  private BackupStore store(String keys) {
    return new BackupStore(
        new DirectoryFiles(directory),
        keys.isEmpty() ? MasterKeySource.NONE : MasterKeySource.text(keys));
  }

  private Path part(String backupId) {
    return directory.resolve(backupId).resolve(PART);
  }

  private void backUp(String key, String backupId, int year) throws IOException {
    BackupStore store = store(key);
    try (BackupFile file = store.create(backupId, PART)) {
      file.commit();
      store.complete(
          new BackupInfo(
              2,
              backupId,
              "c1c2c3c4",
              "system",
              0,
              year + "-01-01T00:00:00Z",
              0,
              0,
              false,
              List.of(new BackupInfo.Part(PART, "g1", 0, 0, 1, 0, 0)),
              List.of()),
          Map.of(PART, file.sha256()));
    }
  }
}
