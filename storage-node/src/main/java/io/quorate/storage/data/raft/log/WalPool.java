package io.quorate.storage.data.raft.log;

import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Pool of spare segment files, preallocated or recycled.
 *
 * <p>Overwriting a file costs half as much as extending one, since the file system has no metadata
 * to update. So files are recycled, and new ones are filled with zeros, unless syncs are so large
 * that this would cost more than it saves. File names are informative only: the header identifies a
 * segment, so a rename needs no sync and may be undone by a power loss.
 *
 * <p>Thread-safe: the writer takes files, the cleaner returns them.
 */
public final class WalPool {
  static final String IN_USE = ".wal";
  static final String SPARE = ".spare";

  // A snapshot frees many segments at once. Each one that is deleted doubles the writes, since its
  // replacement is zero-filled first. So many spares are kept while the disk has ample space.
  private static final int MIN_SPARES = 4;
  private static final int MAX_SPARES = 32;
  static final long AMPLE_BYTES = 8L << 30;

  private static final int MAX_SEGMENT_BYTES = 8 << 20;
  // On a small disk, the reserved free space must hold several segments.
  private static final int SEGMENTS_PER_DISK = 128;
  private static final int ZEROS_BYTES = 64 << 10;
  // A sync of the log waits for the zeros that the disk was given before it.
  private static final int ZEROS_PER_SYNC = 4 * ZEROS_BYTES;
  private static final int LARGE_SYNC_BYTES = 48 << 10;

  private final Path directory;
  private final WalFile.Opener opener;
  private final int segmentBytes;
  private final long ampleBytes;
  private final Deque<Path> spares = new ArrayDeque<>();
  private long nextNumber;

  /** The average over the previous segment. */
  private volatile long bytesPerSync;

  /** Whether the writer waits for a file. Until it has one, the log has nothing to sync. */
  private volatile boolean isWriterWaiting;

  /** A file open for writing, with the segment number for its header. */
  record Taken(Path path, long number, long bytes, WalFile file) {}

  /**
   * @param ampleBytes the free disk space above which space counts as ample
   */
  WalPool(
      Path directory, WalFile.Opener opener, int segmentBytes, long nextNumber, long ampleBytes) {
    this.ampleBytes = ampleBytes;
    this.directory = directory;
    this.opener = opener;
    this.segmentBytes = segmentBytes;
    this.nextNumber = nextNumber;
  }

  /** Chooses a segment size for the disk that holds the directory. */
  static int segmentBytes(Path directory) throws IOException {
    long share = Files.getFileStore(directory).getTotalSpace() / SEGMENTS_PER_DISK;
    return (int) Math.max(4 * ZEROS_BYTES, Math.min(MAX_SEGMENT_BYTES, share)) & -ZEROS_BYTES;
  }

  int segmentBytes() {
    return segmentBytes;
  }

  void noteBytesPerSync(long bytes) {
    bytesPerSync = bytes;
  }

  /** Takes a file of at least this size. */
  Taken take(long atLeast) throws IOException {
    isWriterWaiting = true;
    try {
      return takeOrCreate(atLeast);
    } finally {
      isWriterWaiting = false;
    }
  }

  private synchronized Taken takeOrCreate(long atLeast) throws IOException {
    long number = nextNumber++;
    Path path = directory.resolve(name(number, IN_USE));
    if (atLeast > segmentBytes) {
      long bytes = (atLeast + ZEROS_BYTES - 1) / ZEROS_BYTES * ZEROS_BYTES;
      create(path, bytes);
      return new Taken(path, number, bytes, opener.open(path));
    }
    prepare();
    Files.move(spares.remove(), path);
    return new Taken(path, number, segmentBytes, opener.open(path));
  }

  /** Preallocates a spare file if there is none, so that no writer has to wait for one. */
  synchronized void prepare() throws IOException {
    if (spares.isEmpty()) {
      Path path = directory.resolve(name(nextNumber++, SPARE));
      create(path, segmentBytes);
      spares.add(path);
    }
  }

  /** Prepares a spare with a single sync, for a caller that blocks the writer meanwhile. */
  void prepareAtOnce() throws IOException {
    isWriterWaiting = true;
    try {
      prepare();
    } finally {
      isWriterWaiting = false;
    }
  }

  /** Replaces the spares, which may have records of their earlier use, by a new one. */
  void renewSpares() throws IOException {
    for (Path spare = takeSpare(); spare != null; spare = takeSpare()) {
      Files.delete(spare);
    }
    prepare();
  }

  private synchronized @Nullable Path takeSpare() {
    return spares.poll();
  }

  void syncDirectory() throws IOException {
    DurableFiles.syncDirectory(directory);
  }

  synchronized boolean isEmpty() {
    return spares.isEmpty();
  }

  private void create(Path path, long bytes) throws IOException {
    try (WalFile file = opener.open(path)) {
      ByteBuffer zeros = ByteBuffer.allocateDirect(ZEROS_BYTES);
      // Holes read as zeros too, but reserve no space.
      boolean isSparse = bytesPerSync >= LARGE_SYNC_BYTES && hasAmpleSpace();
      for (long at = isSparse ? bytes - ZEROS_BYTES : 0; at < bytes; at += zeros.capacity()) {
        if (at > 0 && at % ZEROS_PER_SYNC == 0 && !isWriterWaiting) {
          file.force();
        }
        file.write(zeros.clear(), at);
      }
      file.force();
    } catch (IOException e) {
      // Usually the disk is full, and a partial file would keep it full.
      Files.deleteIfExists(path);
      throw e;
    }
    DurableFiles.syncDirectory(directory);
  }

  /** Recycles or deletes a segment file whose records are no longer needed. */
  void recycle(Path path) throws IOException {
    // Without the lock: a deletion can wait for the disk, and the writer may need a spare.
    if (!keep(path)) {
      Files.delete(path);
    }
  }

  private synchronized boolean keep(Path path) throws IOException {
    if (spares.size() >= (hasAmpleSpace() ? MAX_SPARES : MIN_SPARES)
        || Files.size(path) != segmentBytes) {
      return false;
    }
    // No sync needed: if the old header comes back, replaying the segment changes nothing.
    try (WalFile file = opener.open(path)) {
      file.write(ByteBuffer.allocate(WalFormat.HEADER_BYTES), 0);
    }
    Path spare = directory.resolve(name(nextNumber++, SPARE));
    Files.move(path, spare);
    spares.add(spare);
    return true;
  }

  private boolean hasAmpleSpace() throws IOException {
    return segmentBytes == MAX_SEGMENT_BYTES
        && Files.getFileStore(directory).getUsableSpace() > ampleBytes;
  }

  private static String name(long number, String suffix) {
    return String.format(Locale.ROOT, "%012d%s", number, suffix);
  }

  /** Whether a file is part of the log. Earlier versions used the digits of any locale. */
  public static boolean owns(Path file) {
    String name = file.getFileName().toString();
    return name.endsWith(IN_USE) || name.endsWith(SPARE);
  }

  /** The number in a file's name, 0 when it has none in ASCII. */
  static long number(Path file) {
    String name = file.getFileName().toString();
    return name.matches("\\d{12,18}\\..*")
        ? Long.parseLong(name.substring(0, name.indexOf('.')))
        : 0;
  }
}
