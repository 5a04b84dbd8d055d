package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Weak-reference cache of recently appended entries; the last one is held strongly if it is small.
 *
 * <p>JRaft evicts an entry from its own memory once it is applied. It then fetches the entry again
 * for each slightly lagging follower, and for the previous log term of the next request. From the
 * log, each fetch costs a read, a checksum and decoding. One thread adds, any number read.
 */
final class RecentEntries {
  /** A power of two. */
  private static final int SLOTS = 64;

  private static final int SMALL_BYTES = 64 << 10;

  private final AtomicReferenceArray<@Nullable Reference<LogEntry>> slots =
      new AtomicReferenceArray<>(SLOTS);
  private volatile @Nullable LogEntry last;

  void add(LogEntry entry) {
    // Configuration entries have more fields than are copied here.
    if (entry.getType() != EntryType.ENTRY_TYPE_DATA) {
      last = null;
      return;
    }
    LogEntry copy = new LogEntry(entry.getType());
    copy.setId(entry.getId().copy());
    copy.setData(entry.sliceData());
    slots.set(slot(copy.getId().getIndex()), new WeakReference<>(copy));
    last = entry.getData().remaining() > SMALL_BYTES ? null : copy;
  }

  @Nullable LogEntry get(long index) {
    LogEntry newest = last;
    if (newest != null && newest.getId().getIndex() == index) {
      return newest;
    }
    Reference<LogEntry> slot = slots.get(slot(index));
    LogEntry entry = slot == null ? null : slot.get();
    return entry != null && entry.getId().getIndex() == index ? entry : null;
  }

  /** Clears the cache on truncation, since other entries may reuse the indexes. */
  void clear() {
    last = null;
    for (int i = 0; i < SLOTS; i++) {
      slots.set(i, null);
    }
  }

  private static int slot(long index) {
    return (int) index & (SLOTS - 1);
  }
}
