package io.quorate.storage.background.backup.transfer;

import static io.quorate.storage.background.backup.transfer.ForgedFile.SHARDS;
import static io.quorate.storage.background.backup.transfer.ForgedFile.TENANT;
import static io.quorate.storage.background.backup.transfer.ForgedFile.bytes;
import static io.quorate.storage.background.backup.transfer.ForgedFile.storeKey;
import static io.quorate.storage.background.backup.transfer.ForgedFile.version;
import static io.quorate.storage.background.backup.transfer.TransferRunnerTest.fails;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.StorageQuota;
import io.quorate.model.backup.BackupOwners;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.RevisionLimits;
import io.quorate.storage.background.backup.transfer.FileCluster.Sender;
import io.quorate.storage.data.apply.state.KeptRow;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Files that an owner has made up. All their checksums are right. */
class ForgedUploadTest {
  private static final String KEY = MasterKeys.newKey();
  private static final Sender SHOP = Sender.owner("shop", 8);
  private static final byte[] K = bytes("k");

  private final ForgedFile file = new ForgedFile().put("k", bytes("value"));
  private FileCluster cluster;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    MasterKeySource keys = MasterKeySource.text(MasterKeys.newKey());
    cluster = new FileCluster("c1", directory, keys, TransferRunner.IDLE_TIMEOUT);
  }

  private static byte[] kept(byte[] name) {
    return StoreKeys.of(TENANT, StoreKeys.keptShard(Shards.shardOf(K, SHARDS)), name);
  }

  private static byte[] kept(long sequence) {
    return kept(KeptRow.of(K, sequence, version(K)).name());
  }

  private static Version by(String user, String apiKeyId) {
    return version(K).withStamp(new Stamp(1, 0, new Author(user, apiKeyId, 0)));
  }

  private static Named<Consumer<ForgedFile>> forgery(String name, Consumer<ForgedFile> change) {
    return Named.of(name, change);
  }

  static List<Named<Consumer<ForgedFile>>> forgeries() {
    Version older = version(K);
    Version newer = new Version(2, 1, 2, 0, 0, K);
    return List.of(
        forgery("another tenant's row", f -> f.row(storeKey(9, K), older)),
        forgery("a group's own row", f -> f.row(StoreKeys.ownKey(K), older)),
        forgery("the groups' own tenant", f -> f.tenant().put("tenant_id", 0)),
        forgery("a shard beyond the last", f -> f.row(StoreKeys.of(TENANT, SHARDS, K), older)),
        forgery("an empty key", f -> f.put("", K)),
        forgery("a long key", f -> f.put("k".repeat(Limits.MAX_KEY_BYTES + 1), K)),
        forgery("a large value", f -> f.put("k", new byte[Limits.MAX_VALUE_BYTES + 1])),
        forgery("a block that unpacks to much", f -> f.put("k", new byte[20 << 20])),
        forgery("two versions", f -> f.row(storeKey(TENANT, K), newer, older)),
        forgery(
            "an endless TTL",
            f -> f.row(storeKey(TENANT, K), new Version(1, 1, 1, 1L << 60, 0, K))),
        forgery("a long user", f -> f.row(storeKey(TENANT, K), by("u".repeat(400), ""))),
        forgery("a long API key id", f -> f.row(storeKey(TENANT, K), by("u", "k".repeat(100)))),
        forgery("a kept version without a name", f -> f.row(kept(new byte[0]), older)),
        forgery("a malformed kept version", f -> f.row(kept(K), older)),
        forgery("the last sequence number", f -> f.row(kept(Long.MAX_VALUE), older)),
        forgery(
            "too many kept versions",
            f -> IntStream.rangeClosed(0, KeptRow.MAX_ROWS).forEach(i -> f.row(kept(i), older))),
        forgery("a wrong count", f -> f.manifest.put("keys", 5)),
        forgery("a path", f -> f.firstPart().put("file", "../" + ForgedFile.ID + "/g1.qsnap")),
        forgery("the manifest as a part", f -> f.firstPart().put("file", "manifest.json")),
        forgery("a catalog", f -> f.firstPart().put("group_id", "meta")),
        forgery("a part twice", f -> f.manifest.withArray("parts").add(f.firstPart().deepCopy())),
        forgery(
            "a second tenant",
            f -> f.manifest.withArray("tenants").add(f.tenant().deepCopy().put("tenant_id", 9))),
        forgery("a group", f -> f.manifest.put("group", "g1")),
        forgery("three shards", f -> f.manifest.put("shards", 3)),
        forgery("no time", f -> f.manifest.put("created_at", "yesterday")),
        forgery("no tenant", f -> f.manifest.putNull("tenant")),
        forgery(
            "a rule beyond the limit",
            f ->
                f.tenant()
                    .putArray("keep_versions")
                    .addObject()
                    .put("prefix", "k")
                    .put("versions", 101)));
  }

  @ParameterizedTest
  @MethodSource("forgeries")
  void isRejectedAndLeavesNothing(Consumer<ForgedFile> forgery) throws IOException {
    forgery.accept(file);

    fails(ErrorCode.BACKUP_DAMAGED, () -> cluster.upload(SHOP, file.sealed(KEY, false), KEY));

    assertThat(cluster.uploads()).isEmpty();
  }

  @Test
  void keptVersionsAndTheLargestValueAreAccepted() throws IOException {
    file.put("large", new byte[Limits.MAX_VALUE_BYTES])
        .row(kept(1), version(K))
        .row(kept(2), version(K));

    assertThat(cluster.upload(SHOP, file.sealed(KEY, false), KEY).keys()).isEqualTo(2);
  }

  @Test
  void theLongestRealAuthorIsAccepted() throws IOException {
    String user = "t".repeat(64) + "/" + "u".repeat(Limits.MAX_USERNAME_LENGTH);
    file.row(storeKey(TENANT, bytes("other")), by(user, Integer.MAX_VALUE + "k" + "0".repeat(16)));

    assertThat(cluster.upload(SHOP, file.sealed(KEY, false), KEY).keys()).isEqualTo(2);
  }

  @Test
  void claimsOfIdentityAndPlacementAreDropped() throws IOException {
    cluster.put(new ForgedFile().put("genuine", K));
    BackupInfo genuine = cluster.store.read(ForgedFile.ID);
    file.manifest.put("created_at", "2999-01-01T00:00:00Z");
    file.manifest
        .putObject("upload")
        .put("backup_id", "b")
        .put("cluster_id", "c1")
        .put("authentic", true);
    file.tenant().putArray("reserved_groups").add("g2");
    file.firstPart().put("revision", 1L << 52);

    BackupInfo uploaded = cluster.upload(SHOP, file.sealed(KEY, true), KEY);

    assertThat(cluster.store.verify(ForgedFile.ID)).isEqualTo(genuine);
    assertThat(uploaded.clusterId()).isEqualTo("upload-c1");
    assertThat(BackupOwners.isMadeBy(uploaded, "c1")).isFalse();
    assertThat(BackupOwners.isOf(uploaded, "c1", "acme", TENANT)).isFalse();
    assertThat(BackupOwners.isOf(uploaded, "c1", "shop", 9)).as("a namesake").isFalse();
    assertThat(BackupOwners.isOf(uploaded, "c2", "shop", 8)).as("a shared store").isFalse();
    assertThat(BackupOwners.isOf(uploaded, "c1", "shop", 8)).isTrue();
    assertThat(uploaded.tenants()).containsExactly(new BackupInfo.Tenant("shop", TENANT, SHARDS));
    assertThat(uploaded.scheduled()).isFalse();
    assertThat(uploaded.createdAt()).isEqualTo("2027-01-15T08:00:00Z");
    assertThat(uploaded.parts().get(0).revision()).isEqualTo(RevisionLimits.IMPORT_FLOOR);
  }

  @Test
  void theBackupOfAGroupIsForAdmins() throws IOException {
    file.manifest.put("tenant", "system").put("shards", 0).put("group", "g1");

    fails(ErrorCode.PERMISSION_DENIED, () -> cluster.upload(SHOP, file.sealed(KEY, false), KEY));
    assertThat(cluster.upload(FileCluster.ADMIN, file.sealed(KEY, false), KEY).group())
        .isEqualTo("g1");
  }

  private void uploadWith(StorageQuota.Builder quota) throws IOException {
    cluster.upload(new Sender("shop", 8, quota.build()), file.sealed(KEY, false), KEY);
  }

  @Test
  void quotasApplyToTheUnpackedRows() throws IOException {
    file.put("zeros", new byte[100_000]);

    fails(ErrorCode.KEY_QUOTA_EXCEEDED, () -> uploadWith(StorageQuota.newBuilder().setMaxKeys(1)));
    fails(
        ErrorCode.STORAGE_QUOTA_EXCEEDED,
        () -> uploadWith(StorageQuota.newBuilder().setMaxBytes(100_000)));
    assertThat(cluster.uploads()).isEmpty();
    uploadWith(StorageQuota.newBuilder().setMaxKeys(2).setMaxBytes(100_011));
  }

  @Test
  void madeUpAuthorsCountAgainstTheQuota() {
    for (int i = 0; i < 2_000; i++) {
      Stamp stamp = new Stamp(1, 0, new Author("u".repeat(300), "", i));
      file.row(storeKey(TENANT, bytes("k" + i)), version(K).withStamp(stamp));
    }

    fails(
        ErrorCode.STORAGE_QUOTA_EXCEEDED,
        () -> uploadWith(StorageQuota.newBuilder().setMaxBytes(100_000)));
  }
}
