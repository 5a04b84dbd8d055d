package io.quorate.storage.data.mvcc.mapdb;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.storage.platform.memory.DirectBuffers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;

/**
 * The ids of a tree's records, and the location of each: its segment's handle, its offset and its
 * size in one long. The locations are in private mappings of a deleted file. So they take neither
 * heap nor direct memory, and are never written to disk or evicted.
 *
 * <p>The {@link RecordStore} orders all accesses by its locks.
 */
final class RecordIndex {
  static final long NOWHERE = 0;

  private static final int SIZE_BITS = 23;
  private static final int OFFSET_BITS = 21;
  static final int MAX_RECORD_BYTES = (1 << SIZE_BITS) - 1;

  private static final int CHUNK_BITS = 17;
  private static final int CHUNK_IDS = 1 << CHUNK_BITS;

  private final Path scratch;
  private final BitSet ids;
  private volatile ByteBuffer[] chunks = new ByteBuffer[0];

  /** No lower id is free. MapDB does not use 0. */
  private int firstFree = 1;

  /**
   * Creates an index without locations.
   *
   * @param ids those in use, which the index takes over
   */
  RecordIndex(Path directory, BitSet ids) {
    this.scratch = directory.resolve("index.tmp");
    this.ids = ids;
  }

  static long location(Segment segment, int offset, int size) {
    long place = (long) segment.handle << OFFSET_BITS | offset >> SlotTable.ALIGNMENT_BITS;
    return place << SIZE_BITS | size;
  }

  static int handle(long location) {
    return (int) (location >>> (OFFSET_BITS + SIZE_BITS));
  }

  static int offset(long location) {
    return ((int) (location >>> SIZE_BITS) & ((1 << OFFSET_BITS) - 1)) << SlotTable.ALIGNMENT_BITS;
  }

  static int size(long location) {
    return (int) location & MAX_RECORD_BYTES;
  }

  /** Returns {@link #NOWHERE} for any number that is not the id of a written record. */
  long get(long id) {
    ByteBuffer[] mapped = chunks;
    long chunk = id >>> CHUNK_BITS;
    return chunk < mapped.length ? mapped[(int) chunk].getLong(inChunk(id)) : NOWHERE;
  }

  private static int inChunk(long id) {
    return ((int) id & (CHUNK_IDS - 1)) * Long.BYTES;
  }

  /** For an id up to which {@link #reserve} was called. */
  void set(int id, long location) {
    chunks[id >>> CHUNK_BITS].putLong(inChunk(id), location);
  }

  void reserve(int highestId) throws IOException {
    while (chunks.length <= highestId >>> CHUNK_BITS) {
      ByteBuffer[] more = Arrays.copyOf(chunks, chunks.length + 1);
      try (FileChannel zeros = FileChannel.open(scratch, CREATE, READ, WRITE)) {
        Files.delete(scratch);
        more[chunks.length] =
            zeros
                .map(FileChannel.MapMode.PRIVATE, 0, (long) CHUNK_IDS * Long.BYTES)
                .order(ByteOrder.nativeOrder());
      }
      chunks = more;
    }
  }

  boolean isInUse(long id) {
    return id > 0 && id < Integer.MAX_VALUE && ids.get((int) id);
  }

  /** Takes the lowest free id. */
  int allocate() throws IOException {
    int id = ids.nextClearBit(firstFree);
    reserve(id);
    ids.set(id);
    firstFree = Math.addExact(id, 1);
    return id;
  }

  void release(int id) {
    ids.clear(id);
    firstFree = Math.min(firstFree, id);
  }

  BitSet copyOfIds() {
    return ids.get(0, ids.length());
  }

  /** There must be no readers left. */
  void close() {
    ByteBuffer[] mapped = chunks;
    chunks = new ByteBuffer[0];
    Arrays.stream(mapped).forEach(DirectBuffers::free);
  }
}
