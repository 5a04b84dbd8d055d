package io.quorate.gateway.etcd;

import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A cache of how many keys remain after the recent pages of lists. Each page reports that number,
 * so a list would otherwise take quadratic time. The count of a range at a revision never changes.
 * On its event loop only.
 */
final class RangeCounts {
  static final int MAX_BYTES = 512 << 10;
  private static final int ENTRY_BYTES = 192;

  record Range(int tenantId, long revision, ByteString start, ByteString end) {
    private int bytes() {
      return ENTRY_BYTES + start.size() + end.size();
    }
  }

  /** The oldest first, since a list needs only the count that its last page has added. */
  private final Map<Range, Long> counts = new LinkedHashMap<>();

  private int bytes;

  @Nullable Long find(Range range) {
    return counts.get(range);
  }

  void add(Range range, long count) {
    if (counts.put(range, count) == null) {
      bytes += range.bytes();
    }
    for (Iterator<Range> oldest = counts.keySet().iterator(); bytes > MAX_BYTES; oldest.remove()) {
      bytes -= oldest.next().bytes();
    }
  }
}
