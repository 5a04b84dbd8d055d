package io.quorate.storage.background.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.admin.BackupInfo;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotMetadata;
import io.quorate.storage.data.snapshot.SnapshotWriter;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the readers of a store believe after its files were changed, removed or added. */
class StoreAuthenticationTest {
  private static final String KEY = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
  private static final String NEXT_KEY = "B" + KEY.substring(1);
  private static final String CLUSTER = "c1c2c3c4";
  private static final String FIRST = "acme-20261231-c1c2c3-1-h00000001";
  private static final String SECOND = "acme-20261231-c1c2c3-2-h00000002";
  private static final String PART = "g1-n1-1-2.qsnap";
  private static final String ARCHIVE = "archive.v2.c1c2c3.g1";
  private static final StoreTrust UPGRADING = new StoreTrust(false, CLUSTER, false);
  private static final StoreTrust SETTLED = new StoreTrust(true, "", false);

  @TempDir Path directory;

  /** A process that has just started, and so remembers nothing. */
  private BackupStore store(String keys, StoreTrust trust) {
    BackupStore store = new BackupStore(new DirectoryFiles(directory), MasterKeySource.text(keys));
    store.trust(trust);
    return store;
  }

  private InventoryWriter inventory(StoreTrust trust) {
    return new InventoryWriter(store(KEY, trust), trust);
  }

  @Test
  void aStoreThatMustNotBeChangedIsNotSearchedForAnInventory() {
    BackupStore store =
        new BackupStore(new DirectoryFiles(directory.resolve("absent")), MasterKeySource.text(KEY));
    store.guardChanges(name -> {
      throw ErrorCode.CONFLICT.error("this is a rehearsal");
    });

    // A search would report the missing directory.
    assertThatThrownBy(() -> new InventoryWriter(store, UPGRADING).take())
        .hasMessageContaining("this is a rehearsal");
  }

  private static BackupInfo manifest(String backupId, long sizeBytes) {
    return new BackupInfo(
        2,
        backupId,
        CLUSTER,
        "acme",
        1,
        "2026-12-31T00:00:00Z",
        1,
        sizeBytes,
        false,
        List.of(new BackupInfo.Part(PART, "g1", 0, 0, 1, 1, sizeBytes)),
        List.of(new BackupInfo.Tenant("acme", 7, 1)));
  }

  private static void backUp(BackupStore store, String backupId) throws IOException {
    var info = new SnapshotMetadata(backupId, "g1", 1, new Position(0, 0, 1, 1, 0, 0, 0));
    try (BackupFile file = store.create(backupId, PART);
        SnapshotWriter out =
            SnapshotWriter.create(file, info, true, BackgroundThrottle.unlimited(), () -> false)) {
      out.add(StoreKeys.of(7, 0, new byte[] {1}), List.of(new Version(1, 1, 1, 0, 0, new byte[1])));
      var _ = out.finish();
      store.complete(manifest(backupId, file.size()), Map.of(PART, file.sha256()));
    }
  }

  private void backUpAsReleased(String backupId) throws IOException {
    backUp(store(KEY, UPGRADING), backupId);
    removeMac(backupId);
  }

  private void backUpWithoutKey(String backupId) throws IOException {
    backUp(store(KEY, UPGRADING), backupId);
    TestKeys.removeEncryption(store(KEY, UPGRADING), directory.resolve(backupId));
  }

  private void removeMac(String backupId) throws IOException {
    edit(backupId, json -> json.replaceFirst(",\"mac\":\"\\w+\"", ""));
  }

  /** Edits a manifest, and corrects the checksums. */
  private void edit(String backupId, UnaryOperator<String> change) throws IOException {
    Path home = directory.resolve(backupId);
    Path manifest = home.resolve(BackupDirectory.MANIFEST);
    Files.writeString(manifest, change.apply(Files.readString(manifest)));
    Files.writeString(
        home.resolve("SHA256SUMS"), TestKeys.sum(manifest) + TestKeys.sum(home.resolve(PART)));
  }

  private static void assertFails(ErrorCode code, String reason, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(QuorateException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContaining(reason);
  }

  private static void assertRejected(BackupStore store, String backupId, String reason) {
    assertFails(ErrorCode.BACKUP_DAMAGED, reason, () -> store.read(backupId));
    assertUnusable(store, backupId, reason);
    assertThat(store.list()).extracting(BackupInfo::backupId).doesNotContain(backupId);
  }

  private static void assertUnusable(BackupStore store, String backupId, String reason) {
    assertFails(ErrorCode.BACKUP_DAMAGED, reason, () -> store.verify(backupId));
    assertFails(ErrorCode.BACKUP_DAMAGED, reason, () -> store.readForExport(backupId));
  }

  private static void assertUsable(BackupStore store, String backupId) {
    assertThat(store.list()).contains(store.verify(backupId), store.readForExport(backupId));
  }

  @ParameterizedTest
  @CsvSource({":\"acme\",:\"shop\"", "\"tenant_id\":7,\"tenant_id\":8", "false,true"})
  void aChangedManifestIsRejected(String before, String after) throws IOException {
    backUp(store(KEY, SETTLED), FIRST);
    assertUsable(store(KEY, SETTLED), FIRST);

    edit(FIRST, json -> json.replace(before, after));

    for (StoreTrust trust : List.of(SETTLED, UPGRADING, StoreTrust.OFFLINE)) {
      assertRejected(store(KEY, trust), FIRST, "were changed");
    }
  }

  @Test
  void aPartOfAnotherBackupIsRejected() throws IOException {
    backUp(store(KEY, SETTLED), FIRST);
    backUpWithoutKey(SECOND);

    Files.copy(
        directory.resolve(SECOND).resolve(PART),
        directory.resolve(FIRST).resolve(PART),
        StandardCopyOption.REPLACE_EXISTING);

    // A restore reads the parts again after it has verified them.
    assertFails(
        ErrorCode.BACKUP_DAMAGED, "not encrypted", () -> store(KEY, SETTLED).open(FIRST, PART));
    edit(FIRST, json -> json);
    assertRejected(store(KEY, SETTLED), FIRST, "were changed");
  }

  @Test
  void removingTheMacAndTheInventoryOpensTheStoreForNobody() throws IOException {
    backUp(store(KEY, SETTLED), FIRST);
    backUpAsReleased(SECOND);

    removeMac(FIRST);

    for (StoreTrust trust : List.of(SETTLED, StoreTrust.NEW_CLUSTER, StoreTrust.OFFLINE)) {
      assertRejected(store(KEY, trust), FIRST, "not authenticated");
      assertRejected(store(KEY, trust), SECOND, "not authenticated");
    }
    inventory(StoreTrust.NEW_CLUSTER).take();
    assertThat(store(KEY, SETTLED).list()).isEmpty();
    assertUnusable(store(KEY, UPGRADING), FIRST, "lost its MAC");
    assertFails(ErrorCode.BACKUP_DAMAGED, "lost its MAC", () -> inventory(SETTLED).accept(FIRST));
  }

  @Test
  void aPartCanNotPassAsOneOfTheEarlierFormat() throws IOException {
    backUp(store(KEY, SETTLED), FIRST);
    Path part = directory.resolve(FIRST).resolve(PART);
    byte[] bytes = Files.readAllBytes(part);

    bytes[7] = 1;
    Files.write(part, bytes);
    removeMac(FIRST);

    assertUnusable(store(KEY, StoreTrust.NEW_CLUSTER), FIRST, "header is changed");
  }

  @Test
  void theInventoryKeepsReleasedBackupsAndAdmitsNoFurtherOne() throws IOException {
    backUpAsReleased(FIRST);
    assertUsable(store(KEY, StoreTrust.NEW_CLUSTER), FIRST);

    inventory(StoreTrust.NEW_CLUSTER).take();
    backUpAsReleased(SECOND);

    for (StoreTrust trust : List.of(SETTLED, StoreTrust.NEW_CLUSTER, StoreTrust.OFFLINE)) {
      assertUsable(store(KEY, trust), FIRST);
      assertRejected(store(KEY, trust), SECOND, "quorate backup accept " + SECOND);
    }
    inventory(SETTLED).accept(SECOND);
    assertUsable(store(KEY, SETTLED), SECOND);
    edit(FIRST, json -> json.replace("false", "true"));
    assertRejected(store(KEY, SETTLED), FIRST, "not authenticated");
  }

  @Test
  void anUpgradeListsItsBackupsAlthoughAnotherClusterHasTakenAnInventory() throws IOException {
    inventory(StoreTrust.NEW_CLUSTER).take();
    backUpAsReleased(FIRST);

    inventory(UPGRADING).take();

    assertUsable(store(KEY, SETTLED), FIRST);
  }

  @Test
  void aReleasedManifestMustAgreeWithItsIdAndItsRows() throws IOException {
    backUpAsReleased(FIRST);
    backUpAsReleased(SECOND);

    edit(FIRST, json -> json.replace(":\"acme\"", ":\"shop\""));
    edit(SECOND, json -> json.replace("\"tenant_id\":7", "\"tenant_id\":8"));
    inventory(UPGRADING).take();

    assertRejected(store(KEY, SETTLED), FIRST, "contradicts its id");
    assertUnusable(store(KEY, SETTLED), SECOND, "keys of another tenant");
  }

  @Test
  void aClusterThatAlwaysHadAKeyTakesAnUnencryptedBackupOnlyOnRequest() throws IOException {
    backUpWithoutKey(FIRST);
    archiveWithoutKey(10);
    assertRejected(store(KEY, StoreTrust.NEW_CLUSTER), FIRST, "not authenticated");

    inventory(StoreTrust.NEW_CLUSTER).take();

    assertRejected(store(KEY, SETTLED), FIRST, "not authenticated");
    assertFails(ErrorCode.BACKUP_DAMAGED, "not encrypted", () -> archived(10));
    inventory(SETTLED).accept(FIRST);
    assertUsable(store(KEY, SETTLED), FIRST);
    assertThat(archived(10)).isEqualTo("changes");
  }

  @Test
  void aClusterThatGetsAKeyKeepsItsEarlierFilesOnly() throws IOException {
    backUpWithoutKey(FIRST);
    archiveWithoutKey(10);

    inventory(UPGRADING).take();
    backUpWithoutKey(SECOND);
    archiveWithoutKey(11);

    assertUsable(store(KEY, SETTLED), FIRST);
    assertThat(archived(10)).isEqualTo("changes");
    assertRejected(store(KEY, SETTLED), SECOND, "not authenticated");
    assertFails(ErrorCode.BACKUP_DAMAGED, "not encrypted", () -> archived(11));
  }

  static String segment(long endMs, long revision) {
    return String.format(
        Locale.ROOT, "%013d.%013d.0.%016x.%d.%016x.qseg", endMs, 0, 0, revision, 0);
  }

  private void archiveWithoutKey(long revision) throws IOException {
    Path home = Files.createDirectories(directory.resolve(ARCHIVE));
    Files.writeString(home.resolve(segment(1, revision)), "changes");
  }

  private String archived(long revision) throws IOException {
    return content(ARCHIVE, segment(1, revision));
  }

  private String content(String home, String name) throws IOException {
    try (InputStream in = Channels.newInputStream(store(KEY, SETTLED).decrypt(home, name))) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @Test
  void theInventoryIsWrittenAgainAndFollowsTheKey() throws IOException {
    backUpWithoutKey(FIRST);
    BackupStore leader = store(KEY, UPGRADING);
    new InventoryWriter(leader, UPGRADING).take();
    leader.files().deleteDirectory(InventoryFile.DIRECTORY);
    assertRejected(store(KEY, SETTLED), FIRST, "not authenticated");

    leader.useKeys(MasterKeySource.text(NEXT_KEY + "\n" + KEY));
    new InventoryWriter(leader, SETTLED).keep();

    assertUsable(store(NEXT_KEY, SETTLED), FIRST);
  }

  @Test
  void aBackupWhoseKeyIsMissingIsListedOnlyForStaff() throws IOException {
    backUp(store(NEXT_KEY, SETTLED), FIRST);
    BackupStore store = store(KEY, SETTLED);

    assertThat(store.list()).hasSize(1);
    assertThat(store.newest("acme", 10)).isEmpty();
    assertFails(ErrorCode.BACKUP_KEY_UNKNOWN, "further line", () -> store.read(FIRST));
  }

  @Test
  void aRetiredKeyDoesNotVouchForPartsUnderTheCurrentOne() throws IOException {
    BackupStore store = store(NEXT_KEY + "\n" + KEY, SETTLED);
    backUp(store, FIRST);
    BackupInfo backup = store.read(FIRST);
    Map<String, String> sums = store.sums(FIRST);

    removeMac(FIRST);
    edit(FIRST, json -> signed(backup, json, sums));

    assertUnusable(store, FIRST, "no MAC under the key of");
  }

  private static String signed(BackupInfo backup, String json, Map<String, String> sums) {
    MasterKeys keys = MasterKeys.parse(KEY);
    return new String(
        Manifest.sign(backup, json.getBytes(UTF_8), sums, keys, keys.keyIds()), UTF_8);
  }

  @Test
  void theFormatsAreStable() throws IOException {
    assertThat(signed(manifest(FIRST, 1), "{\"format\":2}", Map.of(PART, "00")))
        .isEqualTo(
            "{\"format\":2,\"mac\":\"01630dcd2966c43366f8ff059f76cfb3fa56f4b6cffb2439fc44dc3c9b559bf9404a3297b0a916dcb6\"}");
    byte[] file =
        Inventory.of(Set.of("00"), Set.of("b"), Map.of("a", 1L)).encode(MasterKeys.parse(KEY));
    assertThat(HexFormat.of().formatHex(file, 0, 41))
        .isEqualTo(
            "01630dcd2966c43366c0b5c749cdd7480537509b09aeff076685be25912b2d7673b312f3fa9241cea9");
    assertThat(new String(file, 41, file.length - 41, UTF_8))
        .isEqualTo(
            "{\"format\":1,\"manifests\":[\"00\"],\"unencrypted\":[\"b\"],\"archives\":{\"a\":1}}");

    Path home = Files.createDirectories(directory.resolve("b"));
    Files.write(
        home.resolve("a.qsnap"),
        HexFormat.of()
            .parseHex(
                "515345414c00000201630dcd2966c4336600000000000000000000000009bbb2d9b22b84ba0fafae"
                    + "321f2b969ed54451542f8667288799b484c2f85a510670841fd9b251320238c99a7ed26e7e280909"
                    + "09090909090909090909090909090909090909090909090909090909090905050505050505f7ecc3"
                    + "c6ecbcf2f255f2d7a3e46e4dd646edf980"));
    assertThat(content("b", "a.qsnap")).isEqualTo("keys");
  }
}
