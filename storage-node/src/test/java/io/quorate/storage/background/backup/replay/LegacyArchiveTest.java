package io.quorate.storage.background.backup.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.legacy.LegacyArchive;
import io.quorate.storage.background.backup.store.BackupFile;
import io.quorate.storage.background.backup.store.BackupId;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.BackupStoreTest;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotMetadata;
import io.quorate.storage.data.snapshot.SnapshotWriter;
import io.quorate.storage.platform.config.BackupConfig;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive as earlier versions wrote it. */
class LegacyArchiveTest {
  private static final String DIRECTORY = "archive." + BackupId.clusterDigits("c1c2c3c4") + ".g1";
  private static final MasterKeySource KEY =
      MasterKeySource.text("AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=");

  @TempDir Path directory;
  private BackupStore store;
  private LegacyArchive archive;

  @BeforeEach
  void open() {
    store = new BackupStore(new BackupConfig(Optional.of(directory), Optional.empty(), KEY));
    archive = new ChangeArchive(store, "c1c2c3c4", "g1").legacy();
  }

  private static String name(long from, long to, long endMs) {
    return String.format(Locale.ROOT, "%019d.%019d.%019d.n1.qsnap", from, to, endMs);
  }

  /** Changes of the revisions after one up to another, one each, and a mark at half of its time. */
  private void write(long from, long to, long endMs) throws IOException {

    Position position = new Position(1, 1, to, 0, endMs, 0, 0);
    try (BackupFile file = store.createFile(DIRECTORY, name(from, to, endMs));
        SnapshotWriter out =
            SnapshotWriter.create(
                file,
                new SnapshotMetadata("c1c2c3c4", "g1", endMs, position),
                true,
                BackgroundThrottle.unlimited(),
                () -> false)) {
      for (long revision = from + 1; revision <= to; revision++) {
        if (revision == (from + to) / 2) {
          byte[] time = ByteBuffer.allocate(8).putLong(endMs - 500).array();
          out.add(
              ChangeArchive.key(revision, new byte[0]),
              List.of(new Version(revision, revision, 1, 0, 0, time)));
        }
        byte[] key = StoreKeys.of(2, 0, "key".getBytes(StandardCharsets.UTF_8));
        byte[] value = ("value " + revision).getBytes(StandardCharsets.UTF_8);
        out.add(
            ChangeArchive.key(revision, key),
            List.of(
                revision % 5 == 0
                    ? Version.tombstone(revision)
                    : new Version(revision, revision, 1, 0, 0, value)));
      }
      var _ = out.finish();
    }
  }

  private List<Long> changes(long after, long savedMs, long until) throws IOException {
    List<Long> revisions = new ArrayList<>();
    archive.forEachChange(
        archive.after(after, savedMs).files(),
        after,
        until,
        (revision, row) -> revisions.add(revision));
    return revisions;
  }

  private long revisionAt(long revision, long ms) throws IOException {
    return revisionAt(revision, 1_000, ms);
  }

  private long revisionAt(long revision, long savedMs, long ms) throws IOException {
    return ClockCuts.reached(archive, revision, savedMs, ms).revision();
  }

  private ErrorCode failure(long revision, long ms) {
    return Assertions.catchThrowableOfType(QuorateException.class, () -> revisionAt(revision, ms))
        .code();
  }

  @Test
  void aMomentIsARevision() throws IOException {
    write(10, 20, 2_000);
    write(20, 20, 3_000);
    write(20, 30, 4_000);
    assertThat(revisionAt(12, 2_000)).isEqualTo(20);
    assertThat(revisionAt(12, 1_700)).isEqualTo(15);
    assertThat(revisionAt(12, 3_400)).isEqualTo(20);
    assertThat(revisionAt(12, 3_600)).isEqualTo(25);
    assertThat(revisionAt(12, PointInTime.LATEST)).isEqualTo(30);
    assertThat(changes(18, 1_000, 22)).containsExactly(19L, 20L, 21L, 22L);

    assertThat(failure(16, 900)).as("before the backup").isEqualTo(ErrorCode.ARCHIVE_INCOMPLETE);
    assertThat(failure(12, 4_001)).as("not yet archived").isEqualTo(ErrorCode.ARCHIVE_INCOMPLETE);
    assertThat(failure(5, 3_000)).as("before the archive").isEqualTo(ErrorCode.ARCHIVE_INCOMPLETE);
  }

  /** Nothing is later than a backup if nodes have no archive, or one that ended before it. */
  @Test
  void theLatestMomentNeedsAnArchiveThatJoinsTheBackup() throws IOException {
    assertThat(failure(12, PointInTime.LATEST)).isEqualTo(ErrorCode.ARCHIVE_INCOMPLETE);
    write(10, 20, 2_000);
    assertThat(failure(21, PointInTime.LATEST)).isEqualTo(ErrorCode.ARCHIVE_INCOMPLETE);
    assertThat(revisionAt(20, PointInTime.LATEST)).isEqualTo(20);
  }

  /** While earlier ones are read, the archiver replaces it by the next. */
  @Test
  void anEmptySegmentIsNotRead() throws IOException {
    write(10, 20, 2_000);
    String name = name(20, 20, 3_000);
    Files.createFile(directory.resolve(DIRECTORY).resolve(name));
    assertThat(revisionAt(12, 3_000)).isEqualTo(20);
    assertThat(changes(18, 1_000, 20)).containsExactly(19L, 20L);
  }

  /** Its only mark is newer than the moment. */
  @Test
  void anIdleGroupHasTheBackupsRevision() throws IOException {
    write(20, 20, 4_000);
    assertThat(revisionAt(20, 1_000, 2_000)).isEqualTo(20);
    assertThat(failure(20, 500)).as("before the backup").isEqualTo(ErrorCode.ARCHIVE_INCOMPLETE);
  }

  @Test
  void whatALostLeaderHasWrittenTwiceDoesNoHarmAndAGapIsFound() throws IOException {
    write(10, 20, 2_000);
    write(15, 25, 2_500);
    assertThat(revisionAt(12, 2_500)).isEqualTo(25);
    assertThat(changes(12, 1_000, 25)).hasSize(13).startsWith(13L, 14L).endsWith(24L, 25L);
    write(26, 30, 4_000);
    assertThat(failure(12, 4_000)).isEqualTo(ErrorCode.ARCHIVE_INCOMPLETE);
    assertThat(archive.deleteBefore(2_400, ChangeArchive.MAX_DELETED)).isFalse();
    assertThat(store.files().list(DIRECTORY))
        .containsExactlyInAnyOrder(name(15, 25, 2_500), name(26, 30, 4_000));
  }

  /** The group lost its quorum at revision 25 and was recovered from a replica at 18. */
  @Test
  void changesThatARecoveryGaveUpAreNotMixedWithLaterOnes() throws IOException {
    write(10, 20, 2_000);
    write(20, 25, 3_000);
    Files.createFile(directory.resolve(DIRECTORY).resolve("0000000000000004000.timeline"));
    write(18, 18, 4_000);
    write(18, 22, 5_000);
    write(22, 30, 6_000);
    assertThat(revisionAt(12, 1_000, 3_000)).isEqualTo(25);
    for (long moment : new long[] {4_000, 5_000, PointInTime.LATEST}) {
      assertThat(
              Assertions.catchThrowableOfType(
                  QuorateException.class, () -> revisionAt(12, 1_000, moment)))
          .hasMessageContaining("a later backup");
    }
    assertThat(revisionAt(19, 4_500, PointInTime.LATEST)).isEqualTo(30);
    assertThat(changes(18, 4_500, 30)).hasSize(12).startsWith(19L, 20L).endsWith(30L);
  }

  /** The nodes were restarted after revision 20, and the next file's samples begin after that. */
  @Test
  void aTimeWithoutSamplesIsRefused() throws IOException {
    write(10, 20, 2_000);
    write(20, 30, 30_000);
    assertThat(ClockCuts.reached(archive, 12, 1_000, 2_900))
        .isEqualTo(new LegacyArchive.Reached(20, 2_000, 29_500));
    assertThat(failure(12, 11_000)).isEqualTo(ErrorCode.ARCHIVE_INCOMPLETE);
  }

  @Test
  void aDamagedOrForeignSegmentIsFound() throws IOException {
    write(10, 20, 2_000);
    Path file = directory.resolve(DIRECTORY).resolve(name(10, 20, 2_000));
    byte[] bytes = Files.readAllBytes(file);
    for (int i = 0; i < bytes.length; i += 7) {
      byte[] changed = bytes.clone();
      changed[i] ^= 1;
      Files.write(file, changed);
      assertThat(BackupStoreTest.failure(() -> store.access(() -> changes(12, 1_000, 20))))
          .as("byte " + i)
          .isIn(ErrorCode.BACKUP_DAMAGED, ErrorCode.BACKUP_KEY_UNKNOWN);
      Files.write(file, Arrays.copyOf(bytes, i));
      assertThat(BackupStoreTest.failure(() -> store.access(() -> changes(12, 1_000, 20))))
          .as("truncated at " + i)
          .isEqualTo(ErrorCode.BACKUP_DAMAGED);
    }
  }

  /** What this format is: encrypted under {@link #KEY}, with changes 11 to 20. */
  @Test
  void aKeptSegmentIsRead() throws IOException {
    String name = name(10, 20, 2_000);
    Path home = Files.createDirectories(directory.resolve(DIRECTORY));
    try (var in = LegacyArchiveTest.class.getResourceAsStream("archive-format-1.qsnap")) {
      Files.write(home.resolve(name), in.readAllBytes());
    }
    assertThat(revisionAt(12, 1_700)).isEqualTo(15);
    assertThat(changes(10, 1_000, 20)).hasSize(10);
  }
}
