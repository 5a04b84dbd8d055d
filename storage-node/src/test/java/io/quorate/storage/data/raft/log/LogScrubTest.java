package io.quorate.storage.data.raft.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.storage.platform.file.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage to the log of a running node is removed, so that the next start loses nothing. */
class LogScrubTest {
  private static final List<String> GROUPS = List.of("g1", "g2");
  private static final Vote VOTE = new Vote(7, "the candidate");

  @TempDir Path directory;
  private SharedLog log;

  /** Entries 1 to 3 are in an earlier segment, 4 to 6 in the active one. */
  @BeforeEach
  void write() {
    log = SharedLog.open(directory);
    GROUPS.forEach(log::create);
    append(1, 3);
    restart();
    GROUPS.forEach(groupId -> assertThat(log.openGroup(groupId).save(VOTE)).isTrue());
    append(4, 6);
  }

  @AfterEach
  void close() {
    log.close();
  }

  private void restart() {
    log.close();
    log = SharedLog.open(directory);
  }

  private void append(int from, int to) {
    for (int index = from; index <= to; index++) {
      for (String groupId : GROUPS) {
        GroupLog.Entry entry = new GroupLog.Entry(entry(groupId, index), false);
        assertThat(log.openGroup(groupId).append(List.of(entry))).isTrue();
      }
    }
  }

  private static byte[] entry(String groupId, int index) {
    return ("entry " + index + " of " + groupId).getBytes(ISO_8859_1);
  }

  private void flipBefore(String text, int distance) throws IOException {
    for (Path file : DurableFiles.list(directory.resolve("segments"))) {
      int at = Files.readString(file, ISO_8859_1).indexOf(text);
      if (at >= 0 && file.toString().endsWith(WalPool.IN_USE)) {
        flip(file, at - distance);
        return;
      }
    }
    throw new AssertionError("no segment has " + text);
  }

  private static void flip(Path file, long at) throws IOException {
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(at);
      int was = bytes.read();
      bytes.seek(at);
      bytes.write(was ^ 4);
    }
  }

  private void assertComplete() {
    for (String groupId : GROUPS) {
      GroupLog group = log.openGroup(groupId);
      assertThat(group.vote()).isEqualTo(VOTE);
      for (int index = 1; index <= 6; index++) {
        assertThat(group.get(index)).isEqualTo(entry(groupId, index));
      }
    }
  }

  @Test
  void anIntactLogHasNoDamage() {
    assertThat(log.scrubSegments(bytes -> {})).isFalse();
    assertThat(log.restoreWatermarks()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"QWALSEG1", "entry 2 of g1", "the candidate", "entry 6 of g2"})
  void aDamagedHeaderOrRecordIsLeftBehind(String text) throws IOException {
    flipBefore(text, text.startsWith("entry") ? 10 : 0);

    assertThat(log.scrubSegments(bytes -> {})).isTrue();
    assertThat(log.scrubSegments(bytes -> {})).isFalse();
    restart();
    assertComplete();
  }

  @Test
  void aScrubLeavesNoFileOpen() {
    List<Path> before = openSegments();

    assertThat(log.scrubSegments(bytes -> {})).isFalse();

    assertThat(openSegments()).containsExactlyInAnyOrderElementsOf(before);
  }

  private List<Path> openSegments() {
    File[] descriptors = new File("/proc/self/fd").listFiles();
    assumeTrue(descriptors != null, "the system lists open files");
    List<Path> open = new ArrayList<>();
    for (File descriptor : descriptors) {
      try {
        open.add(Files.readSymbolicLink(descriptor.toPath()));
      } catch (IOException closedMeanwhile) {
        // The listing itself had a descriptor.
      }
    }
    return open.stream().filter(file -> file.startsWith(directory)).toList();
  }

  @Test
  void aFullDiskLeavesTheDamagedSegmentInUse() throws IOException {
    Path segments = Files.createDirectories(directory.resolve("full/segments"));
    AtomicBoolean isFull = new AtomicBoolean();
    WalFile.Opener disk =
        path -> {
          if (path.toString().endsWith(WalPool.SPARE) && isFull.getAndSet(true)) {
            throw new IOException("No space left on device");
          }
          return WalFile.open(path);
        };
    try (NodeLog full = new NodeLog(segments, disk, 256 << 10)) {
      flip(DurableFiles.list(segments).get(0), 0);

      assertThat(full.scrub(bytes -> {})).isTrue();

      full.write(LogChange.create(1, "g1"));
      assertThat(full.find("g1")).isNotNull();
    }
  }

  /** The magic number; the first record's state, group, and slots. */
  @ParameterizedTest
  @ValueSource(ints = {3, 4096, 4096 + 9, 4096 + 40, 4096 + 140, 4096 + 204})
  void aDamagedWatermarkIsWrittenAgain(int at) throws IOException {
    flip(directory.resolve("watermarks"), at);

    assertThat(log.restoreWatermarks()).isTrue();
    assertThat(log.restoreWatermarks()).isFalse();
    restart();
    assertComplete();
  }
}
