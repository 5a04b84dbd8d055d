package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.platform.file.Checksums;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.WriteBehind;
import io.quorate.storage.platform.memory.DirectBuffers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * The mapped, append-only file of one generation of superseded versions. A sealed file ends with a
 * {@link SealedIndex}, and holds no descriptor.
 *
 * <pre>
 * record = head value
 * head   = checksum:i32 supersededBy:i64 modRevision:i64 keyLength:i32 versionLength:u8
 *          valueLength:i32 valueChecksum:i32 key version [stamp]
 *          the version without its value, and the stamp of its deletion; versionLength counts both
 * </pre>
 *
 * Checksums are CRC32C. That of a head covers the rest of the head and is XORed with the record's
 * offset, so that misplaced bytes fail too. Every read copies bytes to the heap and verifies the
 * copy.
 *
 * <p>The file is sparse, and as long as its mapping until it is sealed. Blocks are preallocated by
 * writing zeros through the channel, since a full disk is an exception there but a fatal signal in
 * mapped memory. One thread appends; any number read the records that an index has published.
 */
final class HistoryLog {
  static final int SUPERSEDED_BY_AT = 4;
  static final int MOD_REVISION_AT = 12;
  static final int KEY_LENGTH_AT = 20;
  static final int VERSION_LENGTH_AT = 24;
  static final int VALUE_LENGTH_AT = 25;
  static final int VALUE_CHECKSUM_AT = 29;
  static final int HEADER_BYTES = 33;

  static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /** Keeps a damaged length from allocating much; no key of a store is this long. */
  private static final int MAX_KEY_BYTES = 1 << 20;

  /** Values of at least this size are written through the channel, without preallocation. */
  private static final int LARGE_BYTES = 16 << 10;

  /** A version without its value, and the stamp of its deletion. */
  private static final int MAX_VERSION_BYTES = VersionCodec.MAX_HEAD_BYTES + Stamp.MAX_STORED_BYTES;

  private static final int PIECE_BYTES = 64 << 10;
  private static final int FIRST_STEP_BYTES = 4 << 10;
  private static final int CLAIM_STEP_BYTES = 256 << 10;
  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(CLAIM_STEP_BYTES);
  private static final byte[] NOTHING = new byte[0];

  final Path file;
  private final MappedByteBuffer map;

  private final ByteWriter head = new ByteWriter(128);

  /** Null once the file is sealed. */
  private @Nullable FileChannel channel;

  /** Only grows. A reader sees at least the end of each record that was published to it. */
  private int used;

  private int claimed;

  /** Reset after a large value: the next large one would only overwrite the zeros. */
  private int claimStep = FIRST_STEP_BYTES;

  // The end of what was passed to the write-behind, and the bytes of large values after it.
  private int queued;
  private int largeBytes;

  /** The kernel reports a lost write only once, which may be to the write-behind. */
  private volatile @Nullable UncheckedIOException syncFailure;

  /** A sync holds a reference, so that a close on the apply thread need not wait for the disk. */
  private final ReferenceCount mapping;

  private HistoryLog(Path file, @Nullable FileChannel channel, MappedByteBuffer map, int used) {
    this.file = file;
    this.channel = channel;
    this.map = map;
    this.mapping = new ReferenceCount(() -> DirectBuffers.free(map));

    this.used = used;
  }

  /** Creates a file for at most {@code capacity} bytes of records and index. */
  static HistoryLog create(Path file, int capacity) throws IOException {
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

  /** Maps a sealed file without reading it. */
  static HistoryLog open(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      MappedByteBuffer map = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
      return new HistoryLog(file, null, map, map.capacity());
    }
  }

  /** An upper bound of the record's size. */
  static int recordBytes(byte[] key, @Nullable Version version) {
    int versionBytes = version == null ? 0 : MAX_VERSION_BYTES + version.value().length;
    return HEADER_BYTES + key.length + versionBytes;
  }

  /**
   * Returns the record's offset.
   *
   * @param version null for a key that was created at {@code supersededBy}
   * @param deletion {@link Stamp#NONE} unless that revision deleted the key
   */
  int append(byte[] key, long supersededBy, @Nullable Version version, Stamp deletion)
      throws IOException {
    return append(
        key, supersededBy, version, deletion, version == null ? NOTHING : version.value());
  }

  /**
   * Returns the offset of a creation's record.
   *
   * @param otherKeys the value of a {@link CreationRun}; empty for a single key
   */
  int appendCreation(byte[] key, long revision, byte[] otherKeys) throws IOException {
    return append(key, revision, null, Stamp.NONE, otherKeys);
  }

  private int append(
      byte[] key, long supersededBy, @Nullable Version version, Stamp deletion, byte[] value)
      throws IOException {
    int offset = used;
    head.clear();
    head.i32(0).i64(supersededBy).i64(version == null ? supersededBy : version.modRevision());
    head.i32(key.length).u8(0).i32(value.length).i32(Checksums.crc32c(value)).raw(key);
    if (version != null) {
      VersionCodec.head(head, version, 0);
      if (deletion.isKnown()) {
        deletion.write(head);
      }
      head.array()[VERSION_LENGTH_AT] = (byte) (head.size() - HEADER_BYTES - key.length);
    }
    head.i32At(
        0, Checksums.crc32c(head.array(), Integer.BYTES, head.size() - Integer.BYTES) ^ offset);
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
    // Small values add up slowly, and their files are often dropped before they reach the disk.
    if (value.length > LargeValues.THRESHOLD_BYTES) {
      writeBehind(value.length, end);
    }
    used = end;
    return offset;
  }

  private void writeBehind(int valueBytes, int end) {
    largeBytes += valueBytes;
    if (largeBytes >= WriteBehind.STEP_BYTES) {
      int from = queued;
      WriteBehind.shared().add(() -> sync(from, end));
      queued = end;
      largeBytes = 0;
    }
  }

  /** Writes a range to disk, unless the file is closed; for any thread. */
  void sync(int from, int end) {
    if (mapping.tryRetain()) {
      try {
        map.force(from, end - from);
      } catch (UncheckedIOException e) {
        syncFailure = e;
        throw e;
      } finally {
        mapping.release();
      }
    }
  }

  /** Makes a sealed file durable; see {@link DurableFiles#syncMapped}. */
  void sync(Runnable beforeStep) throws IOException {
    DurableFiles.syncMapped(file, map, used, beforeStep);
    UncheckedIOException earlier = syncFailure;
    if (earlier != null) {
      throw earlier;
    }
  }

  /** Writes the index at an offset after the records; nothing more is appended. */
  void seal(byte[] index, int offset) throws IOException {
    write(ByteBuffer.wrap(index), offset);
    used = offset + index.length;
    try (FileChannel last = writable()) {
      channel = null;
      last.truncate(used);
    }
  }

  private FileChannel writable() {
    if (channel == null) {
      throw new IllegalStateException(file + " is sealed");
    }
    return channel;
  }

  private void claim(int end) throws IOException {
    while (claimed < end) {
      int step = Math.min(claimStep, map.capacity() - claimed);
      if (step == 0) {
        throw new IllegalStateException(file + " is full");
      }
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
      at += writable().write(bytes, at);
    }
  }

  /** Reads and verifies the head of the record at an offset. */
  HistoryRecord record(int offset) {
    requireWithin(offset, HEADER_BYTES);
    int keyLength = map.getInt(offset + KEY_LENGTH_AT);
    if (keyLength < 0 || keyLength > MAX_KEY_BYTES) {
      throw damaged("a record's length is out of bounds", offset);
    }
    byte[] bytes =
        new byte[HEADER_BYTES + keyLength + (map.get(offset + VERSION_LENGTH_AT) & 0xFF)];
    copy(offset, bytes);
    int expected = Checksums.crc32c(bytes, Integer.BYTES, bytes.length - Integer.BYTES) ^ offset;
    if ((int) INT.get(bytes, 0) != expected) {
      throw damaged("a record fails its checksum", offset);
    }
    return new HistoryRecord(this, offset, bytes);
  }

  /** Reads and verifies a value that a verified head describes. */
  byte[] value(int offset, int length, int checksum) {
    byte[] value = new byte[length];
    copy(offset, value);
    if (Checksums.crc32c(value, 0, length) != checksum) {
      throw damaged("a value fails its checksum", offset);
    }
    return value;
  }

  /** Fills an array with bytes of the file, which the caller must verify. */
  void copy(int offset, byte[] into) {
    requireWithin(offset, into.length);
    map.get(offset, into);
  }

  private void requireWithin(int offset, int length) {
    if (offset < 0 || length > used - offset) {
      throw damaged("a read is out of bounds", offset);
    }
  }

  StoreDamagedException damaged(String what, int offset) {
    return new StoreDamagedException(file.getFileName() + ": " + what + " at offset " + offset);
  }

  int usedBytes() {
    return used;
  }

  /** Unmaps the file. There must be no readers left. */
  void close() throws IOException {
    mapping.release();
    if (channel != null) {
      channel.close();
    }
  }
}
