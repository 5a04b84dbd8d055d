package io.quorate.storage.background.backup.transfer;

import static io.quorate.storage.background.backup.transfer.FileCluster.ADMIN;
import static io.quorate.storage.background.backup.transfer.ForgedFile.ID;
import static io.quorate.storage.background.backup.transfer.ForgedFile.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.TransferRequest;
import io.quorate.model.backup.BackupOwners;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.Await;
import io.quorate.storage.background.backup.store.StoreTrust;
import io.quorate.storage.background.backup.store.TestKeys;
import io.quorate.storage.background.backup.transfer.FileCluster.Sender;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Genuine files on their way out of one cluster and into another. */
class TransferRunnerTest {
  private static final String KEY = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
  private static final Sender ACME = Sender.owner("acme", ForgedFile.TENANT);
  private static final Sender SHOP = Sender.owner("shop", 8);

  @TempDir Path directory;
  private FileCluster home;
  private FileCluster other;

  @BeforeEach
  void backUp() throws IOException {
    home = cluster("c1", MasterKeySource.text(MasterKeys.newKey()), TransferRunner.IDLE_TIMEOUT);
    other = cluster("c2", MasterKeySource.text(MasterKeys.newKey()), TransferRunner.IDLE_TIMEOUT);
    home.put(small());
  }

  @AfterEach
  void stop() {
    home.transfers.stop();
    other.transfers.stop();
  }

  private FileCluster cluster(String id, MasterKeySource keys, Duration idle) throws IOException {
    return new FileCluster(id, directory.resolve(id), keys, idle);
  }

  private static ForgedFile small() {
    return new ForgedFile().put("greeting", bytes("a secret value"));
  }

  private static ForgedFile large() {
    ForgedFile backup = new ForgedFile();
    for (int i = 0; i < 5; i++) {
      byte[] value = new byte[500_000];
      new Random(i).nextBytes(value);
      backup.put("key" + i, value);
    }
    return backup;
  }

  static void fails(ErrorCode code, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            QuorateException.class, e -> assertThat(e.code()).as(e.detail()).isEqualTo(code));
  }

  private static String keys(FileCluster cluster, String backupId) {
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    cluster.store.extract(backupId, "", lines);
    return lines.toString(StandardCharsets.UTF_8);
  }

  @Test
  void aFileOfSeveralPiecesTakesATenantToAClusterWithAnotherKey() throws IOException {
    home.store.delete(ID);
    home.put(large());

    BackupInfo uploaded = other.upload(SHOP, home.download(ID, KEY), KEY);

    assertThat(keys(other, uploaded.backupId())).isEqualTo(keys(home, ID));
    assertThat(other.store.list()).containsExactly(uploaded);
    assertThat(other.store.files().list(uploaded.backupId()))
        .containsExactly("SHA256SUMS", ForgedFile.PART, "manifest.json");
    assertThat(other.store.keyIdOf(uploaded.backupId(), ForgedFile.PART))
        .contains(other.store.keyIds().get(0));
    assertThat(other.audited).extracting(AuditEvent::getResult).containsExactly("ok");
  }

  /** These bytes never change. */
  @Test
  void readsFormatOne() throws IOException {
    try (InputStream golden = TransferRunnerTest.class.getResourceAsStream("format-1.qbackup")) {
      BackupInfo uploaded = other.upload(ADMIN, Objects.requireNonNull(golden).readAllBytes(), KEY);

      assertThat(keys(other, uploaded.backupId()))
          .isEqualTo("{\"key\":\"greeting\",\"value\":\"a secret value\"}\n");
    }
  }

  @Test
  void aDamagedPartFailsTheDownload() throws IOException {
    FileCluster plain = cluster("c3", TestKeys.KEY, TransferRunner.IDLE_TIMEOUT);
    ForgedFile backup = small();
    backup.manifest.put("cluster_id", "c1c1c1");
    plain.put(backup);
    TestKeys.removeEncryption(plain.store, plain.directory.resolve(ID));
    plain.store.trust(StoreTrust.OFFLINE);
    assertThat(plain.download(ID, KEY)).isNotEmpty();
    for (FileCluster cluster : new FileCluster[] {home, plain}) {
      Path part = cluster.directory.resolve(ID).resolve(ForgedFile.PART);
      byte[] stored = Files.readAllBytes(part);
      stored[stored.length - 50] ^= 1;
      Files.write(part, stored);

      fails(ErrorCode.BACKUP_DAMAGED, () -> cluster.download(ID, KEY));
    }
  }

  @Test
  void everyChangedByteAndEveryTruncationIsRejected() throws IOException {
    byte[] file = home.download(ID, KEY);
    for (int at = 0; at < file.length; at += at < 130 || at > file.length - 50 ? 1 : 41) {
      byte[] changed = file.clone();
      changed[at] ^= 2;
      byte[] cut = Arrays.copyOf(file, at + 1);
      for (byte[] damaged :
          at + 1 < file.length ? new byte[][] {changed, cut} : new byte[][] {changed}) {
        assertThatThrownBy(() -> other.upload(SHOP, damaged, KEY))
            .as("at " + at)
            .isInstanceOfSatisfying(
                QuorateException.class, e -> assertThat(e.code().code()).startsWith("backup_"));
      }
    }
    assertThat(other.uploads()).isEmpty();
  }

  @Test
  void aFileNeedsItsKey() {
    fails(ErrorCode.BACKUP_KEY_UNKNOWN, () -> other.upload(ADMIN, home.download(ID, ""), ""));
    fails(ErrorCode.BACKUP_KEY_UNKNOWN, () -> home.upload(ACME, home.download(ID, KEY), ""));
  }

  @Test
  void anUploadTellsAWrongKeyFromAMissingOne() {
    byte[] file = home.download(ID, KEY);
    assertThatThrownBy(() -> other.upload(ADMIN, file, ""))
        .hasMessageContaining("no key was given");
    assertThatThrownBy(() -> other.upload(ADMIN, file, MasterKeys.newKey()))
        .hasMessageContaining("the given key is wrong");
  }

  @Test
  void theKeyOfALostClusterOpensItsFiles() throws IOException {
    byte[] file = small().sealed(KEY, true);
    assertThatThrownBy(() -> other.upload(ADMIN, file, ""))
        .hasMessageContaining("the backup key of the cluster that made it");
    assertThat(other.upload(ADMIN, file, KEY).keys()).isOne();
  }

  @Test
  void aGroupsBackupIsDownloadedOnlyWithTheClustersKey() throws IOException {
    ForgedFile ofGroup = small();
    ofGroup.manifest.put("tenant", "system").put("shards", 0).put("group", "g1");
    home.store.delete(ID);
    home.put(ofGroup);

    assertThat(home.download(ID, "")).isNotEmpty();
    fails(ErrorCode.INVALID_ARGUMENT, () -> home.download(ID, KEY));
  }

  @Test
  void theClusterKeyOpensAFileOnlyForItsTenantAndForAdmins() throws IOException {
    byte[] file = home.download(ID, "");

    fails(ErrorCode.PERMISSION_DENIED, () -> home.upload(SHOP, file, ""));
    fails(ErrorCode.PERMISSION_DENIED, () -> home.upload(Sender.owner("acme", 9), file, ""));
    assertThat(home.uploads()).isEmpty();
    assertThat(BackupOwners.isMadeBy(home.upload(ACME, file, ""), "c1")).isTrue();
    assertThat(BackupOwners.isMadeBy(home.upload(ADMIN, file, ""), "c1")).isTrue();
  }

  @Test
  void aSecondDownloadDoesNotMakeAClaimAuthentic() {
    BackupInfo claimed = home.upload(SHOP, home.download(ID, KEY), KEY);

    BackupInfo again = home.upload(SHOP, home.download(claimed.backupId(), ""), "");

    assertThat(BackupOwners.isMadeBy(again, "c1")).isFalse();
  }

  @Test
  void aPieceMayBeRepeatedButNotSkipped() {
    byte[] file = home.download(ID, KEY);
    TransferRequest.Builder upload = other.beginUpload(SHOP, file.length, KEY);
    other.send(upload, file, 0, 100);

    assertThat(other.send(upload, file, 0, 100).getReceivedBytes()).isEqualTo(100);
    fails(ErrorCode.INVALID_ARGUMENT, () -> other.send(upload, file, 101, 200));
    fails(ErrorCode.NOT_FOUND, () -> other.send(upload.clone().setTenantId(9), file, 100, 200));
    assertThat(other.finish(upload, file).keys()).isEqualTo(1);
  }

  @Test
  void anUploadWhoseClientIsGoneLeavesNothing() throws IOException {
    FileCluster impatient = cluster("c3", TestKeys.KEY, Duration.ofMillis(300));
    byte[] file = large().sealed(KEY, false);
    TransferRequest.Builder upload = impatient.beginUpload(SHOP, file.length, KEY);

    fails(
        ErrorCode.DEADLINE_EXCEEDED,
        () -> {
          impatient.send(upload, file, 0, 100_000);
          while (true) {
            impatient.transfers.serve(upload.build());
          }
        });

    assertThat(impatient.uploads()).isEmpty();
    assertThat(impatient.audited)
        .extracting(AuditEvent::getResult)
        .containsExactly("deadline_exceeded");
  }

  @Test
  void anUploadThatTricklesIsEnded() throws IOException {
    FileCluster impatient = cluster("c3", TestKeys.KEY, Duration.ofMillis(300));
    byte[] file = large().sealed(KEY, false);
    TransferRequest.Builder upload = impatient.beginUpload(SHOP, file.length, KEY);

    fails(
        ErrorCode.DEADLINE_EXCEEDED,
        () -> {
          for (int sent = 0; sent < 100; ) {
            sent = (int) impatient.send(upload, file, sent, sent + 1).getReceivedBytes();
            Thread.sleep(30); // The client's pace.
          }
        });
  }

  /** Its gateway got no reply in time, and has begun the same upload on another node. */
  @Test
  void anUploadThatNoCallHasReachedHasNoResult() throws IOException {
    FileCluster late = cluster("c3", TestKeys.KEY, Duration.ofMillis(50));
    String backupId = late.beginUpload(SHOP, 1_000, KEY).getTransferId();

    Await.until(() -> !late.transfers.isRunning(backupId), 30);

    assertThat(late.audited).isEmpty();
  }

  @Test
  void anUploadThatIsCancelledBeforeItsFirstPieceHasAResult() {
    TransferRequest.Builder upload = other.beginUpload(SHOP, 1_000, KEY);

    other.transfers.serve(upload.setCancel(true).build());
    Await.until(() -> !other.transfers.isRunning(upload.getTransferId()), 30);

    assertThat(other.audited).extracting(AuditEvent::getResult).containsExactly("conflict");
  }

  @Test
  void theRemainsOfAKilledNodeAreSweptAndOtherUploadsStay() throws IOException {
    byte[] file = large().sealed(KEY, false);
    String complete = other.upload(ADMIN, home.download(ID, KEY), KEY).backupId();
    TransferRequest.Builder running = other.beginUpload(SHOP, file.length, KEY);
    // The third piece is taken only after the first has been written.
    for (long sent = 0; sent < 300_000; ) {
      sent = other.send(running, file, (int) sent, (int) sent + 100_000).getReceivedBytes();
    }
    String live = running.getTransferId();

    other.transfers.sweep("c2");
    other.node("n2", FileCluster.NOW_MS, TransferRunner.IDLE_TIMEOUT).sweep("c2");
    assertThat(other.uploads()).containsExactlyInAnyOrder(complete, live);

    other.node("n1", FileCluster.NOW_MS, TransferRunner.IDLE_TIMEOUT).sweep("c2");
    assertThat(other.uploads()).as("after a restart").containsExactly(complete);
    other.transfers.serve(running.setCancel(true).build());

    new AbandonedUploads("lost").mark(other.store, "upload-20270115-000000000000");
    long later = FileCluster.NOW_MS + Duration.ofDays(2).toMillis();
    other.node("n2", later, TransferRunner.IDLE_TIMEOUT).sweep("c2");
    assertThat(other.uploads()).as("of a node that never returns").containsExactly(complete);
  }

  @Test
  void transfersAreBoundedAndTenantsLeaveASlotForStaff() {
    TransferRequest.Builder first = home.beginUpload(ACME, 1_000, "");
    fails(ErrorCode.TOO_MANY_REQUESTS, () -> home.beginUpload(ACME, 1_000, ""));
    home.beginDownload(ACME, ID, "");
    fails(ErrorCode.TOO_MANY_REQUESTS, () -> home.beginDownload(ACME, ID, ""));
    home.beginUpload(SHOP, 1_000, "");
    fails(ErrorCode.OVERLOADED, () -> home.beginDownload(SHOP, ID, ""));
    home.beginUpload(ADMIN, 1_000, "");
    fails(ErrorCode.OVERLOADED, () -> home.beginUpload(ADMIN, 1_000, ""));

    home.transfers.serve(first.clone().setCancel(true).build());
    fails(ErrorCode.CONFLICT, () -> home.finish(first, new byte[1_000]));
    home.beginUpload(ACME, 1_000, "");
  }
}
