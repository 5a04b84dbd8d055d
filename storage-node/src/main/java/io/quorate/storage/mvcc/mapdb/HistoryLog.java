package io.quorate.storage.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.mvcc.Version;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * The mapped, append-only file of one generation of superseded versions.
 *
 * <pre>
 *   record: i64 supersededBy | i64 modRevision | i32 length of key | i32 length of version | both
 *   at the end, when sealed: one i32 offset per record, in the order of the index | i32 their count
 * </pre>
 *
 * The file is sparse, and as long as its mapping from the start. Blocks are preallocated by writing
 * zeros through the channel, since a full disk is an exception there but a fatal signal in mapped
 * memory. One thread appends; any number read the records that the index has published.
 */
final class HistoryLog {
  static final int HEADER_BYTES = 24;

  /** Capacity of a new generation, its index included; a larger record gets a larger file. */
  private static final int CAPACITY_BYTES = 16 << 20;

  /** Values of at least this size are written through the channel, without preallocation. */
  private static final int LARGE_BYTES = 16 << 10;

  private static final int PIECE_BYTES = 64 << 10;
  private static final int FIRST_STEP_BYTES = 4 << 10;
  private static final int CLAIM_STEP_BYTES = 256 << 10;
  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(CLAIM_STEP_BYTES);

  final Path file;
  private final MappedByteBuffer map;
  private int used;
  private int claimed;

  /** Reset after a large value: the next large one would only overwrite the zeros. */
  private int claimStep = FIRST_STEP_BYTES;

  private final FileChannel channel;

  private HistoryLog(Path file, FileChannel channel, MappedByteBuffer map, int used) {
    this.file = file;
    this.channel = channel;
    this.map = map;
    this.used = used;
  }

  static HistoryLog create(Path file, int firstRecordBytes) throws IOException {
    int capacity = Math.max(CAPACITY_BYTES, firstRecordBytes + (1 << 10));
    FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
    try {
      MappedByteBuffer map = channel.map(FileChannel.MapMode.READ_WRITE, 0, capacity);
      return new HistoryLog(file, channel, map, 0);
    } catch (Throwable e) {
      channel.close();
      throw e;
    }
  }

  /** A sealed file, whose checksum was just verified. */
  static HistoryLog openVerified(Path file) throws IOException {
    FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
    try {
      MappedByteBuffer map = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
      return new HistoryLog(file, channel, map, map.capacity());
    } catch (Throwable e) {
      channel.close();
      throw e;
    }
  }

  /** An upper bound of the record's size. */
  static int recordBytes(byte[] key, @Nullable Version version) {
    int versionBytes = version == null ? 0 : VersionCodec.MAX_HEAD_BYTES + version.value().length;
    return HEADER_BYTES + key.length + versionBytes;
  }

  /** Whether a record fits, and after it an index of {@code records} offsets. */
  boolean fits(int recordBytes, int records) {
    return map.capacity() - used >= (long) recordBytes + 4L * records + 4;
  }

  /**
   * Returns the record's offset.
   *
   * @param version null for a key that was created at {@code supersededBy}
   */
  int append(byte[] key, long supersededBy, @Nullable Version version) throws IOException {
    byte[] value = version == null ? new byte[0] : version.value();
    ByteWriter head = new ByteWriter(HEADER_BYTES + key.length + VersionCodec.MAX_HEAD_BYTES);
    head.i64(supersededBy).i64(version == null ? supersededBy : version.modRevision());
    head.i32(key.length).i32(0).raw(key);
    if (version != null) {
      VersionCodec.head(head, version, 0);
      head.i32At(20, head.size() - HEADER_BYTES - key.length + value.length);
    }
    int offset = used;
    int valueAt = offset + head.size();
    int end = valueAt + value.length;
    if (value.length < LARGE_BYTES) {
      claim(end);
      map.put(offset, head.array(), 0, head.size()).put(valueAt, value);
    } else {
      // Writing through the channel allocates the blocks.
      write(ByteBuffer.wrap(head.array(), 0, head.size()), offset);
      write(ByteBuffer.wrap(value), valueAt);
      claimed = Math.max(claimed, end);
      claimStep = FIRST_STEP_BYTES;
    }
    used = end;
    return offset;
  }

  /** Appends the index, after which nothing more is appended. */
  void seal(int[] offsets) throws IOException {
    claim(used + 4 * offsets.length + 4);
    for (int offset : offsets) {
      map.putInt(used, offset);
      used += 4;
    }
    map.putInt(used, offsets.length);
    used += 4;
  }

  /** The index of a sealed file. */
  int[] offsets() {
    int count = map.getInt(used - 4);
    int[] offsets = new int[count];
    int base = used - 4 - 4 * count;
    for (int i = 0; i < count; i++) {
      offsets[i] = map.getInt(base + 4 * i);
    }
    return offsets;
  }

  private void claim(int end) throws IOException {
    while (claimed < end) {
      int step = Math.min(claimStep, map.capacity() - claimed);
      write(ZEROS.duplicate().limit(step), claimed);
      claimed += step;
      claimStep = Math.min(CLAIM_STEP_BYTES, 2 * claimStep);
    }
  }

  private void write(ByteBuffer bytes, int offset) throws IOException {
    int end = bytes.limit();
    for (int at = offset; at < offset + end; ) {
      // Write in pieces: the thread caches a native buffer of the largest size it has written.
      bytes.limit(Math.min(end, bytes.position() + PIECE_BYTES));
      at += channel.write(bytes, at);
    }
  }

  long supersededBy(int offset) {
    return map.getLong(offset);
  }

  long modRevision(int offset) {
    return map.getLong(offset + 8);
  }

  byte[] key(int offset) {
    byte[] key = new byte[map.getInt(offset + 16)];
    map.get(offset + HEADER_BYTES, key);
    return key;
  }

  Version version(int offset, boolean keysOnly) {
    int at = offset + HEADER_BYTES + map.getInt(offset + 16);
    int length = map.getInt(offset + 20);
    byte[] head = new byte[Math.min(length, VersionCodec.MAX_HEAD_BYTES)];
    map.get(at, head);
    ByteReader in = new ByteReader(head);
    Version version = VersionCodec.decode(in, true);
    if (keysOnly) {
      return version;
    }
    int headBytes = head.length - in.remaining();
    byte[] value = new byte[length - headBytes];
    map.get(at + headBytes, value);
    return version.withValue(value);
  }

  /** Compares a key with the one at an offset. */
  int compareKey(byte[] key, int offset) {
    int length = map.getInt(offset + 16);
    return KeyBlock.compare(key, 0, key.length, map, offset + HEADER_BYTES, length);
  }

  /** Compares the keys at two offsets, as {@link KeyBlock#compare} does. */
  int compareKeys(int left, int right) {
    int leftLength = map.getInt(left + 16);
    int rightLength = map.getInt(right + 16);
    int leftKey = left + HEADER_BYTES;
    int rightKey = right + HEADER_BYTES;
    int shorter = Math.min(leftLength, rightLength);
    int i = 0;
    for (; i <= shorter - 8; i += 8) {
      int order = Long.compareUnsigned(map.getLong(leftKey + i), map.getLong(rightKey + i));
      if (order != 0) {
        return order;
      }
    }
    for (; i < shorter; i++) {
      int order = Byte.compareUnsigned(map.get(leftKey + i), map.get(rightKey + i));
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(leftLength, rightLength);
  }

  int usedBytes() {
    return used;
  }

  /** Unmaps the file and truncates it to the written size. There must be no readers left. */
  void close(boolean sync) throws IOException {
    try (channel) {
      MappedFile.unmap(map);
      if (!map.isReadOnly()) {
        channel.truncate(used);
        if (sync) {
          channel.force(true);
        }
      }
    }
  }
}
