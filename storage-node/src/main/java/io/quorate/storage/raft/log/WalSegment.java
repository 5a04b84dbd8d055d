package io.quorate.storage.raft.log;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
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

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    if (file != null) {
      file.close();
    }
  }
}
