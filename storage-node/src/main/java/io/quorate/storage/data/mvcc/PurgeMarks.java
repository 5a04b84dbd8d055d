package io.quorate.storage.data.mvcc;

import io.quorate.proto.key.KeptNames;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The {@link PurgeMark}s of a store, indexed by their keys. Immutable. */
public final class PurgeMarks {
  static final PurgeMarks NONE = new PurgeMarks(Map.of());

  // A tenant's store key is tenant:u32 shard:u16 name. The shard's highest bit marks a kept
  // version.
  private static final int SHARD_AT = 4;
  private static final int NAME_AT = 6;

  private record OfKeyspace(NavigableMap<byte[], Long> byNames, long last) {}

  private final Map<Long, OfKeyspace> marks;
  private final long last;

  private PurgeMarks(Map<Long, OfKeyspace> marks) {
    this.marks = marks;
    this.last = marks.values().stream().mapToLong(OfKeyspace::last).max().orElse(0);
  }

  /** These marks with another one, or without it if its revision is 0. */
  PurgeMarks with(PurgeMark mark) {
    OfKeyspace before = marks.get(mark.keyspace());
    if (mark.revision() == (before == null ? 0 : before.byNames().getOrDefault(mark.names(), 0L))) {
      return this;
    }
    NavigableMap<byte[], Long> byNames =
        before == null ? new TreeMap<>(Arrays::compareUnsigned) : new TreeMap<>(before.byNames());
    if (mark.revision() == 0) {
      byNames.remove(mark.names());
    } else {
      byNames.put(mark.names(), mark.revision());
    }
    Map<Long, OfKeyspace> next = new HashMap<>(marks);
    if (byNames.isEmpty()) {
      next.remove(mark.keyspace());
    } else {
      next.put(mark.keyspace(), new OfKeyspace(byNames, Collections.max(byNames.values())));
    }
    return new PurgeMarks(next);
  }

  /** Returns the highest purge revision, or 0 for an empty set. */
  public long last() {
    return last;
  }

  /** As {@link #last()}, in one keyspace. */
  public long last(long keyspace) {
    OfKeyspace own = marks.get(keyspace);
    return own == null ? 0 : own.last();
  }

  /** The revision of the last purge that covers a key or a kept version; 0 if none does. */
  public long of(byte[] storeKey) {
    OfKeyspace own = marks.isEmpty() ? null : marks.get(Keyspaces.of(storeKey));
    if (own == null) {
      return 0;
    }
    byte[] rest = Arrays.copyOfRange(storeKey, NAME_AT, storeKey.length);
    byte[] name = storeKey[SHARD_AT] < 0 ? rest : KeptNames.ofKey(rest);
    long revision = 0;
    // Visits the prefixes of the name, from the longest to the shortest.
    Map.Entry<byte[], Long> below = own.byNames().floorEntry(name);
    while (below != null) {
      int common = Arrays.mismatch(below.getKey(), name);
      if (common < 0 || common == below.getKey().length) {
        revision = Math.max(revision, below.getValue());
        below = own.byNames().lowerEntry(below.getKey());
      } else {
        below = own.byNames().floorEntry(Arrays.copyOf(name, common));
      }
    }
    return revision;
  }
}
