package io.quorate.storage.data.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.Damage;
import io.quorate.storage.data.raft.log.GroupLog.Entry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is read from a log that ended in any possible way: a prefix, and never anything else. */
class LogReplayTest {
  private static final int SEGMENT_BYTES = 256 << 10;
  private static final int ENTRIES = 12;

  @TempDir Path directory;
  private final Random random = new Random(20260);

  private NodeLog open() throws IOException {
    return new NodeLog(directory, WalFile::open, SEGMENT_BYTES);
  }

  private static void append(NodeLog log, String groupId, int bytes, int fill) throws IOException {
    byte[] entry = new byte[bytes];
    Arrays.fill(entry, (byte) fill);
    GroupIndex group = log.find(groupId);
    log.write(
        LogChange.append(group.number, group.lastIndex() + 1, List.of(new Entry(entry, false))));
  }

  /** Writes a group of small entries; returns where each record ends, but for its padding. */
  private int[] write() throws IOException {
    int[] ends = new int[ENTRIES];
    try (NodeLog log = open()) {
      log.write(LogChange.create(1, "g"));
      for (int i = 0; i < ENTRIES; i++) {
        append(log, "g", 1 + random.nextInt(60), i);
        GroupIndex.EntryLocation place = log.find("g").place(i + 1);
        ends[i] = place.at() + place.size();
      }
    }
    return ends;
  }

  private long lastIndex() throws IOException {
    LogIndex index = new LogIndex(ByteBuffer::allocate);
    new LogReplay(directory).run(index, WalFile::open);
    GroupIndex group = index.find("g");
    assertThat(group.missing()).isZero();
    return group.lastIndex();
  }

  private static int before(int[] ends, int at) {
    return (int) Arrays.stream(ends).filter(end -> end <= at).count();
  }

  @Test
  void atEachPlaceWhereTheTailIsCutThePrefixComesBack() throws Exception {
    int[] ends = write();
    Path segment = segments().get(0);
    int end = ends[ENTRIES - 1];
    byte[] whole = Arrays.copyOf(Files.readAllBytes(segment), end);
    byte[] noise = new byte[end];
    random.nextBytes(noise);
    // The group's creation comes before its first entry.
    for (int cut = ends[0] - 30; cut <= end; cut++) {
      Files.write(segment, Arrays.copyOf(whole, cut));
      assertThat(lastIndex()).as("cut at %d", cut).isEqualTo(before(ends, cut));
      Files.write(segment, Arrays.copyOf(Arrays.copyOf(whole, cut), end + 100));
      // Zeros may be just what was cut off.
      assertThat(lastIndex()).as("zeros at %d", cut).isBetween((long) before(ends, cut), 12L);
      byte[] noisy = whole.clone();
      System.arraycopy(noise, cut, noisy, cut, end - cut);
      Files.write(segment, noisy);
      assertThat(lastIndex()).as("noise at %d", cut).isEqualTo(before(ends, cut));
    }
  }

  @Test
  void atEachFlippedBitThePrefixComesBack() throws Exception {
    int[] ends = write();
    Path segment = segments().get(0);
    byte[] whole = Files.readAllBytes(segment);
    for (int at = ends[0]; at < ends[ENTRIES - 1]; at++) {
      byte[] damaged = whole.clone();
      damaged[at] ^= (byte) (1 << random.nextInt(8));
      Files.write(segment, damaged);
      int prefix = before(ends, at);
      boolean isPadding = at < (ends[prefix - 1] + 7 & -8);
      assertThat(lastIndex()).as("at %d", at).isEqualTo(isPadding ? ENTRIES : prefix);
    }
  }

  /** Not even when the segment that took their place is lost later. */
  @Test
  void recordsBehindABadOneNeverComeBack() throws Exception {
    int[] ends = write();
    Damage.flip(segments().get(0), ends[4] - 1);
    open().close();
    assertThat(lastIndex()).isEqualTo(4);
    for (Path segment : segments().subList(1, segments().size())) {
      Files.delete(segment);
    }
    assertThat(lastIndex()).isEqualTo(4);
  }

  @Test
  void whatAReusedFileHadBeforeIsNeverTaken() throws Exception {
    try (NodeLog log = open()) {
      log.write(LogChange.create(1, "g"));
    }
    for (int last = 400; last <= 2_000; last += 400) {
      // The cleaner of an open log would rename files during the replay.
      try (NodeLog log = open()) {
        // All records are alike, so old ones lie exactly where the next one would.
        for (int i = last - 399; i <= last; i++) {
          append(log, "g", 4_000, i);
          log.write(LogChange.to(LogChange.DROP_PREFIX, 1, i - 5));
        }
      }
      assertThat(lastIndex()).isEqualTo(last);
    }
  }

  /** Two groups take turns in several segments; what one of them lacks is of no concern to both. */
  private void writeSegments() throws IOException {
    try (NodeLog log = open()) {
      log.write(LogChange.create(1, "first"));
      log.write(LogChange.create(2, "then"));
      for (int i = 0; i < 100; i++) {
        append(log, "first", 10_000, i);
      }
      for (int i = 0; i < 100; i++) {
        append(log, "then", 10_000, i);
      }
    }
    assertThat(segments().size()).isBetween(7, 12);
  }

  @Test
  void damageInTheMiddleConcernsOneGroup() throws Exception {
    writeSegments();
    Damage.flip(segments().get(1), 100_000);
    for (int start = 0; start < 3; start++) {
      try (NodeLog log = open()) {
        assertThat(log.find("first").missing()).isPositive();
        assertThat(log.find("first").lastIndex()).isEqualTo(100);
        assertThat(log.find("then").missing()).isZero();
        assertThat(log.find("then").lastIndex()).isEqualTo(100);
      }
    }
  }

  @Test
  void aLostSegmentConcernsTheGroupsInIt() throws Exception {
    writeSegments();
    Files.delete(segments().get(1));
    for (int start = 0; start < 3; start++) {
      try (NodeLog log = open()) {
        assertThat(log.find("first").missing()).isPositive();
        assertThat(log.find("then").missing()).isZero();
        assertThat(log.find("then").lastIndex()).isEqualTo(100);
      }
    }
  }

  /** A power loss can bring back a file that was given up, and not the one after it. */
  @Test
  void anOldSegmentThatCameBackDoesNoHarm() throws Exception {
    Path saved = directory.resolveSibling("saved-" + System.nanoTime());
    try (NodeLog log = open()) {
      log.write(LogChange.create(1, "g"));
      append(log, "g", 4_000, 1);
      Files.copy(segments().get(0), saved);
      for (int i = 2; i <= 500; i++) {
        append(log, "g", 4_000, i);
        log.write(LogChange.to(LogChange.DROP_PREFIX, 1, i - 5));
      }
    }
    Files.move(saved, directory.resolve("000000000001.spare"));
    for (int start = 0; start < 2; start++) {
      try (NodeLog log = open()) {
        assertThat(log.find("g").missing()).isZero();
        assertThat(log.find("g").firstIndex()).isEqualTo(495);
        assertThat(log.read(log.find("g"), 500)[0]).isEqualTo((byte) 500);
      }
    }
  }

  @Test
  void aSegmentOfALaterVersionIsNotTakenForDamage() throws Exception {
    write();
    byte[] header = WalFormat.header(1, 1, 1);
    header[15]++;
    CRC32C crc = new CRC32C();
    crc.update(header, 12, header.length - 12);
    ByteBuffer.wrap(header).putInt(8, (int) crc.getValue());
    try (RandomAccessFile file = new RandomAccessFile(segments().get(0).toFile(), "rw")) {
      file.write(header);
    }
    assertThatThrownBy(() -> new LogReplay(directory))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("version 3");
  }

  private List<Path> segments() throws IOException {
    List<Path> segments = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      files
          .filter(file -> file.toString().endsWith(WalPool.IN_USE))
          .sorted()
          .forEach(segments::add);
    }
    return segments;
  }
}
