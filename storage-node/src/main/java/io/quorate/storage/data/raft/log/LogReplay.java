package io.quorate.storage.data.raft.log;

import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Log recovery: replays the segments that earlier processes left.
 *
 * <p>The last segment ends at its first bad record, which after a crash is a torn tail. Only valid
 * records after it suggest damage instead; that is logged, and the watermarks show what was lost.
 * Earlier segments were fully synced, so a bad record there is damage. Replay continues after it,
 * and the later records show which groups are affected.
 */
public final class LogReplay {
  private static final Logger LOG = LoggerFactory.getLogger(LogReplay.class);

  private record Segment(Path path, WalFormat.Header header) {}

  private final List<Path> unused = new ArrayList<>();
  private final List<Segment> segments = new ArrayList<>();
  private long greatestNumber;

  /** Holds one segment after the other. A buffer on the heap would cost a second copy of each. */
  private ByteBuffer segmentBuffer = ByteBuffer.allocate(0);

  LogReplay(Path directory) throws IOException {
    for (Path file :
        DurableFiles.list(directory).stream().filter(WalPool::owns).sorted().toList()) {
      greatestNumber = Math.max(greatestNumber, WalPool.number(file));
      ByteBuffer start = read(file, WalFormat.HEADER_BYTES, true);
      WalFormat.Header header = WalFormat.header(start);
      if (header == null) {
        if (start.mismatch(ByteBuffer.allocate(start.remaining())) < 0) {
          unused.add(file);
        } else {
          Path aside = file.resolveSibling(file.getFileName() + SharedLog.DAMAGED);
          LOG.error("the header of {} is damaged; it is kept as {}", file, aside);
          Files.move(file, aside, StandardCopyOption.REPLACE_EXISTING);
        }
        continue;
      }
      if (header.version() != WalFormat.VERSION) {
        throw new IOException(
            file + " is of version " + header.version() + ", which this program does not know");
      }
      segments.add(new Segment(file, header));
      greatestNumber = Math.max(greatestNumber, header.number());
    }
    segments.sort(Comparator.comparingLong(segment -> segment.header().number()));
  }

  /** Spare files. */
  List<Path> unused() {
    return unused;
  }

  /** The greatest segment number in any file name or header. */
  long greatestNumber() {
    return greatestNumber;
  }

  long greatestIncarnation() {
    return segments.stream().mapToLong(s -> s.header().incarnation()).max().orElse(0);
  }

  List<WalSegment> segments() throws IOException {
    List<WalSegment> found = new ArrayList<>();
    for (Segment segment : segments) {
      long bytes = Files.size(segment.path());
      found.add(new WalSegment(segment.path(), segment.header().number(), bytes));
    }
    return found;
  }

  /**
   * Applies all records in order. Returns the sequence number of the last one.
   *
   * @param opener opens the last segment to make it durable
   */
  long run(LogIndex index, WalFile.Opener opener) throws IOException {
    long next = 1;
    for (int i = 0; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      boolean isLast = i + 1 == segments.size();
      long end = isLast ? Long.MAX_VALUE : segments.get(i + 1).header().firstSequence();
      if (i > 0 && segment.header().firstSequence() != next) {
        // The groups detect what they lost. A power loss can also bring back old segments.
        LOG.info("no records {} to {}", next, segment.header().firstSequence() - 1);
      }
      next = read(segment, index, isLast ? opener : null, end);
    }
    return next - 1;
  }

  /**
   * Applies the records of a segment. Returns the next sequence number.
   *
   * @param opener null for all segments but the last
   */
  private long read(Segment segment, LogIndex index, WalFile.@Nullable Opener opener, long end)
      throws IOException {
    WalFormat.Header header = segment.header();
    ByteBuffer bytes = read(segment.path(), this::segmentBuffer, opener != null);
    long next = header.firstSequence();
    int at = WalFormat.HEADER_BYTES;
    while (next < end) {
      WalFormat.Entry record = WalFormat.record(bytes, at, header.incarnation());
      if (record == null || record.sequence() != next) {
        int from = at;
        record = behind(bytes, at, header.incarnation(), next, end);
        if (record == null) {
          break;
        }
        LOG.error("{} is damaged at {}, before record {}", segment.path(), from, record.sequence());
        if (opener != null) {
          LOG.error(
              "the log now ends at record {}: either the power failed during a write, or the log is"
                  + " corrupt; a replica that lost entries is rejected",
              next - 1);
          break;
        }
      }
      ByteBuffer payload = bytes.slice(record.payloadAt(), record.length());
      index.apply(payload, header.number(), record.payloadAt());
      next = record.sequence() + 1;
      at = record.end();
    }
    if (opener != null) {
      settle(segment.path(), bytes, at, opener);
    }
    return next;
  }

  private ByteBuffer segmentBuffer(long fileBytes) {
    int bytes = Math.toIntExact(fileBytes);
    if (segmentBuffer.capacity() < bytes) {
      segmentBuffer = ByteBuffer.allocateDirect(bytes);
    }
    return segmentBuffer.clear().limit(bytes);
  }

  /** Finds the first valid record after a bad one. */
  private static WalFormat.@Nullable Entry behind(
      ByteBuffer segment, int from, long incarnation, long next, long end) {
    int last = segment.limit() - WalFormat.RECORD_HEADER_BYTES;
    for (int at = from; at <= last; at += WalFormat.ALIGNMENT) {
      long sequence = WalFormat.sequence(segment, at);
      if (sequence >= next && sequence < end) {
        WalFormat.Entry record = WalFormat.record(segment, at, incarnation);
        if (record != null) {
          return record;
        }
      }
    }
    return null;
  }

  /**
   * Rewrites a segment, with zeros after its last record, and syncs it. A killed process's writes
   * may be in the page cache only, or may have failed to reach the disk, yet count as acknowledged
   * from now on. Records after a bad one must not reappear once that one is gone.
   */
  private static void settle(Path file, ByteBuffer bytes, int end, WalFile.Opener opener)
      throws IOException {
    for (int at = end; at < bytes.limit(); at++) {
      bytes.put(at, (byte) 0);
    }
    try (WalFile settled = opener.open(file)) {
      settled.write(bytes.rewind(), 0);
      settled.force();
    }
  }

  /**
   * Reads a file.
   *
   * @param whole whether a read error is thrown; otherwise the unreadable rest counts as damage and
   *     is left out
   */
  public static ByteBuffer read(Path file, int limit, boolean whole) throws IOException {
    return read(file, size -> ByteBuffer.allocate((int) Math.min(size, limit)), whole);
  }

  private static ByteBuffer read(Path file, LongFunction<ByteBuffer> buffers, boolean whole)
      throws IOException {
    try (var channel = Files.newByteChannel(file)) {
      ByteBuffer bytes = buffers.apply(channel.size());
      try {
        int count = 0;
        while (bytes.hasRemaining() && count >= 0) {
          count = channel.read(bytes);
        }
      } catch (IOException e) {
        if (whole || e instanceof FileSystemException || e instanceof ClosedChannelException) {
          throw e;
        }
        LOG.error("{} can't be read behind {}", file, bytes.position(), e);
      }
      return bytes.flip();
    }
  }
}
