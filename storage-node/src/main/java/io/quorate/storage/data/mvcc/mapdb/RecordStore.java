package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.NotCachedException;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.StampedLock;
import org.mapdb.DataInput2;
import org.mapdb.StoreBinaryGetLong;

/**
 * Copy-on-write storage for the records of a tree. A record in an open {@link Segment} is
 * overwritten in place, and any other one is written to a new slot. So the files of a checkpoint
 * never change.
 *
 * <p>Thread-safe. Changes take one lock. A reader holds the lock of its record's stripe, and no
 * thread waits for the disk while it holds a stripe.
 */
final class RecordStore {
  /** What {@link #read} returns for an id without a record. */
  static final long ABSENT = Long.MIN_VALUE;

  private static final int STRIPES = 64;

  /**
   * The records at one moment.
   *
   * @param live the segments that have them
   * @param dead all other segments
   */
  record Frozen(BitSet ids, List<Segment> live, List<Segment> dead) {}

  final PageCache pages;

  private final SegmentPolicy policy;
  private final Segments segments;
  private final RecordIndex index;
  private final ReentrantLock changing = new ReentrantLock();
  private final StampedLock[] stripes = new StampedLock[STRIPES];

  private RecordStore(Path directory, SegmentPolicy policy, BitSet ids) {
    this.policy = policy;
    this.segments = new Segments(directory, policy);
    this.pages = segments.pages;
    this.index = new RecordIndex(directory, ids);
    Arrays.setAll(stripes, any -> new StampedLock());
  }

  static RecordStore create(Path directory, SegmentPolicy policy) {
    return new RecordStore(directory, policy, new BitSet());
  }

  /** Opens the records of a checkpoint, and reads only the lists of its segments. */
  static RecordStore open(Path directory, SegmentPolicy policy, StoreManifest manifest)
      throws IOException {
    BitSet ids = manifest.recordIds();
    RecordStore store = new RecordStore(directory, policy, ids.get(0, ids.length()));
    try {
      store.locate(ids, manifest.segments());
      return store;
    } catch (Throwable e) {
      store.close();
      throw e;
    }
  }

  private void locate(BitSet ids, List<Segment.Listing> listed) throws IOException {
    index.reserve(ids.length());
    for (Segment.Listing listing : listed) {
      Segment segment = segments.open(listing);
      segment.forEach((id, offset, size) -> {
        if (index.isInUse(id)) {
          index.set(id, RecordIndex.location(segment, offset, size));
        }
      });
    }
    for (int id = ids.nextSetBit(0); id >= 0; id = ids.nextSetBit(id + 1)) {
      long location = index.get(id);
      if (location == RecordIndex.NOWHERE) {
        throw new StoreDamagedException("record " + id + " of the tree is in no segment");
      }
      segments.count(location, 1);
    }
  }

  private StampedLock stripe(long id) {
    return stripes[(int) id & (STRIPES - 1)];
  }

  /**
   * Passes a record to a reader, which must copy it and must not use this store.
   *
   * @return the reader's result, or {@link #ABSENT}
   * @throws NotCachedException as {@link PageCache.MappedFile#await}
   */
  long read(long id, StoreBinaryGetLong reader) throws IOException {
    StampedLock stripe = stripe(id);
    long fetched = RecordIndex.NOWHERE;
    while (true) {
      Segment segment;
      long location;
      long stamp = stripe.readLock();
      try {
        location = index.get(id);
        if (location == RecordIndex.NOWHERE) {
          return ABSENT;
        }
        segment = segments.at(location);
        int offset = RecordIndex.offset(location);
        int size = RecordIndex.size(location);
        if (location == fetched || segment.pages.isCached(offset, size)) {
          return reader.get(new DataInput2.ByteBuffer(segment.map, offset), size);
        }
      } finally {
        stripe.unlockRead(stamp);
      }
      segment.pages.await(RecordIndex.offset(location), RecordIndex.size(location));
      fetched = location;
    }
  }

  /** Takes an id, whose record must be written before the next checkpoint. */
  long allocate() throws IOException {
    changing.lock();
    try {
      return index.allocate();
    } finally {
      changing.unlock();
    }
  }

  void write(long id, byte[] bytes, int size) throws IOException {
    if (size > RecordIndex.MAX_RECORD_BYTES) {
      throw new IllegalArgumentException("a record of " + size + " bytes is too large");
    }
    changing.lock();
    try {
      long old = locationOfUsed(id);
      if (old != RecordIndex.NOWHERE
          && segments.at(old).isOpen()
          && SlotTable.capacity(RecordIndex.size(old)) == SlotTable.capacity(size)) {
        overwrite((int) id, old, bytes, size);
      } else {
        move((int) id, old, bytes, size);
      }
    } finally {
      changing.unlock();
    }
  }

  private long locationOfUsed(long id) {
    if (!index.isInUse(id)) {
      throw new StoreDamagedException("the tree refers to record " + id + ", which was freed");
    }
    return index.get(id);
  }

  /** The writer has just read the record, so its pages are cached. */
  private void overwrite(int id, long location, byte[] bytes, int size) {
    Segment segment = segments.at(location);
    int offset = RecordIndex.offset(location);
    if (size != RecordIndex.size(location)) {
      segment.slots().resize(offset, size);
    }
    long stamp = stripe(id).writeLock();
    try {
      segment.map.put(offset, bytes, 0, size);
      index.set(id, RecordIndex.location(segment, offset, size));
    } finally {
      stripe(id).unlockWrite(stamp);
    }
  }

  private void move(int id, long old, byte[] bytes, int size) throws IOException {
    long location = segments.allocate(id, size);
    Segment segment = segments.at(location);
    int offset = RecordIndex.offset(location);
    if (pages.isCold() && !segment.pages.isCached(offset, size)) {
      segment.pages.await(offset, size);
    }
    segment.map.put(offset, bytes, 0, size);
    relink(id, old, location);
  }

  private void relink(int id, long old, long location) {
    long stamp = stripe(id).writeLock();
    try {
      index.set(id, location);
    } finally {
      stripe(id).unlockWrite(stamp);
    }
    if (old != RecordIndex.NOWHERE) {
      segments.free(old);
    }
  }

  void delete(long id) {
    changing.lock();
    try {
      relink((int) id, locationOfUsed(id), RecordIndex.NOWHERE);
      index.release((int) id);
    } finally {
      changing.unlock();
    }
  }

  /** As {@link Segment#forEach}. Writes can empty a segment, which is then deleted, at any time. */
  void forEachListed(Segment segment, Segment.Entries entries) throws IOException {
    try {
      segment.forEach(entries);
    } catch (NoSuchFileException | ClosedChannelException e) {
      if (liveBytes(segment) > 0) {
        throw e;
      }
    }
  }

  /** Whether an entry of a segment's list is the current version of its record. */
  boolean isCurrent(Segment segment, int id, int offset, int size) {
    changing.lock();
    try {
      // The handle of a segment without live records may have been reused.
      return segment.liveBytes > 0 && index.get(id) == RecordIndex.location(segment, offset, size);
    } finally {
      changing.unlock();
    }
  }

  /** Moves a record out of a frozen segment, unless it was replaced since its bytes were read. */
  void relocate(Segment from, int id, int offset, byte[] bytes, int size) throws IOException {
    changing.lock();
    try {
      if (isCurrent(from, id, offset, size)) {
        move(id, index.get(id), bytes, size);
      }
    } finally {
      changing.unlock();
    }
  }

  long liveBytes(Segment segment) {
    changing.lock();
    try {
      return segment.liveBytes;
    } finally {
      changing.unlock();
    }
  }

  /** See {@link SegmentPolicy#victim}. */
  Optional<Segment> victim(long usableBytes) {
    changing.lock();
    try {
      return policy.victim(withLiveRecords(true), usableBytes);
    } finally {
      changing.unlock();
    }
  }

  private List<Segment> withLiveRecords(boolean hasThem) {
    return segments.all().stream().filter(one -> (one.liveBytes > 0) == hasThem).toList();
  }

  /** The segments that have live records, and whose content is final. */
  List<Segment> frozenSegments() {
    changing.lock();
    try {
      return withLiveRecords(true).stream().filter(one -> !one.isOpen()).toList();
    } finally {
      changing.unlock();
    }
  }

  /** Ends all changes of the current segments. It does no I/O. */
  Frozen freeze() {
    changing.lock();
    try {
      segments.freeze();
      return new Frozen(index.copyOfIds(), withLiveRecords(true), withLiveRecords(false));
    } finally {
      changing.unlock();
    }
  }

  /** Deletes a segment that was dead at a checkpoint, once that checkpoint is durable. */
  void deleteSegment(Segment dead) throws IOException {
    Files.deleteIfExists(dead.file);
    changing.lock();
    try {
      segments.remove(dead);
    } finally {
      changing.unlock();
    }
    dead.close();
  }

  /** The capacity of the current records' slots. It takes no lock. */
  long liveBytes() {
    return segments.liveBytes();
  }

  MvccStore.Unsaved unsaved() {
    changing.lock();
    try {
      long unsynced = 0;
      long dead = 0;
      for (Segment segment : segments.all()) {
        unsynced += segment.isSynced() ? 0 : segment.slotBytes();
        dead += segment.liveBytes == 0 && !segment.isOpen() ? segment.slotBytes() : 0;
      }
      return new MvccStore.Unsaved(unsynced, dead);
    } finally {
      changing.unlock();
    }
  }

  /** Unmaps all files. There must be no users left. */
  void close() throws IOException {
    index.close();
    for (Segment segment : segments.all()) {
      segment.close();
    }
  }
}
