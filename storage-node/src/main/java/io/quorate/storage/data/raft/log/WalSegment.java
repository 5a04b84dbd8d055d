package io.quorate.storage.data.raft.log;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A segment file, for reading. Thread-safe.
 *
 * <p>Uses no {@code FileChannel}: an interrupted reader would close it for all threads.
 */
final class WalSegment implements AutoCloseable {
  private final Path path;
  private final long number;
  private final long bytes;
  // Guarded by this; opened when it is first read.
  private @Nullable RandomAccessFile file;
  private boolean closed;

  WalSegment(Path path, long number, long bytes) {
    this.path = path;
    this.number = number;
    this.bytes = bytes;
  }

  Path path() {
    return path;
  }

  long number() {
    return number;
  }

  /** The size of the file. */
  long bytes() {
    return bytes;
  }

  /** Reads a range; returns null once the segment is closed. */
  synchronized byte @Nullable [] read(long at, int length) throws IOException {
    if (closed) {
      return null;
    }
    RandomAccessFile opened = file;
    if (opened == null) {
      opened = new RandomAccessFile(path.toFile(), "r");
      file = opened;
    }
    byte[] read = new byte[length];
    opened.seek(at);
    opened.readFully(read);
    return read;
  }

  /**
   * Checks the header, and all records before a sequence number. It opens the file by itself, so
   * that it delays no reader and leaves no descriptor open. The file of a segment that is closed
   * meanwhile may be gone or reused.
   *
   * @return the sequence number of the first record; empty if the file is damaged
   */
  OptionalLong verify(long endSequence) throws IOException {
    ByteBuffer segment = ByteBuffer.allocate(Math.toIntExact(bytes));
    try (RandomAccessFile whole = new RandomAccessFile(path.toFile(), "r")) {
      whole.readFully(segment.array());
    }
    WalFormat.Header header = WalFormat.header(segment);
    if (header == null) {
      return OptionalLong.empty();
    }
    int at = WalFormat.HEADER_BYTES;
    for (long next = header.firstSequence(); next < endSequence; next++) {
      WalFormat.Entry record = WalFormat.record(segment, at, header.incarnation());
      if (record == null || record.sequence() != next) {
        return OptionalLong.empty();
      }
      at = record.end();
    }
    return OptionalLong.of(header.firstSequence());
  }

  synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    if (file != null) {
      file.close();
    }
  }
}
