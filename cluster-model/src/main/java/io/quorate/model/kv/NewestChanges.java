package io.quorate.model.kv;

import io.quorate.proto.op.ChangeMark;
import io.quorate.proto.op.Entry;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A top-k selection of changes, without duplicates. It holds a page, and one more change if there
 * is one. Nodes and gateways cut by this same rule, so a merge of selections has no gap. Not
 * thread-safe.
 */
public final class NewestChanges {
  public static final int MAX_BYTES = 256 << 10;

  private final NavigableMap<ChangeMark, Entry> entries = new TreeMap<>(ChangeMark.ORDER);
  private final int limit;
  private long bytes;

  public NewestChanges(int limit) {
    this.limit = limit;
  }

  public void add(Entry entry) {
    if (entries.putIfAbsent(ChangeMark.of(entry), entry) == null) {
      bytes += entry.bytes();
    }
    while (entries.size() - 1 > limit
        || bytes - entries.lastEntry().getValue().bytes() > MAX_BYTES) {
      bytes -= entries.pollLastEntry().getValue().bytes();
    }
  }

  /** Whether the last entry is beyond the page. */
  public boolean hasMore() {
    return entries.size() > limit || bytes > MAX_BYTES;
  }

  /** The time before which no change can enter any more. */
  public long thresholdMs() {
    return hasMore() ? entries.lastKey().timeMs() : 0;
  }

  public List<Entry> entries() {
    return List.copyOf(entries.values());
  }
}
