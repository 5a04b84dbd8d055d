package io.quorate.proto.etcd;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sorts by revision in bounded memory and without a disk, as a multi-pass selection. Each pass
 * offers all items, and yields the lowest that fit and that no earlier pass has yielded. Items of
 * one revision are ordered by their ids, which must differ. Not thread-safe.
 */
public final class RevisionOrder {
  /** The heap that an item takes besides its id: an array with the revision, and references. */
  public static final int ITEM_BYTES = 40;

  private static final int SORT_STEP = 10_000;

  /** An id, such as a key, with its revision. */
  public record Item(long revision, byte[] id) {}

  private final long maxBytes;

  /** The highest comes first. Items are packed: a big-endian revision, and then the id. */
  private final PriorityQueue<byte[]> selected =
      new PriorityQueue<>((one, other) -> Arrays.compareUnsigned(other, one));

  private final ArrayDeque<byte[]> sorted = new ArrayDeque<>();

  /** The last item that was yielded. */
  private byte[] floor = new byte[Long.BYTES];

  /** The lowest item that this pass has dropped. */
  private byte @Nullable [] ceiling;

  private long floorRevision;
  private long ceilingRevision = Long.MAX_VALUE;
  private long bytes;

  public RevisionOrder(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  public void offer(long revision, byte[] id) {
    if (revision < floorRevision || revision > ceilingRevision) {
      return;
    }
    byte[] item = ByteBuffer.allocate(Long.BYTES + id.length).putLong(revision).put(id).array();
    if (Arrays.compareUnsigned(item, floor) <= 0
        || (ceiling != null && Arrays.compareUnsigned(item, ceiling) >= 0)) {
      return;
    }
    selected.add(item);
    bytes += ITEM_BYTES + id.length;
    while (bytes > maxBytes && selected.size() > 1) {
      byte[] dropped = selected.remove();
      bytes -= ITEM_BYTES + dropped.length - Long.BYTES;
      ceiling = dropped;
      ceilingRevision = ByteBuffer.wrap(dropped).getLong();
    }
  }

  /** Does a bounded part of the sorting that follows a pass, and returns whether more remains. */
  public boolean sortStep() {
    for (int i = 0; i < SORT_STEP && !selected.isEmpty(); i++) {
      sorted.addFirst(selected.remove());
    }
    return !selected.isEmpty();
  }

  /** Whether the sorted pass has another item. */
  public boolean hasNext() {
    return !sorted.isEmpty();
  }

  public Item next() {
    floor = sorted.removeFirst();
    floorRevision = ByteBuffer.wrap(floor).getLong();
    return new Item(floorRevision, Arrays.copyOfRange(floor, Long.BYTES, floor.length));
  }

  /** Prepares another pass after the last item of this one, and returns whether it is needed. */
  public boolean nextPass() {
    boolean hasDropped = ceiling != null;
    ceiling = null;
    ceilingRevision = Long.MAX_VALUE;
    bytes = 0;
    return hasDropped;
  }
}
