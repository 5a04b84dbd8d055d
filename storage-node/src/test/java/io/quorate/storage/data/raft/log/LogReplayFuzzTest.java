package io.quorate.storage.data.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.quorate.storage.Damage;
import io.quorate.storage.data.raft.log.GroupLog.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Several segments, and damage to one of them. Whatever entry is found is the one that was written
 * last at its index, and one that is not found is missed, unless it is at the end.
 */
class LogReplayFuzzTest {
  private static final int SEGMENT_BYTES = 64 << 10;
  private static final int ROUNDS = 24;

  @TempDir Path directory;
  private final Map<Path, byte[]> segments = new TreeMap<>();

  @BeforeEach
  void writeLog() throws IOException {
    try (NodeLog log = new NodeLog(directory, WalFile::open, SEGMENT_BYTES)) {
      log.write(LogChange.create(1, "g"));
      for (int round = 1; round <= ROUNDS; round++) {
        // Each round replaces the last entry of the one before.
        log.write(LogChange.to(LogChange.DROP_SUFFIX, 1, 2L * (round - 1)));
        log.write(LogChange.append(1, 2L * round - 1, List.of(entry(round), entry(round))));
        log.write(LogChange.append(1, 2L * round + 1, List.of(entry(-1))));
      }
    }
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        segments.put(file, Files.readAllBytes(file));
      }
    }
  }

  private static Entry entry(int fill) {
    byte[] bytes = new byte[3_000];
    java.util.Arrays.fill(bytes, (byte) fill);
    return new Entry(bytes, false);
  }

  /** The first byte chooses the segment; edits follow. */
  @FuzzTest
  void whatIsReadWasWritten(byte[] input) throws IOException {
    if (input.length < 2) {
      return;
    }
    List<Path> files = List.copyOf(segments.keySet());
    int victim = Math.floorMod(input[0], files.size());
    for (Path file : files) {
      Files.write(file, segments.get(file));
    }
    Files.write(
        files.get(victim),
        Damage.apply(ByteBuffer.wrap(input, 2, input.length - 2), segments.get(files.get(victim))));

    LogIndex index = new LogIndex(ByteBuffer::allocate);
    LogReplay replay = new LogReplay(directory);
    replay.run(index, WalFile::open);
    GroupIndex group = index.find("g");
    if (group == null) {
      return;
    }
    Map<Long, WalSegment> found = new TreeMap<>();
    replay.segments().forEach(segment -> found.put(segment.number(), segment));
    for (long at = group.firstIndex(); at <= group.lastIndex(); at++) {
      GroupIndex.EntryLocation place = group.place(at);
      if (place != null && at <= 2 * ROUNDS) {
        byte[] entry = found.get(place.segment()).read(place.at(), place.size());
        boolean isLastOfPrefix = at == group.lastIndex() && at % 2 == 1;
        assertThat((int) entry[0])
            .as("entry %d", at)
            .isIn((int) (at + 1) / 2, isLastOfPrefix ? -1 : (int) (at + 1) / 2);
      }
    }
    for (WalSegment segment : found.values()) {
      segment.close();
    }
  }
}
