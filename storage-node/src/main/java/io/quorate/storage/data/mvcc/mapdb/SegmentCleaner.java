package io.quorate.storage.data.mvcc.mapdb;

import java.io.IOException;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.mapdb.DataInput2;
import org.mapdb.StoreBinaryGetLong;

/**
 * Copies the live records out of frozen segments, so that the next checkpoint can delete those. A
 * record keeps its checksum, so a copy hides no damage. For one thread, which it blocks.
 */
final class SegmentCleaner implements StoreBinaryGetLong {
  /** The zeros that a new segment may claim, its list, and a manifest. */
  private static final long SPARE_BYTES = 1 << 20;

  private final RecordStore records;
  private final LongSupplier usableBytes;
  private final IntConsumer pace;
  private byte[] copy = new byte[0];

  /**
   * Creates a cleaner for one run.
   *
   * @param usableBytes the free space of the store's disk
   * @param pace is called with the bytes that were copied, and may throw to end the work
   */
  SegmentCleaner(RecordStore records, LongSupplier usableBytes, IntConsumer pace) {
    this.records = records;
    this.usableBytes = usableBytes;
    this.pace = pace;
  }

  /** Cleans what the {@link SegmentPolicy} selects, until so many bytes were copied. */
  void clean(long maxBytes) throws IOException {
    for (long copied = 0; copied < maxBytes; ) {
      Optional<Segment> victim = records.victim(usableBytes.getAsLong());
      if (victim.isEmpty() || !hasSpaceFor(victim.get())) {
        return;
      }
      copied += records.liveBytes(victim.get());
      empty(victim.get());
    }
  }

  /**
   * Requires more than the space of the copy: a write that finds the disk full stops the replica.
   */
  boolean hasSpaceFor(Segment segment) {
    return usableBytes.getAsLong() >= records.liveBytes(segment) * 5 / 4 + SPARE_BYTES;
  }

  /** Leaves a frozen segment without live records. */
  void empty(Segment segment) throws IOException {
    records.forEachListed(segment, (id, offset, size) -> relocate(segment, id, offset, size));
  }

  private void relocate(Segment segment, int id, int offset, int size) throws IOException {
    if (records.isCurrent(segment, id, offset, size) && records.read(id, this) == size) {
      records.relocate(segment, id, offset, copy, size);
      pace.accept(size);
    }
  }

  @Override
  public long get(DataInput2 input, int size) {
    if (copy.length < size) {
      copy = new byte[2 * size];
    }
    BlockSerializer.buffer(input).get(input.getPos(), copy, 0, size);
    return size;
  }
}
