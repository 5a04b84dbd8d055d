package io.quorate.storage.data.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.storage.Damage;
import io.quorate.storage.data.raft.log.LogDamage.Kind;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every kind of file of a stopped node, damaged: the replica does not start, and says why. */
class LogDamageTest {
  private static final int ENTRIES = 400;

  @TempDir Path root;
  private Path directory;

  /** Two groups with entries and votes, of two processes; the second one was killed. */
  @BeforeEach
  void fill() throws IOException {
    Path written = root.resolve("written");
    SharedLog shared = SharedLog.open(written);
    for (String group : List.of("g1", "g2")) {
      shared.create(group);
    }
    for (int round = 0; round < 2; round++) {
      for (String group : List.of("g1", "g2")) {
        GroupLog log = shared.openGroup(group);
        log.save(new Vote(1 + round, "n" + round));
        for (int i = 0; i < ENTRIES; i += 20) {
          append(log, 20, 40);
        }
      }
      if (round == 0) {
        shared.close();
        shared = SharedLog.open(written);
      }
    }
    directory = root.resolve("killed");
    copyRecursively(written, directory);
    shared.close();
  }

  private static void append(GroupLog log, int count, int bytes) {
    List<GroupLog.Entry> entries =
        Collections.nCopies(count, new GroupLog.Entry(new byte[bytes], false));
    assertThat(log.append(entries)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"written", "killed"})
  void anUndamagedLogOpens(String end) {
    directory = root.resolve(end);
    try (SharedLog shared = SharedLog.open(directory)) {
      assertThat(shared.openGroup("g1").lastIndex()).isEqualTo(2 * ENTRIES);
      assertThat(shared.damages()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {0, 0.3, 0.9})
  void aTruncatedSegmentIsFound(double keep) throws IOException {
    Path segment = newestSegment();
    truncate(segment, (long) (usedBytes(segment) * keep));
    assertFound("g2", Kind.LOG_TRUNCATED, Kind.VOTE_ROLLED_BACK);
  }

  @Test
  void aDeletedSegmentAtTheEndIsFound() throws IOException {
    Files.delete(newestSegment());
    assertFound("g1", Kind.LOG_TRUNCATED, Kind.VOTE_ROLLED_BACK);
    assertFound("g2", Kind.LOG_TRUNCATED, Kind.VOTE_ROLLED_BACK);
  }

  @Test
  void aDeletedSegmentAtTheBeginningIsFound() throws IOException {
    Files.delete(segments().get(0));
    assertFound("g1", Kind.LOG_ENTRY_MISSING);
    assertFound("g2", Kind.LOG_ENTRY_MISSING);
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.1, 0.5, 0.95})
  void aFlippedBitIsFound(double at) throws IOException {
    Path segment = newestSegment();
    Damage.flip(segment, (int) (usedBytes(segment) * at));
    assertFound("g2");
  }

  @Test
  void aFlippedBitInTheHeaderOfASegmentIsFound() throws IOException {
    Damage.flip(newestSegment(), 20);
    assertFound("g1");
    assertFound("g2");
  }

  /** The log is as long as it was, but has entries that a later leader replaced. */
  @Test
  void lostReplacementsOfEntriesAreFound() throws IOException {
    Path copy = root.resolve("copy");
    copyRecursively(directory.resolve("segments"), copy);
    try (SharedLog shared = SharedLog.open(directory)) {
      GroupLog log = shared.openGroup("g1");
      log.truncateSuffix(2 * ENTRIES - 5);
      append(log, 5, 41);
    }
    DurableFiles.deleteTree(directory.resolve("segments"));
    Files.move(copy, directory.resolve("segments"));
    assertFound("g1", Kind.LOG_TRUNCATED);
    assertThat(damagesOf("g2")).isEmpty();
  }

  @Test
  void aWipedLogIsNotANewOne() throws IOException {
    DurableFiles.deleteTree(directory.resolve("segments"));
    assertFound("g1", Kind.LOG_MISSING);
    assertFound("g2", Kind.LOG_MISSING);
  }

  @Test
  void aWipedWatermarkFileIsNotANewOne() throws IOException {
    Files.delete(directory.resolve("watermarks"));
    assertFound("g1", Kind.WATERMARK_DAMAGED);
    assertFound("g2", Kind.WATERMARK_DAMAGED);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4096, 4096 + 10, 4096 + 128, 4096 + 64 + 128 + 8})
  void aFlippedBitInTheWatermarksIsFound(int offset) throws IOException {
    directory = root.resolve("written");
    Damage.flip(directory.resolve("watermarks"), offset);
    assertFound("g1", Kind.WATERMARK_DAMAGED);
  }

  @Test
  void anOldCopyOfTheLogIsFound() throws IOException {
    Path copy = directory.resolve("copy");
    copyRecursively(directory.resolve("segments"), copy);
    try (SharedLog shared = SharedLog.open(directory)) {
      append(shared.openGroup("g1"), 1, 40);
      shared.openGroup("g2").save(new Vote(9, "n1"));
    }
    DurableFiles.deleteTree(directory.resolve("segments"));
    Files.move(copy, directory.resolve("segments"));
    assertFound("g1", Kind.LOG_TRUNCATED);
    assertFound("g2", Kind.VOTE_ROLLED_BACK);
  }

  @Test
  void aDamagedGroupCanBeRemovedAndAddedWhileTheOthersGoOn() throws IOException {
    Damage.flip(directory.resolve("watermarks"), 4096);
    try (SharedLog shared = SharedLog.open(directory)) {
      assertThatThrownBy(() -> shared.openGroup("g1")).isInstanceOf(LogDamageException.class);
      assertThat(shared.openGroup("g2")).isNotNull();
      assertThat(shared.exists("g1")).isTrue();
      shared.destroy("g1");
      shared.create("g1");
      assertThat(shared.openGroup("g1").lastIndex()).isEqualTo(0);
      assertThat(shared.damages()).isEmpty();
    }
  }

  @Test
  void aGroupThatWasNeverCreatedIsNotOpened() {
    try (SharedLog shared = SharedLog.open(directory)) {
      assertThat(shared.exists("g9")).isFalse();
      LogDamageException e =
          catchThrowableOfType(LogDamageException.class, () -> shared.openGroup("g9"));
      assertThat(e.damage().kind()).isEqualTo(Kind.LOG_MISSING);
      assertThat(e.damage().toString()).contains("g9");
    }
  }

  private void assertFound(String group, Kind... kinds) {
    List<LogDamage> damages = damagesOf(group);
    assertThat(damages).as("damages of " + group).isNotEmpty();
    if (kinds.length > 0) {
      assertThat(damages.get(0).kind()).isIn((Object[]) kinds);
    }
    // It stays found: a second start must not take the first one's repairs for health.
    assertThat(damagesOf(group)).isNotEmpty();
  }

  private List<LogDamage> damagesOf(String group) {
    try (SharedLog shared = SharedLog.open(directory)) {
      try {
        var _ = shared.openGroup(group);
      } catch (LogDamageException e) {
        assertThat(e.damage().groupId()).isEqualTo(group);
      }
      return shared.damages().stream().filter(d -> d.groupId().equals(group)).toList();
    }
  }

  private List<Path> segments() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("segments"))) {
      return files.filter(file -> file.toString().endsWith(WalPool.IN_USE)).sorted().toList();
    }
  }

  private Path newestSegment() throws IOException {
    List<Path> segments = segments();
    return segments.get(segments.size() - 1);
  }

  /** Behind it lies what the file had before. */
  private static int usedBytes(Path segment) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
    WalFormat.Header header = WalFormat.header(bytes);
    int at = WalFormat.HEADER_BYTES;
    long next = header.firstSequence();
    WalFormat.Entry entry = WalFormat.record(bytes, at, header.incarnation());
    while (entry != null && entry.sequence() == next) {
      next++;
      at = entry.end();
      entry = WalFormat.record(bytes, at, header.incarnation());
    }
    return at;
  }

  private static void truncate(Path file, long size) throws IOException {
    try (RandomAccessFile f = new RandomAccessFile(file.toFile(), "rw")) {
      f.setLength(size);
    }
  }

  private static void copyRecursively(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
