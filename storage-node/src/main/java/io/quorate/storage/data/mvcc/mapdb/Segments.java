package io.quorate.storage.data.mvcc.mapdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The segments of a tree, and the space in them. Only the newest few are open. So of two listed
 * versions of a record, the newer one is always in the segment with the higher number.
 *
 * <p>The lock of the {@link RecordStore} guards all but {@link #at} and {@link #liveBytes}.
 */
final class Segments {
  final PageCache pages = new PageCache();

  private final Path directory;
  private final SegmentPolicy policy;

  /** By ascending number. It includes the dead ones, which a checkpoint may still list. */
  private final List<Segment> all = new ArrayList<>();

  private final List<Segment> open = new ArrayList<>();

  /** By handle; 0 is no handle. */
  private volatile @Nullable Segment[] table = new Segment[8];

  private long nextNumber;
  private volatile long liveBytes;

  Segments(Path directory, SegmentPolicy policy) {
    this.directory = directory;
    this.policy = policy;
  }

  /** The segment of a current location. */
  Segment at(long location) {
    return Objects.requireNonNull(table[RecordIndex.handle(location)]);
  }

  List<Segment> all() {
    return List.copyOf(all);
  }

  /** Adds the next segment of a checkpoint. */
  Segment open(Segment.Listing listing) throws IOException {
    return add(Segment.open(directory, listing, freeHandle(), pages));
  }

  private int freeHandle() {
    int handle = 1;
    while (handle < table.length && table[handle] != null) {
      handle++;
    }
    return handle;
  }

  private Segment add(Segment segment) {
    @Nullable Segment[] next = Arrays.copyOf(table, Math.max(table.length, segment.handle + 1));
    next[segment.handle] = segment;
    table = next;
    all.add(segment);
    nextNumber = segment.number + 1;
    return segment;
  }

  /** Takes a slot for a record, and returns its location. */
  long allocate(int id, int size) throws IOException {
    for (int i = 0; i < open.size(); i++) {
      int offset = open.get(i).slots().take(id, size);
      if (offset != SlotTable.NO_SLOT) {
        return occupy(open.get(i), offset, size);
      }
    }
    while (open.isEmpty() || !newest().grow(size)) {
      begin(SlotTable.capacity(size));
    }
    return occupy(newest(), newest().slots().take(id, size), size);
  }

  private Segment newest() {
    return open.get(open.size() - 1);
  }

  private long occupy(Segment segment, int offset, int size) {
    long location = RecordIndex.location(segment, offset, size);
    count(location, 1);
    return location;
  }

  /** Adds a record's slot to the live bytes, or with -1 removes it. */
  void count(long location, int sign) {
    int bytes = sign * SlotTable.capacity(RecordIndex.size(location));
    at(location).liveBytes += bytes;
    liveBytes = Math.addExact(liveBytes, bytes);
  }

  long liveBytes() {
    return liveBytes;
  }

  private void begin(int leastBytes) throws IOException {
    if (open.size() == SegmentPolicy.OPEN_SEGMENTS) {
      Segment oldest = open.remove(0);
      oldest.freeze();
      var _ = oldest.seal();
    }
    int limit = Math.max(policy.segmentBytes(), leastBytes);
    open.add(add(Segment.create(directory, nextNumber, freeHandle(), limit, pages)));
  }

  /** Gives up the slot of a record that was replaced or deleted. */
  void free(long location) {
    Segment segment = at(location);
    count(location, -1);
    if (segment.isOpen()) {
      segment.slots().free(RecordIndex.offset(location));
    }
  }

  /** Makes all further writes go to new segments. */
  void freeze() {
    open.forEach(Segment::freeze);
    open.clear();
  }

  /** Forgets a frozen segment without live records, which the caller then closes. */
  void remove(Segment dead) {
    all.remove(dead);
    table[dead.handle] = null;
  }
}
