package io.quorate.storage.background.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.client.admin.BackupInfo;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/**
 * The contract of a backup store. Its subclasses are not nested, because Maven skips nested
 * classes.
 */
public abstract class BackupStoreTest {

  static final String ID = "acme-20261231-3f9a1c-12";

  /** Where the store's files are. */
  Path directory;

  BackupStore store;

  @Test
  void aBackupExistsOnceItIsComplete() throws IOException {
    write(store, ID, "g1-n1-1.qsnap", "written, and then its leader lost");
    assertThat(store.list()).isEmpty();
    assertThat(failure(() -> store.read(ID))).isEqualTo(ErrorCode.BACKUP_NOT_FOUND);
    Files.writeString(directory.resolve(ID).resolve("g2-n1-1.qsnap.tmp"), "its node crashed");

    write(ID, "2026-12-31T00:00:00Z");
    write("acme-20261230-3f9a1c-9", "2026-12-30T00:00:00Z");
    assertThat(store.list())
        .extracting(BackupInfo::backupId)
        .containsExactly(ID, "acme-20261230-3f9a1c-9");
    assertThat(files(ID))
        .containsExactly("SHA256SUMS", "g1-n2-2.qsnap", "g2-n3-3.qsnap", "manifest.json");

    store.delete(ID);
    assertThat(store.list()).hasSize(1);
    assertThat(directory.resolve(ID)).doesNotExist();
  }

  /** Each overwrites one of the other's two files. */
  @Test
  void twoLeadersThatCompleteABackupAtOnceLeaveItWhole() throws IOException {
    write(ID, "2026-12-31T00:00:00Z");
    Path sums = directory.resolve(ID).resolve("SHA256SUMS");
    byte[] first = Files.readAllBytes(sums);
    Files.delete(directory.resolve(ID).resolve("manifest.json"));
    write(ID, "2026-12-31T00:00:01Z");
    Files.write(sums, first);
    assertThat(failure(() -> store.read(ID))).isEqualTo(ErrorCode.BACKUP_DAMAGED);

    write(ID, "2026-12-31T00:00:00Z");
    assertThat(store.verify(ID).createdAt()).isEqualTo("2026-12-31T00:00:00Z");
  }

  /** A cluster whose disks were rolled back repeats job ids. */
  @Test
  void anotherBackupWithTheSameIdIsNotTakenForTheNewOne() throws IOException {
    write(ID, "2026-12-31T00:00:00Z");
    assertThatThrownBy(() -> write(ID, "2026-12-31T01:00:00Z"))
        .hasMessageContaining("the store has another backup");
  }

  @Test
  void aStoreWithoutTheClustersMarkerIsRejected() throws IOException {
    String storeId = store.identify();
    assertThat(store.identify()).isEqualTo(storeId);
    assertThat(directory.resolve("quorate.store/identity"))
        .hasContent("quorate-backup-store 1 " + storeId + "\n");
    store.expect(storeId);
    store.requireIdentity();
    assertThat(store.list()).isEmpty();

    store.files().deleteDirectory("quorate.store");
    assertThat(failure(store::requireIdentity)).isEqualTo(ErrorCode.BACKUP_STORE_MISMATCH);
    assertThat(store.identify()).isNotEqualTo(storeId);
    assertThat(failure(store::requireIdentity)).isEqualTo(ErrorCode.BACKUP_STORE_MISMATCH);
  }

  /** What format 2 is. */
  @Test
  void filesAreAsDocumented() throws IOException {
    write(ID, "2026-12-31T00:00:00Z");
    Path home = directory.resolve(ID);
    assertThat(Files.readString(home.resolve("manifest.json")))
        .startsWith(
            "{\"format\":2,\"backup_id\":\"acme-20261231-3f9a1c-12\",\"cluster_id\":\"c\","
                + "\"tenant\":\"acme\",\"shards\":2,\"created_at\":\"2026-12-31T00:00:00Z\","
                + "\"keys\":3,\"size_bytes\":9,\"scheduled\":false,\"parts\":[{\"file\":\"g1-n2-2.qsnap\","
                + "\"group_id\":\"g1\",\"first_shard\":0,\"last_shard\":0,\"revision\":7,\"keys\":1,"
                + "\"size_bytes\":4},{\"file\":\"g2-n3-3.qsnap\",\"group_id\":\"g2\","
                + "\"first_shard\":1,\"last_shard\":1,\"revision\":8,\"keys\":2,\"size_bytes\":5}],"
                + "\"tenants\":[{\"name\":\"acme\",\"tenant_id\":3,\"shards\":2,\"groups\":[]}],\"group\":null,"
                + "\"state_at\":null,\"history\":[],\"mac\":\"");
    assertThat(Files.readAllLines(home.resolve("SHA256SUMS")))
        .contains(TestKeys.sum(home.resolve("g1-n2-2.qsnap")).strip())
        .hasSize(3);
  }

  @Test
  void everyChangedByteIsFound() throws IOException {
    write(ID, "2026-12-31T00:00:00Z");
    for (String name : files(ID)) {
      Path file = directory.resolve(ID).resolve(name);
      byte[] bytes = Files.readAllBytes(file);
      // Each request to a bucket takes a while.
      for (int i = 0; i < bytes.length; i += this instanceof S3BackupStoreTest ? 37 : 1) {
        byte[] changed = bytes.clone();
        changed[i] ^= 1;
        Files.write(file, changed);
        assertThat(verification()).as("byte %s of %s", i, name).isNotNull();
      }
      Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
      assertThat(verification()).as("truncated " + name).isNotNull();
      Files.delete(file);
      assertThat(verification()).as("deleted " + name).isNotNull();
      Files.write(file, bytes);
      assertThat(store.verify(ID).keys()).isEqualTo(3);
    }
  }

  /** A large backup is read for minutes, and other jobs of the node wait for that. */
  @Test
  void aVerificationEndsWhenItIsCancelled() throws IOException {
    write(ID, "2026-12-31T00:00:00Z");
    AtomicInteger asked = new AtomicInteger();
    assertThatThrownBy(() ->
            store.verify(ID, BackgroundThrottle.unlimited(), () -> asked.incrementAndGet() == 1))
        .isInstanceOf(CancellationException.class);
    assertThat(asked).hasValue(1);
  }

  @Test
  void filesOfAnotherBackupAreFound() throws IOException {
    write(ID, "2026-12-31T00:00:00Z");
    write("other", "2026-12-30T00:00:00Z");
    for (String name : List.of("manifest.json", "SHA256SUMS")) {
      byte[] own = Files.readAllBytes(directory.resolve(ID).resolve(name));
      Files.write(
          directory.resolve(ID).resolve(name),
          Files.readAllBytes(directory.resolve("other").resolve(name)));
      assertThat(verification()).as(name).isEqualTo(ErrorCode.BACKUP_DAMAGED);
      Files.write(directory.resolve(ID).resolve(name), own);
    }
    DurableFiles.deleteTree(directory.resolve(ID));
    Files.move(directory.resolve("other"), directory.resolve(ID));
    assertThat(verification()).isEqualTo(ErrorCode.BACKUP_DAMAGED);
  }

  @Test
  void whatCanNotBeUsedSaysWhy() throws IOException {
    for (String id : List.of("../" + ID, "..", "", "a/b", "/etc", "Ä", "a".repeat(129))) {
      assertThat(failure(() -> store.read(id))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
      assertThat(failure(() -> store.delete(id))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }

    write(ID, "2026-12-31T00:00:00Z");
    Path manifest = directory.resolve(ID).resolve("manifest.json");
    Files.writeString(
        manifest, Files.readString(manifest).replace("\"format\":2", "\"format\":3,\"new\":{}"));
    assertThat(failure(() -> store.read(ID))).isEqualTo(ErrorCode.BACKUP_FORMAT_UNKNOWN);
    assertThat(store.list()).isEmpty();
  }

  private ErrorCode verification() {
    return failure(() -> store.verify(ID));
  }

  public static ErrorCode failure(ThrowingCallable work) {
    QuorateException failure = catchThrowableOfType(QuorateException.class, work);
    return failure == null ? null : failure.code();
  }

  private List<String> files(String backupId) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve(backupId))) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  public void write(String backupId, String createdAt) throws IOException {
    byte[] first = write(store, backupId, "g1-n2-2.qsnap", "keys");
    byte[] second = write(store, backupId, "g2-n3-3.qsnap", "keys!");
    store.complete(
        new BackupInfo(
            BackupInfo.FORMAT,
            backupId,
            "c",
            "acme",
            2,
            createdAt,
            3,
            9,
            false,
            List.of(
                new BackupInfo.Part("g1-n2-2.qsnap", "g1", 0, 0, 7, 1, 4),
                new BackupInfo.Part("g2-n3-3.qsnap", "g2", 1, 1, 8, 2, 5)),
            List.of(new BackupInfo.Tenant("acme", 3, 2))),
        Map.of("g1-n2-2.qsnap", first, "g2-n3-3.qsnap", second));
  }

  /** Writes a file and returns its digest. */
  public static byte[] write(BackupStore store, String backupId, String name, String content)
      throws IOException {
    try (BackupFile file = store.create(backupId, name)) {
      file.write(content.getBytes(StandardCharsets.UTF_8));
      file.commit();
      return file.sha256();
    }
  }
}
