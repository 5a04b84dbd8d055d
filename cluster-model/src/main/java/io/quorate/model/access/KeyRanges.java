package io.quorate.model.access;

import io.quorate.proto.key.KeyRange;
import io.quorate.proto.key.XxHash64;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of keys, as sorted disjoint ranges. Adjacent ranges are merged, so that a range that spans
 * two grants counts as covered. Immutable.
 *
 * <p>Every request is checked, and most callers may access all keys of their tenant or none, so the
 * check for all keys is a single field read.
 */
public final class KeyRanges {
  private static final Comparator<KeyRange> BY_START =
      Comparator.comparing(KeyRange::start, Arrays::compareUnsigned);

  public static final KeyRanges NONE = new KeyRanges(List.of());
  public static final KeyRanges ALL = of(List.of(KeyRange.ofPrefix(new byte[0])));

  private final List<KeyRange> ranges;
  private final boolean isAll;

  /** A Bloom filter with one bit for each single key. Any other range sets all bits. */
  private final long filter;

  private KeyRanges(List<KeyRange> ranges) {
    this.ranges = ranges;
    this.isAll =
        ranges.size() == 1 && ranges.get(0).start().length == 0 && ranges.get(0).end().length == 0;
    long bits = 0;
    for (KeyRange range : ranges) {
      bits |=
          KeyRange.isOneKey(range.start(), range.end()) ? 1L << XxHash64.hash(range.start()) : -1L;
    }
    this.filter = bits;
  }

  /** The union of ranges in any order. */
  public static KeyRanges of(List<KeyRange> given) {
    List<KeyRange> union = new ArrayList<>();
    given.stream()
        .filter(range -> !range.isEmpty())
        .sorted(BY_START)
        .forEach(range -> add(union, range));
    return union.isEmpty() ? NONE : new KeyRanges(List.copyOf(union));
  }

  private static void add(List<KeyRange> union, KeyRange next) {
    KeyRange last = union.isEmpty() ? null : union.get(union.size() - 1);
    if (last == null || !last.reaches(next)) {
      union.add(next);
    } else if (last.endsBefore(next)) {
      union.set(union.size() - 1, new KeyRange(last.start(), next.end()));
    }
  }

  /** The disjoint ranges, in order. */
  public List<KeyRange> ranges() {
    return ranges;
  }

  public boolean isAll() {
    return isAll;
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  public boolean contains(byte[] key) {
    if (isAll) {
      return true;
    }
    KeyRange last = lastFrom(key);
    return last != null && last.contains(key);
  }

  /**
   * Whether all keys of a range are in the set. For an empty range with reversed bounds, it is
   * enough that the bounds are in the set.
   *
   * @param end exclusive; empty: no end
   */
  public boolean covers(byte[] start, byte[] end) {
    if (isAll) {
      return true;
    }
    KeyRange last = lastFrom(start);
    return last != null
        && (last.end().length == 0
            || (end.length > 0
                && Arrays.compareUnsigned(start, last.end()) < 0
                && Arrays.compareUnsigned(end, last.end()) <= 0));
  }

  /** Whether a key is in both sets. It searches the larger set for each range of the smaller. */
  public boolean overlaps(KeyRanges other) {
    if ((filter & other.filter) == 0) {
      return false;
    } else if (other.ranges.size() < ranges.size()) {
      return other.overlaps(this);
    }
    for (KeyRange range : ranges) {
      int found = Collections.binarySearch(other.ranges, range, BY_START);
      int next = found < 0 ? -found - 1 : found;
      if ((next < other.ranges.size() && range.contains(other.ranges.get(next).start()))
          || (next > 0 && other.ranges.get(next - 1).contains(range.start()))) {
        return true;
      }
    }
    return false;
  }

  /** The last range that starts at or before the key: the only one that can contain it. */
  private @Nullable KeyRange lastFrom(byte[] key) {
    int found = Collections.binarySearch(ranges, new KeyRange(key, key), BY_START);
    int last = found < 0 ? -found - 2 : found;
    return last < 0 ? null : ranges.get(last);
  }
}
