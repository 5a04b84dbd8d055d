package io.quorate.storage.data.snapshot;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.data.mvcc.MvccStore.KeySink;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.NewFile;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.xxhash.StreamingXXHash64;
import org.jspecify.annotations.Nullable;

/**
 * Writes a snapshot file ({@link SnapshotFormat}) row by row, with one block in memory. The file
 * gets its final name once it is finished and synced; closing earlier discards it. Not thread-safe.
 */
public final class SnapshotWriter implements AutoCloseable {
  private static final LZ4Compressor LZ4 = LZ4Factory.fastestJavaInstance().fastCompressor();

  private static final int MAX_FAILURES = 5;
  private static final int HEAD_BYTES = SnapshotFormat.BLOCK_HEAD_BYTES;

  private final NewFile file;
  private final boolean compress;
  private final boolean isIncrement;
  private final BackgroundThrottle throttle;
  private final BooleanSupplier cancelled;
  private final StreamingXXHash64 fileHash = XxHash64.streaming();

  /** The open block, after room for its head; empty while it has no row. */
  private final ByteWriter block = new ByteWriter(2 * SnapshotFormat.BLOCK_BYTES);

  private final ByteWriter row = new ByteWriter(1 << 10);
  private final ByteWriter index = new ByteWriter(1 << 10);
  private byte[] packed = new byte[0];

  /** Consecutive incompressible blocks; compression is skipped with exponential backoff. */
  private int failures;

  private int plainBlocks;
  private byte @Nullable [] blockFirstKey;
  private byte @Nullable [] lastKey;
  private int blockRows;
  private int blocks;
  private long offset;
  private long rows;
  private long versions;
  private long rawBytes;

  private SnapshotWriter(
      NewFile file,
      boolean compress,
      boolean isIncrement,
      BackgroundThrottle throttle,
      BooleanSupplier cancelled) {
    this.file = file;
    this.isIncrement = isIncrement;
    this.compress = compress;
    this.throttle = throttle;
    this.cancelled = cancelled;
  }

  /**
   * Starts a file.
   *
   * @param file committed when the snapshot is finished; closed with the writer
   * @param compress whether to compress blocks with LZ4 where that saves space
   * @param cancelled checked before each block; true makes the call throw {@link
   *     CancellationException}
   */
  public static SnapshotWriter create(
      NewFile file,
      SnapshotMetadata info,
      boolean compress,
      BackgroundThrottle throttle,
      BooleanSupplier cancelled)
      throws IOException {
    return new SnapshotWriter(file, compress, false, throttle, cancelled).start(info);
  }

  /** Starts an increment; see {@link #create}. */
  static SnapshotWriter createIncrement(
      NewFile file, SnapshotMetadata info, BackgroundThrottle throttle, BooleanSupplier cancelled)
      throws IOException {
    return new SnapshotWriter(file, true, true, throttle, cancelled).start(info);
  }

  private SnapshotWriter start(SnapshotMetadata info) throws IOException {
    try {
      writeMeta(info);
      return this;
    } catch (Throwable e) {
      close();
      throw e;
    }
  }

  /** Writes all rows of a view and finishes the file. */
  public static Summary write(
      PinnedView view,
      Path file,
      String clusterId,
      String groupId,
      long createdAtMs,
      BackgroundThrottle throttle,
      BooleanSupplier cancelled)
      throws IOException {
    SnapshotMetadata info = new SnapshotMetadata(clusterId, groupId, createdAtMs, view.position());
    try (SnapshotWriter writer =
        create(DurableFiles.create(file), info, true, throttle, cancelled)) {
      view.forEach(writer.sink());
      return writer.finish();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Adds each key that it receives; throws {@link UncheckedIOException}. */
  KeySink sink() {
    return (key, keyVersions) -> {
      try {
        add(key, keyVersions);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return true;
    };
  }

  /** The size of the finished blocks before compression. */
  long rawBytes() {
    return rawBytes;
  }

  /** The size of the index, which stays in memory until the end. */
  public int indexBytes() {
    return index.size();
  }

  /** The totals of a finished file. */
  public record Summary(long bytes, long rows, long versions) {}

  private void writeMeta(SnapshotMetadata info) throws IOException {
    ByteWriter meta = new ByteWriter(256);
    meta.i64(isIncrement ? SnapshotFormat.INCREMENT_MAGIC : SnapshotFormat.MAGIC).i32(0);
    SnapshotFormat.writeMeta(meta, info);
    meta.i32At(8, meta.size() - SnapshotFormat.META_HEAD_BYTES);
    meta.i64(XxHash64.hash(meta.array(), 0, meta.size()));
    append(meta.array(), meta.size());
  }

  /**
   * Adds a key.
   *
   * @param key greater than all earlier keys
   * @param rowVersions newest first, at least one
   */
  public void add(byte[] key, List<Version> rowVersions) throws IOException {
    if (lastKey != null && Arrays.compareUnsigned(lastKey, key) >= 0) {
      throw new IllegalArgumentException("keys do not ascend");
    }
    if (key.length > SnapshotFormat.MAX_KEY_BYTES || rowVersions.isEmpty()) {
      throw new IllegalArgumentException(
          "a row with a key of " + key.length + " bytes, " + rowVersions.size() + " versions");
    }
    addRows(key, rowVersions);
  }

  /** Adds a row, which may continue the last key with older versions. */
  void add(Row next) throws IOException {
    if (Arrays.equals(lastKey, next.key())) {
      endBlock();
      addRows(next.key(), next.versions());
    } else {
      add(next.key(), next.versions());
    }
  }

  private void addRows(byte[] key, List<Version> rowVersions) throws IOException {
    if (rowVersions.size() == 1
        && rowVersions.get(0).value().length < SnapshotFormat.BLOCK_BYTES / 2) {
      // Most rows are like this one, and need no buffer in which to be measured.
      SnapshotFormat.writeVersion(beginRow(key, 1), rowVersions.get(0));
      endBlockIfFull();
      return;
    }
    int rowBytes = isIncrement ? SnapshotFormat.INCREMENT_ROW_BYTES : SnapshotFormat.ROW_BYTES;
    Iterator<Version> left = rowVersions.iterator();
    while (left.hasNext()) {
      row.clear();
      int count = 0;
      while (left.hasNext() && row.size() < rowBytes) {
        SnapshotFormat.writeVersion(row, left.next());
        count++;
      }
      if (isIncrement && row.size() >= SnapshotFormat.BLOCK_BYTES) {
        endBlock();
      }
      beginRow(key, count).raw(row.array(), 0, row.size());
      endBlockIfFull();
    }
  }

  /** Returns the block, to which the caller adds the versions. */
  private ByteWriter beginRow(byte[] key, int count) {
    int shared = 0;
    if (blockRows == 0) {
      blockFirstKey = key;
      block.u8(SnapshotFormat.PLAIN).i32(0).i32(0).i32(0);
    } else if (lastKey != null) {
      shared = Arrays.mismatch(lastKey, key);
    }
    block.varint(shared).varint(key.length - shared).raw(key, shared, key.length - shared);

    lastKey = key;
    blockRows++;
    rows++;
    versions += count;
    return block.varint(count);
  }

  private void endBlockIfFull() throws IOException {
    if (block.size() - HEAD_BYTES >= SnapshotFormat.BLOCK_BYTES) {
      endBlock();
    }
  }

  private void endBlock() throws IOException {
    if (blockRows == 0 || blockFirstKey == null) {
      return;
    }
    index.varint(offset).bytes(blockFirstKey);
    blocks++;
    int length = block.size() - HEAD_BYTES;
    rawBytes += length;
    if (compress && plainBlocks > 0) {
      plainBlocks--;
    } else if (compress) {
      tryCompressing(length);
    }
    block.i32At(1, block.size() - HEAD_BYTES);
    block.i32At(1 + Integer.BYTES, length);
    block.i32At(1 + 2 * Integer.BYTES, blockRows);
    block.i64(XxHash64.hash(block.array(), 0, block.size()));
    throttle.passBlock(block.size(), cancelled);
    append(block.array(), block.size());
    block.clear();
    blockRows = 0;
  }

  /** Replaces the block's rows by their compressed form, if that saves enough. */
  private void tryCompressing(int length) {
    int most = LZ4.maxCompressedLength(length);
    if (packed.length < most) {
      packed = new byte[most];
    }
    int size = LZ4.compress(block.array(), HEAD_BYTES, length, packed, 0);
    if (size < length - length / 8) {
      block.clear();
      block.u8(SnapshotFormat.LZ4).i32(0).i32(0).i32(0).raw(packed, 0, size);
      failures = 0;
    } else {
      failures = Math.min(failures + 1, MAX_FAILURES);
      plainBlocks = 1 << failures;
    }
  }

  /** Writes the index and the trailer, and commits the file. */
  public Summary finish() throws IOException {
    endBlock();
    long indexOffset = offset;
    ByteWriter head = new ByteWriter(SnapshotFormat.INDEX_HEAD_BYTES + 10 + index.size() + 8);
    head.u8(SnapshotFormat.INDEX).i32(0).varint(blocks).raw(index.array(), 0, index.size());
    head.i32At(1, head.size() - SnapshotFormat.INDEX_HEAD_BYTES);
    head.i64(XxHash64.hash(head.array(), 0, head.size()));
    append(head.array(), head.size());
    ByteWriter trailer = new ByteWriter(SnapshotFormat.TRAILER_BYTES);
    trailer.i64(indexOffset).i64(rows).i64(versions);
    append(trailer.array(), trailer.size());
    trailer.clear();
    trailer.i64(fileHash.getValue()).i64(SnapshotFormat.END_MAGIC);
    append(trailer.array(), trailer.size());
    file.commit();
    return new Summary(offset, rows, versions);
  }

  private void append(byte[] bytes, int length) throws IOException {
    fileHash.update(bytes, 0, length);
    file.write(bytes, 0, length);
    offset += length;
  }

  /** Discards the file unless {@link #finish} was called. */
  @Override
  public void close() throws IOException {
    fileHash.close();
    file.close();
  }
}
