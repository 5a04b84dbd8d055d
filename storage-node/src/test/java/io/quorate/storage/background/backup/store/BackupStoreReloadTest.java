package io.quorate.storage.background.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.secret.MasterKeySource;
import io.quorate.storage.platform.config.BackupConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupStoreReloadTest {
  private static final String OLD = Base64.getEncoder().encodeToString(new byte[32]);
  private static final String NEW = "B" + OLD.substring(1);

  @TempDir Path first;
  @TempDir Path second;
  private BackupStore store;
  private BackupStoreReload reload;

  @BeforeEach
  void writeAPart() throws IOException {
    store = new BackupStore(config(first, OLD));
    store.expect(store.identify());
    reload = new BackupStoreReload(store, config(first, OLD));
    var _ = BackupStoreTest.write(store, "b-1", "g1-n1-1.qsnap", "keys");
  }

  private static BackupConfig config(Path directory, String keys) {
    return new BackupConfig(Optional.of(directory), Optional.empty(), MasterKeySource.text(keys));
  }

  @Test
  void aStoreWithBackupsKeepsItsKey() {
    assertThatThrownBy(() -> reload.check(config(first, NEW))).hasMessageContaining("further line");
    assertThatCode(() -> reload.check(config(first, NEW + "\n" + OLD))).doesNotThrowAnyException();
    assertThatCode(() -> reload.check(config(second, NEW))).doesNotThrowAnyException();
  }

  @Test
  void aRetiredKeyStaysUntilItsBackupsAreDeleted() throws IOException {
    reload.apply(config(first, NEW + "\n" + OLD));
    var _ = BackupStoreTest.write(store, "b-2", "g1-n1-1.qsnap", "keys");
    assertThatThrownBy(() -> reload.check(config(first, NEW))).hasMessageContaining("further line");

    store.delete("b-1");
    assertThatCode(() -> reload.check(config(first, NEW))).doesNotThrowAnyException();
  }

  @Test
  void aFileThatDropsANeededKeyChangesNothing() throws IOException {
    Path file = Files.writeString(second.resolve("backup.key"), OLD);
    reload.apply(
        new BackupConfig(Optional.of(first), Optional.empty(), MasterKeySource.file(file)));
    List<String> before = store.keyIds();

    Files.writeString(file, NEW);
    Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));

    assertThat(store.keyIds()).isEqualTo(before);
    assertThatThrownBy(() -> reload.check(config(first, NEW))).hasMessageContaining("further line");
  }

  @Test
  void aKeyThatOnlyTheArchiveNeedsStays() throws IOException {
    String between = "C" + OLD.substring(1);
    var _ = BackupStoreTest.write(store, "a-20261230-c1c2c3-1-h00000001", "g1.qsnap", "keys");
    List<String> writers = List.of(OLD, OLD, between, NEW, NEW);
    for (int i = 0; i < writers.size(); i++) {
      String name = StoreAuthenticationTest.segment(1_800_000_000_000L + i, i);
      try (BackupFile file =
          new BackupStore(config(first, writers.get(i))).createFile("archive.v2.c1c2c3.g1", name)) {
        file.commit();
      }
    }
    reload.apply(config(first, NEW + "\n" + between + "\n" + OLD));

    assertThatThrownBy(() -> reload.check(config(first, NEW + "\n" + OLD)))
        .hasMessageContaining("the archive needs");
  }

  @Test
  void anUnmountedStoreReleasesNoKey() throws IOException {
    for (String directory : store.files().directories()) {
      store.files().deleteDirectory(directory);
    }

    assertThatThrownBy(() -> reload.check(config(first, NEW))).hasMessageContaining("mount");
  }

  @Test
  void aKeyThatTheClusterHasRejectedCanBeReplaced() {
    BackupStore joined = new BackupStore(config(first, NEW));
    joined.expect(store.identify());
    joined.acceptKeys(store.keyIds());

    assertThatCode(
            () -> new BackupStoreReload(joined, config(first, NEW)).check(config(first, OLD)))
        .doesNotThrowAnyException();
  }

  @Test
  void aPinnedViewStaysWithItsStore() {
    BackupStore pinned = store.pinned();

    reload.apply(config(second, OLD));

    assertThat(pinned.backupIds()).containsExactly("b-1");
    assertThat(store.backupIds()).isEmpty();
  }
}
