package io.quorate.storage.data.snapshot;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.IntConsumer;
import java.util.stream.StreamSupport;
import net.jpountz.xxhash.StreamingXXHash64;

/**
 * Reads a snapshot file ({@link SnapshotFormat}). Opening checks the header and the trailer;
 * reading rows checks their blocks; {@link #verify} checks the whole file. Any corruption throws
 * {@link SnapshotDamagedException}, and allocations are bounded by the file's size. Not
 * thread-safe.
 */
public final class SnapshotReader implements AutoCloseable {
  /** The limits of an untrusted file. A full block and the largest row fit into the first. */
  private static final int UNTRUSTED_BLOCK_BYTES = 2 << 20;

  private static final int UNTRUSTED_INDEX_BYTES = 64 << 20;

  private final SeekableByteChannel channel;
  private final long size;
  private final SnapshotMetadata info;
  private final long firstBlock;
  private final long indexOffset;
  private final long rowCount;
  private final long versionCount;

  private final boolean isIncrement;
  private boolean isUntrusted;

  private SnapshotReader(SeekableByteChannel channel, boolean mayBeIncrement) throws IOException {
    this.channel = channel;
    this.size = channel.size();
    ByteReader head = new ByteReader(bytes(0, SnapshotFormat.META_HEAD_BYTES));
    long magic = head.i64();
    this.isIncrement = magic == SnapshotFormat.INCREMENT_MAGIC;
    if (magic != SnapshotFormat.MAGIC
        && !(mayBeIncrement && magic == SnapshotFormat.INCREMENT_MAGIC)) {
      throw new SnapshotDamagedException("not a snapshot of format 1");
    }
    int metaLength = head.i32();
    if (metaLength < 0 || metaLength > SnapshotFormat.MAX_META_BYTES) {
      throw new SnapshotDamagedException("a head of " + metaLength + " bytes");
    }
    int metaEnd = SnapshotFormat.META_HEAD_BYTES + metaLength;
    byte[] meta = checked(0, metaEnd, "the head");
    this.info =
        SnapshotFormat.readMeta(new ByteReader(meta, SnapshotFormat.META_HEAD_BYTES, metaLength));
    this.firstBlock = (long) metaEnd + SnapshotFormat.HASH_BYTES;

    long trailerOffset = size - SnapshotFormat.TRAILER_BYTES;
    ByteReader trailer = new ByteReader(bytes(trailerOffset, SnapshotFormat.TRAILER_BYTES));
    this.indexOffset = trailer.i64();
    this.rowCount = trailer.i64();
    this.versionCount = trailer.i64();
    trailer.i64();
    if (trailer.i64() != SnapshotFormat.END_MAGIC) {
      throw new SnapshotDamagedException("the end is missing");
    }
    if (indexOffset < firstBlock || indexOffset > trailerOffset) {
      throw new SnapshotDamagedException("an index at " + indexOffset);
    }
  }

  public static SnapshotReader open(Path file) throws IOException {
    return open(Files.newByteChannel(file));
  }

  /** Opens a snapshot. The channel is closed with the reader, or at once if opening fails. */
  public static SnapshotReader open(SeekableByteChannel channel) throws IOException {
    return open(channel, false);
  }

  /** Opens a part of a snapshot, which is a whole state or an increment. */
  static SnapshotReader openPart(Path file) throws IOException {
    return open(Files.newByteChannel(file), true);
  }

  private static SnapshotReader open(SeekableByteChannel channel, boolean mayBeIncrement)
      throws IOException {
    try {
      return new SnapshotReader(channel, mayBeIncrement);
    } catch (MalformedException | IllegalArgumentException e) {
      channel.close();
      throw new SnapshotDamagedException("damaged: " + e.getMessage(), e);
    } catch (Throwable e) {
      channel.close();
      throw e;
    }
  }

  /**
   * Verifies the whole file and returns its metadata.
   *
   * @throws SnapshotDamagedException if any byte differs from what was written
   */
  public SnapshotMetadata verify() throws IOException {
    verifyChecksum();
    long rows = 0;
    long versions = 0;
    Iterator<Row> all = rows();
    while (all.hasNext()) {
      rows++;
      versions += all.next().versions().size();
    }
    if (rows != rowCount || versions != versionCount) {
      throw new SnapshotDamagedException(
          rows + " rows of " + versions + " versions, not " + rowCount);
    }
    return info;
  }

  /**
   * From now on, accepts only what a backup's part has: small blocks, and one version of each key.
   * A forged file then can't exhaust the heap.
   */
  public void distrust() {
    isUntrusted = true;
  }

  int maxBlockBytes() {
    return isUntrusted ? UNTRUSTED_BLOCK_BYTES : SnapshotFormat.MAX_BLOCK_BYTES;
  }

  int maxVersions() {
    return isUntrusted ? 1 : Integer.MAX_VALUE;
  }

  public SnapshotMetadata info() {
    return info;
  }

  public Position position() {
    return info.position();
  }

  /** All rows, ascending. The iterator throws {@link SnapshotDamagedException}. */
  public Iterator<Row> rows() {
    return cursor();
  }

  RowCursor cursor() {
    return new RowCursor(this, firstBlock, indexOffset, null);
  }

  /**
   * Returns the rows in the ranges, ascending. It reads only the blocks that may overlap them.
   *
   * @param ranges ascending; each must have an end key
   */
  public Iterator<Row> rows(List<KeyRange> ranges) throws IOException {
    try {
      int length = new ByteReader(bytes(indexOffset + 1, Integer.BYTES)).i32();
      if (isUntrusted && length > UNTRUSTED_INDEX_BYTES) {
        throw new SnapshotDamagedException("an index of " + length + " bytes");
      }
      int end = Math.addExact(SnapshotFormat.INDEX_HEAD_BYTES, Math.max(0, length));
      byte[] index = checked(indexOffset, end, "the index");
      Blocks wanted =
          new Blocks(new ByteReader(index, SnapshotFormat.INDEX_HEAD_BYTES, length), ranges);
      return within(ranges, new RowCursor(this, firstBlock, indexOffset, wanted::next));
    } catch (MalformedException | ArithmeticException e) {
      throw new SnapshotDamagedException("damaged: " + e.getMessage(), e);
    }
  }

  /** Selects the rows whose keys are in one of the ranges. Both rows and ranges ascend. */
  private static Iterator<Row> within(List<KeyRange> ranges, Iterator<Row> rows) {
    Deque<KeyRange> left = new ArrayDeque<>(ranges);
    return StreamSupport.stream(
            Spliterators.spliteratorUnknownSize(rows, Spliterator.ORDERED), false)
        .filter(row -> isInNextRange(row.key(), left))
        .iterator();
  }

  /**
   * Drops the ranges that end at or below the key, and returns whether the next one has the key.
   */
  private static boolean isInNextRange(byte[] key, Deque<KeyRange> left) {
    while (!left.isEmpty() && Arrays.compareUnsigned(left.getFirst().end(), key) <= 0) {
      left.removeFirst();
    }
    return !left.isEmpty() && Arrays.compareUnsigned(left.getFirst().start(), key) <= 0;
  }

  /** Walks the index to find the next block that may overlap the ranges. */
  private final class Blocks {
    private final ByteReader index;
    private final List<KeyRange> ranges;
    private int left;
    private long offset;
    private byte[] firstKey = new byte[0];

    Blocks(ByteReader index, List<KeyRange> ranges) {
      this.index = index;
      this.ranges = ranges;
      this.left = index.boundedVarint("blocks", index.remaining());
      step();
    }

    private void step() {
      offset = left == 0 ? indexOffset : index.varint();
      if (left > 0) {
        firstKey = index.bytes("key", SnapshotFormat.MAX_KEY_BYTES);
        left--;
      }
    }

    long next() {
      while (offset < indexOffset) {
        long block = offset;
        byte[] start = firstKey;
        step();
        boolean isLast = offset == indexOffset;
        for (KeyRange range : ranges) {
          if (Arrays.compareUnsigned(start, range.end()) < 0
              && (isLast || Arrays.compareUnsigned(range.start(), firstKey) <= 0)) {
            return block;
          }
        }
      }
      return indexOffset;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  /** Verifies the checksum of the whole file, without decoding its rows. */
  public void verifyChecksum() throws IOException {
    verifyChecksum(bytes -> {});
  }

  /**
   * Verifies the checksum of the whole file.
   *
   * @param pace called with the number of bytes after each read
   */
  void verifyChecksum(IntConsumer pace) throws IOException {
    long hashed = size - 2 * SnapshotFormat.HASH_BYTES;
    byte[] buffer = new byte[256 << 10];
    try (StreamingXXHash64 hash = XxHash64.streaming()) {
      for (long at = 0; at < hashed; ) {
        ByteBuffer window = ByteBuffer.wrap(buffer, 0, (int) Math.min(buffer.length, hashed - at));
        int read = channel.position(at).read(window);
        if (read <= 0) {
          throw new SnapshotDamagedException("the file shrank");
        }
        hash.update(buffer, 0, read);
        at += read;
        pace.accept(read);
      }
      long written = new ByteReader(bytes(hashed, SnapshotFormat.HASH_BYTES)).i64();
      if (hash.getValue() != written) {
        throw new SnapshotDamagedException("the file fails its checksum");
      }
    }
  }

  /** Reads a range and the checksum that follows it, and verifies it. */
  byte[] checked(long offset, int length, String what) throws IOException {
    byte[] bytes = bytes(offset, Math.addExact(length, SnapshotFormat.HASH_BYTES));
    long written = new ByteReader(bytes, length, SnapshotFormat.HASH_BYTES).i64();
    if (XxHash64.hash(bytes, 0, length) != written) {
      throw new SnapshotDamagedException(what + " fails its checksum");
    }
    return bytes;
  }

  byte[] bytes(long offset, int length) throws IOException {
    if (offset < 0 || length < 0 || offset > size - length) {
      throw new SnapshotDamagedException(
          length + " bytes at " + offset + " of a file of " + size + " bytes");
    }
    byte[] bytes = new byte[length];
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    while (buffer.hasRemaining()) {
      if (channel.position(offset + buffer.position()).read(buffer) < 0) {
        throw new SnapshotDamagedException("the file shrank");
      }
    }
    return bytes;
  }

  boolean isIncrement() {
    return isIncrement;
  }
}
