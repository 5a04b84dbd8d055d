package io.quorate.storage.background.backup.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.admin.BackupInfo;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.background.backup.store.BackupFile;
import io.quorate.storage.background.backup.store.BackupLedger;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotMetadata;
import io.quorate.storage.data.snapshot.SnapshotWriter;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupCheckTest {
  private static final String ID = "acme-1";
  private static final String FILE = "g1-n1-1-2.qsnap";
  private static final int TENANT = 7;
  private static final int SHARDS = 4;

  @TempDir Path directory;
  private BackupStore store;
  private long nowMs = 1_800_000_000_000L;

  @BeforeEach
  void open() {
    store =
        new BackupStore(new DirectoryFiles(directory), MasterKeySource.text(MasterKeys.newKey()));
    store.keepLedger(() -> nowMs++);
  }

  private static byte[] row(int tenantId, String key, int shardsAway) {
    byte[] name = key.getBytes(StandardCharsets.UTF_8);
    return StoreKeys.of(tenantId, (Shards.shardOf(name, SHARDS) + shardsAway) % SHARDS, name);
  }

  /** Completes a backup whose checksums are right, whatever its rows are. */
  private void backUp(long listedKeys, byte[] storeKey) throws IOException {
    var info = new SnapshotMetadata(ID, "g1", nowMs, new Position(0, 0, 1, 1, 0, 0, 0));
    try (BackupFile file = store.create(ID, FILE);
        SnapshotWriter out =
            SnapshotWriter.create(file, info, true, BackgroundThrottle.unlimited(), () -> false)) {
      out.add(storeKey, List.of(new Version(1, 1, 1, 0, 0, new byte[] {1})));
      var _ = out.finish();
      var part = new BackupInfo.Part(FILE, "g1", 0, SHARDS - 1, 1, listedKeys, file.size());
      store.complete(
          new BackupInfo(
              2,
              ID,
              "c1",
              "acme",
              SHARDS,
              Instant.ofEpochMilli(nowMs).toString(),
              listedKeys,
              file.size(),
              false,
              List.of(part),
              List.of(new BackupInfo.Tenant("acme", TENANT, SHARDS))),
          Map.of(FILE, file.sha256()));
    }
  }

  private BackupInfo check() {
    return new BackupCheck(store, BackgroundThrottle.unlimited(), () -> false).run(ID);
  }

  private void assertDamaged(String reason) {
    assertThatThrownBy(this::check)
        .isInstanceOfSatisfying(
            QuorateException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BACKUP_DAMAGED))
        .hasMessageContaining(reason);
  }

  @Test
  void theLedgerHasTheLastResultInOneFile() throws IOException {
    backUp(1, row(TENANT, "a", 0));
    assertThat(store.files().list(BackupLedger.DIRECTORY))
        .containsExactly("acme-1.complete.1800000000000");
    Path part = directory.resolve(ID).resolve(FILE);
    byte[] intact = Files.readAllBytes(part);

    Files.write(part, Arrays.copyOf(intact, intact.length - 1));
    assertDamaged("fails its checksum");
    assertThat(store.files().list(BackupLedger.DIRECTORY))
        .containsExactly("acme-1.damaged.1800000000001");
    assertThat(store.ledger().detail(store.ledger().of(ID).orElseThrow())).contains(FILE);

    Files.write(part, intact);
    assertThat(check().keys()).isOne();
    assertThat(store.files().list(BackupLedger.DIRECTORY))
        .containsExactly("acme-1.passed.1800000000002");

    store.delete(ID);
    assertThat(store.files().list(BackupLedger.DIRECTORY)).isEmpty();
  }

  @Test
  void aCompletedBackupWithoutAManifestIsDamagedUntilItIsDeleted() throws IOException {
    backUp(1, row(TENANT, "a", 0));
    store.files().deleteDirectory(ID);
    assertDamaged("manifest.json is missing");

    store.delete(ID);
    assertThatThrownBy(this::check).hasMessageContaining("there is no backup");
  }

  @Test
  void aKeyInAnotherShardWouldNotBeRestored() throws IOException {
    backUp(1, row(TENANT, "a", 1));
    assertDamaged("does not belong there");
    assertThat(store.ledger().of(ID).orElseThrow().state()).isEqualTo(BackupLedger.State.DAMAGED);
  }

  @Test
  void aTenantsBackupHasNoKeysOfOthers() throws IOException {
    backUp(1, row(TENANT + 1, "a", 0));
    assertDamaged("does not belong there");
  }

  @Test
  void theKeysAreCounted() throws IOException {
    backUp(2, row(TENANT, "a", 0));
    assertDamaged("has 1 keys, not 2");
  }

  @Test
  void nothingIsWrittenUnderAKeyThatOtherNodesLack() throws IOException {
    store.acceptKeys(List.of("0123456789abcdef"));
    assertThatThrownBy(() -> backUp(1, row(TENANT, "a", 0)))
        .hasMessageContaining("other nodes lack");
    assertThat(store.files().directories()).isEmpty();

    store.acceptKeys(store.keyIds());
    backUp(1, row(TENANT, "a", 0));
    assertThat(store.keyIdOf(ID, FILE)).contains(store.keyIds().get(0));
  }
}
