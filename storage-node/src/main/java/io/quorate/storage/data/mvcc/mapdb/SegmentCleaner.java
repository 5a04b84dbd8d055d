package io.quorate.storage.data.mvcc.mapdb;

import java.io.IOException;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.mapdb.DataInput2;
import org.mapdb.StoreBinaryGetLong;

/**
 * Copies the live records out of frozen segments, so that the next checkpoint can delete those. A
 * record keeps its checksum, so a copy hides no damage. For one thread, which it blocks.
 */
final class SegmentCleaner implements StoreBinaryGetLong {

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

  /**
   * Cleans what the {@link SegmentPolicy} selects, until so many bytes were copied. Only the next
   * checkpoint frees space, so it also stops at half of the free space.
   */
  void clean(long maxBytes) throws IOException {
    long usable = usableBytes.getAsLong();
    for (long copied = 0; copied < maxBytes; ) {
      Segment victim = records.victim(usableBytes.getAsLong()).orElse(null);
      if (victim == null || (copied > 0 && copied + records.liveBytes(victim) > usable / 2)) {
        return;
      }
      copied += records.liveBytes(victim);
      empty(victim);
    }
  }

  boolean hasSpaceFor(Segment segment) {
    return usableBytes.getAsLong() >= SegmentPolicy.bytesToClean(records.liveBytes(segment));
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
