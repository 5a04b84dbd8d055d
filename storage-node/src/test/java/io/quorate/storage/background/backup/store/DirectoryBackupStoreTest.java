package io.quorate.storage.background.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupInfo;
import io.quorate.model.backup.StoredBackups;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.platform.config.BackupConfig;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.ServiceLoader;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup store in a directory. */
final class DirectoryBackupStoreTest extends BackupStoreTest {
  @BeforeEach
  void open(@TempDir Path home) {
    directory = home;
    store = store(home, TestKeys.KEY);
  }

  @Test
  void aStoreThatIsNotThereIsNotFilled() {
    BackupStore none =
        new BackupStore(new BackupConfig(Optional.empty(), Optional.empty(), MasterKeySource.NONE));
    assertThat(failure(none::list)).isEqualTo(ErrorCode.BACKUP_STORE_MISSING);
    BackupStore unmounted = store(directory.resolve("absent"), TestKeys.KEY);
    assertThat(failure(unmounted::list)).isEqualTo(ErrorCode.BACKUP_STORE_NOT_FOUND);
    assertThat(failure(() -> unmounted.read(ID))).isEqualTo(ErrorCode.BACKUP_STORE_NOT_FOUND);
    ChangeArchive archive = new ChangeArchive(unmounted, "c1c2c3c4", "g1");
    assertThat(failure(() -> unmounted.access(() -> archive.list(0))))
        .as("the archive does not seem empty")
        .isEqualTo(ErrorCode.BACKUP_STORE_NOT_FOUND);
    assertThat(failure(() -> unmounted.access(() -> unmounted.create(ID, "a.qsnap"))))
        .isEqualTo(ErrorCode.BACKUP_STORE_NOT_FOUND);
  }

  /** As the command line does, without a cluster. */
  @Test
  void aStoreIsOpenedAsAService(@TempDir Path keys) throws IOException {
    Path keyFile = Files.writeString(keys.resolve("backup.key"), TestKeys.TEXT);
    write(ID, "2026-12-31T00:00:00Z");
    StoredBackups backups =
        ServiceLoader.load(StoredBackups.Opener.class)
            .findFirst()
            .orElseThrow()
            .open(Optional.empty(), Optional.of(directory), Optional.of(keyFile));
    assertThat(backups.list()).containsExactly(backups.verify(ID));
  }

  @Test
  void aFullStoreSaysSo() throws IOException {
    Path full = Path.of("/dev/full");
    Files.createDirectories(directory.resolve(ID));
    Files.createSymbolicLink(directory.resolve(ID).resolve("a.qsnap.tmp"), full);
    assertThat(failure(() -> store.access(() -> write(store, ID, "a.qsnap", "more than nothing"))))
        .isEqualTo(ErrorCode.BACKUP_STORE_FULL);
  }

  @Test
  void anEncryptedFileWhoseHeaderCanNotBeWrittenIsRemoved() throws IOException {
    Path home = Files.createDirectories(directory.resolve(ID));
    Files.createSymbolicLink(home.resolve("a.qsnap.tmp"), Path.of("/dev/full"));
    BackupStore sealed = store(directory, MasterKeySource.text(MasterKeys.newKey()));
    assertThat(failure(() -> sealed.access(() -> sealed.create(ID, "a.qsnap"))))
        .isEqualTo(ErrorCode.BACKUP_STORE_FULL);
    assertThat(store.files().list(ID)).isEmpty();
  }

  @Test
  void aDirectoryThatTheNodeMayNotAccessSaysSo() {
    assertThat(store.files().codeOf(new AccessDeniedException("/backups")))
        .isEqualTo(ErrorCode.BACKUP_STORE_DENIED);
  }

  @Test
  void encryptedFilesNeedTheirKeyAndPlace() throws IOException {
    MasterKeySource key = MasterKeySource.text(MasterKeys.newKey());
    BackupStore sealed = store(directory, key);
    byte[] content = new byte[3 << 20];
    new Random(1).nextBytes(content);
    for (String file : List.of("a.qsnap", "b.qsnap")) {
      try (BackupFile out = sealed.create(ID, file)) {
        out.write(content);
        out.commit();
        assertThat(out.size()).isGreaterThan(content.length);
        assertThat(out.sha256())
            .isEqualTo(Sha256.of(Files.readAllBytes(directory.resolve(ID).resolve(file))));
      }
    }
    assertThat(content(key, "a.qsnap")).isEqualTo(content);

    MasterKeySource other = MasterKeySource.text(MasterKeys.newKey());
    for (MasterKeySource wrong : List.of(other, MasterKeySource.NONE)) {
      assertThat(failure(() -> content(wrong, "a.qsnap"))).isEqualTo(ErrorCode.BACKUP_KEY_UNKNOWN);
    }
    Files.move(
        directory.resolve(ID).resolve("b.qsnap"),
        directory.resolve(ID).resolve("a.qsnap"),
        StandardCopyOption.REPLACE_EXISTING);
    assertThat(failure(() -> content(key, "a.qsnap"))).isEqualTo(ErrorCode.BACKUP_DAMAGED);
  }

  @Test
  void aFileThatCanNotBeDecryptedIsClosed() throws IOException {
    write(store(directory, MasterKeySource.text(MasterKeys.newKey())), ID, "a.qsnap", "keys");
    Encryption withoutKey = new Encryption(MasterKeySource.NONE);
    try (var file = Files.newByteChannel(directory.resolve(ID).resolve("a.qsnap"))) {
      assertThat(failure(() -> withoutKey.decrypt(file, ID + "/a.qsnap")))
          .isEqualTo(ErrorCode.BACKUP_KEY_UNKNOWN);
      assertThat(file.isOpen()).isFalse();
    }
  }

  private byte[] content(MasterKeySource key, String file) throws IOException {
    Encryption encryption = new Encryption(key);
    try (var in =
        encryption
            .decrypt(Files.newByteChannel(directory.resolve(ID).resolve(file)), ID + "/" + file)
            .plaintext()) {
      return Channels.newInputStream(in).readAllBytes();
    }
  }

  private static BackupStore store(Path directory, MasterKeySource keys) {
    return new BackupStore(new BackupConfig(Optional.of(directory), Optional.empty(), keys));
  }

  @Test
  void largeManifestsAreNotAllCached() {
    List<BackupInfo.Tenant> tenants =
        Collections.nCopies(10_000, new BackupInfo.Tenant("acme", 3, 1));
    for (int i = 0; i < 8; i++) {
      store.complete(
          new BackupInfo(
              BackupInfo.FORMAT,
              "b" + i,
              "c",
              "system",
              0,
              "2026-12-31T00:00:00Z",
              0,
              0,
              false,
              List.of(),
              tenants),
          Map.of());
    }
    Set<BackupInfo> first = Collections.newSetFromMap(new IdentityHashMap<>());
    first.addAll(store.list());

    assertThat(first.size()).isEqualTo(8);
    assertThat(store.list().stream().filter(first::contains).count()).isLessThanOrEqualTo(6);
  }
}
