package io.quorate.storage.data.snapshot;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.LongSupplier;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the rows of a snapshot file, with one block in memory. Its methods throw {@link
 * SnapshotDamagedException} and {@link UncheckedIOException}. Not thread-safe.
 */
final class RowCursor implements Iterator<Row> {
  private static final LZ4SafeDecompressor LZ4 =
      LZ4Factory.fastestJavaInstance().safeDecompressor();

  /** LZ4's maximum compression ratio. */
  private static final long LZ4_MOST = 255;

  private static final byte[] NO_BYTES = new byte[0];

  private final SnapshotReader file;
  private final long end;
  private final @Nullable LongSupplier wanted;
  private long blockOffset;
  private long nextOffset;
  private ByteReader in = new ByteReader(NO_BYTES);
  private int rowsLeft;
  private byte @Nullable [] key;
  private long lastRevision;

  /** Whether the key belongs to a row whose versions were not read yet. */
  private boolean isAtRow;

  /** The versions of that row must be older than this revision. */
  private long below;

  /** The bytes that were unread in a released block; 0 while the block is in memory. */
  private int releasedBytes;

  /**
   * Creates a cursor over the blocks between two offsets.
   *
   * @param wanted supplies the offset of each block to read, and then {@code end}; null for all
   */
  RowCursor(SnapshotReader file, long start, long end, @Nullable LongSupplier wanted) {
    this.file = file;
    this.nextOffset = start;
    this.end = end;
    this.wanted = wanted;
  }

  @Override
  public boolean hasNext() {
    try {
      isAtRow = isAtRow || readKey();
      return isAtRow;
    } catch (MalformedException | LZ4Exception | IllegalArgumentException e) {
      throw damaged(e);
    }
  }

  /** The key of the row that {@link #next} will return. */
  byte[] nextKey() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return Objects.requireNonNull(key);
  }

  /**
   * Frees the block if all that remains of it is one large row, which {@link #next} then reads
   * again. A merge of many files would otherwise hold a large value of each.
   */
  void releaseLargeRow() {
    if (isAtRow && rowsLeft == 0 && in.remaining() > 2 * SnapshotFormat.BLOCK_BYTES) {
      releasedBytes = in.remaining();
      in = new ByteReader(NO_BYTES);
    }
  }

  @Override
  public Row next() {
    byte[] rowKey = nextKey();
    try {
      if (releasedBytes > 0) {
        readBlock();
        in.skip(in.remaining() - releasedBytes);
        releasedBytes = 0;
      }
      isAtRow = false;
      return new Row(rowKey, readVersions());
    } catch (MalformedException | LZ4Exception | IllegalArgumentException e) {
      throw damaged(e);
    }
  }

  private static SnapshotDamagedException damaged(RuntimeException cause) {
    return new SnapshotDamagedException("damaged: " + cause.getMessage(), cause);
  }

  private boolean readKey() {
    boolean isFirst = rowsLeft == 0;
    if (isFirst) {
      in.end();
      blockOffset = wanted == null ? nextOffset : wanted.getAsLong();
      if (blockOffset == end) {
        return false;
      }
      rowsLeft = readBlock();
    }
    byte[] previous = isFirst || key == null ? NO_BYTES : key;
    int shared = in.boundedVarint("shared bytes", previous.length);
    byte[] suffix = in.bytes("key", SnapshotFormat.MAX_KEY_BYTES - shared);
    byte[] next = Arrays.copyOf(previous, shared + suffix.length);
    System.arraycopy(suffix, 0, next, shared, suffix.length);
    int order = key == null ? -1 : Arrays.compareUnsigned(key, next);
    if (order > 0 || (order == 0 && !isFirst)) {
      throw new SnapshotDamagedException("keys do not ascend");
    }
    key = next;
    below = order == 0 ? lastRevision : Long.MAX_VALUE;
    rowsLeft--;
    return true;
  }

  private List<Version> readVersions() {
    int count = in.boundedVarint("versions", Math.min(in.remaining(), file.maxVersions()));
    if (count == 0) {
      throw new SnapshotDamagedException("a key without a version");
    }
    List<Version> versions = new ArrayList<>(Math.min(count, 16));
    long newer = below;
    for (int i = 0; i < count; i++) {
      Version version = SnapshotFormat.readVersion(in);
      if (version.modRevision() >= newer) {
        throw new SnapshotDamagedException("versions do not descend");
      }
      newer = version.modRevision();
      versions.add(version);
    }
    lastRevision = newer;
    return versions;
  }

  /** Reads and checks the block at {@link #blockOffset}; returns its number of rows. */
  private int readBlock() {
    try {
      ByteReader head = new ByteReader(file.bytes(blockOffset, SnapshotFormat.BLOCK_HEAD_BYTES));
      int packing = head.u8();
      int packedLength = head.i32();
      int length = head.i32();
      int rows = head.i32();
      if (packing > SnapshotFormat.LZ4
          || packedLength < 0
          || packedLength > end - blockOffset
          || Math.max(length, packedLength) > file.maxBlockBytes()
          || length < (packing == SnapshotFormat.PLAIN ? packedLength : 1)
          || length > (packing == SnapshotFormat.PLAIN ? packedLength : LZ4_MOST * packedLength)
          || rows < 1) {
        throw new SnapshotDamagedException(
            "a block of " + packedLength + " bytes at " + blockOffset);
      }
      int size = SnapshotFormat.BLOCK_HEAD_BYTES + packedLength;
      byte[] block = file.checked(blockOffset, size, "the block at " + blockOffset);
      in =
          packing == SnapshotFormat.PLAIN
              ? new ByteReader(block, SnapshotFormat.BLOCK_HEAD_BYTES, packedLength)
              : unpack(block, packedLength, length);
      nextOffset = blockOffset + size + SnapshotFormat.HASH_BYTES;
      return rows;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ByteReader unpack(byte[] block, int packedLength, int length) {
    byte[] body = new byte[length];
    int made = LZ4.decompress(block, SnapshotFormat.BLOCK_HEAD_BYTES, packedLength, body, 0);
    if (made != length) {
      throw new SnapshotDamagedException("the block at " + blockOffset + " unpacks to " + made);
    }
    return new ByteReader(body);
  }
}
