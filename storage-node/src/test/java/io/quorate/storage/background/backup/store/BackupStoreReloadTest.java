package io.quorate.storage.background.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.secret.MasterKeySource;
import io.quorate.storage.platform.config.BackupConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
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
    var unused = BackupStoreTest.write(store, "b-1", "g1-n1-1.qsnap", "keys");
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
    var unused = BackupStoreTest.write(store, "b-2", "g1-n1-1.qsnap", "keys");
    assertThatThrownBy(() -> reload.check(config(first, NEW))).hasMessageContaining("further line");

    store.delete("b-1");
    assertThatCode(() -> reload.check(config(first, NEW))).doesNotThrowAnyException();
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
