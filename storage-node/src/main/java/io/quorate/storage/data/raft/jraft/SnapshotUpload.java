package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.storage.io.FileReader;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Serves the files of a leader's snapshot to one follower, and tracks whether it still reads.
 *
 * <p>Unlike JRaft's file reader, it adds a {@link FileFingerprint} to each listed file, and reads a
 * chunk at once instead of copying its buffer after each KiB. Thread-safe.
 */
final class SnapshotUpload implements FileReader {
  private static final int MAX_CHUNK_BYTES = 1 << 20;

  /** The slowest load of a snapshot for which a leader waits, about 250 kB a second. */
  private static final long LOADED_BYTES_PER_MS = 250;

  private final SnapshotReader snapshot;
  private final Runnable onRead;

  // Guarded by this.
  private long readNanos = System.nanoTime();
  private long snapshotBytes;
  private String currentFile = "";
  private boolean isAtEndOfFile;

  SnapshotUpload(SnapshotReader snapshot, Runnable onRead) {
    this.snapshot = snapshot;
    this.onRead = onRead;
  }

  /**
   * Whether the follower has read within the timeout. After the end of a file it may be loading the
   * snapshot, so it gets more time in proportion to the snapshot's size.
   */
  synchronized boolean isProgressing(long timeoutMs) {
    long loadMs = isAtEndOfFile ? snapshotBytes / LOADED_BYTES_PER_MS : 0;
    return (System.nanoTime() - readNanos) / 1_000_000 < timeoutMs + loadMs;
  }

  /** Restarts the idle timeout. */
  synchronized void keepAlive() {
    readNanos = System.nanoTime();
  }

  @Override
  public String getPath() {
    return snapshot.getPath();
  }

  @Override
  public int readFile(ByteBufferCollector into, String name, long offset, long maxCount)
      throws IOException {
    if (name.equals(Snapshot.JRAFT_SNAPSHOT_META_FILE)) {
      into.put(listing().toByteArray());
      recordRead(name, false);
      return EOF;
    }
    if (snapshot.getFileMeta(name) == null) {
      throw new FileNotFoundException("the snapshot has no file " + name);
    }
    try (RandomAccessFile in = new RandomAccessFile(Path.of(getPath(), name).toFile(), "r")) {
      long remaining = Math.max(0, in.length() - offset);
      byte[] chunk = new byte[(int) Math.min(remaining, Math.min(maxCount, MAX_CHUNK_BYTES))];
      in.seek(offset);
      in.readFully(chunk);
      into.setBuffer(ByteBuffer.wrap(chunk).position(chunk.length));
      boolean isLast = chunk.length == remaining;
      recordRead(name, isLast);
      return isLast ? EOF : chunk.length;
    }
  }

  private LocalSnapshotPbMeta listing() throws IOException {
    LocalSnapshotPbMeta.Builder listing = LocalSnapshotPbMeta.newBuilder().setMeta(snapshot.load());
    long bytes = 0;
    for (String name : snapshot.listFiles()) {
      Path file = Path.of(getPath(), name);
      bytes += Files.size(file);
      listing.addFiles(
          LocalSnapshotPbMeta.File.newBuilder()
              .setName(name)
              .setMeta(LocalFileMeta.newBuilder().setChecksum(FileFingerprint.of(file))));
    }
    synchronized (this) {
      snapshotBytes = bytes;
    }
    return listing.build();
  }

  private synchronized void recordRead(String name, boolean isLast) {
    // The chunks in flight are served in any order.
    isAtEndOfFile = isLast || (isAtEndOfFile && name.equals(currentFile));
    currentFile = name;
    readNanos = System.nanoTime();
    onRead.run();
  }
}
