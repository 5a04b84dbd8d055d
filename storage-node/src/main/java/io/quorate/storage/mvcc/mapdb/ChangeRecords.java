package io.quorate.storage.mvcc.mapdb;

import io.quorate.storage.mvcc.MvccStore.KeyRange;
import io.quorate.storage.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Finds the history records of changes in some ranges after a revision, and retains their
 * generations until it is closed. Not thread-safe.
 */
final class ChangeRecords implements AutoCloseable {
  private final List<KeyRange> ranges;
  private final long after;
  private final long published;
  private final List<Found> found = new ArrayList<>();
  private final List<Generation> retained = new ArrayList<>();

  /** A record with its sort keys. */
  record Found(Generation generation, int offset, long revision, byte[] key) {
    static final Comparator<Found> ORDER =
        Comparator.comparingLong(Found::revision)
            .thenComparing(Found::key, Arrays::compareUnsigned);

    boolean isCreation() {
      return generation.log.modRevision(offset) == revision;
    }

    /** The superseded version; a creation has none. */
    Version previous(boolean withoutValue) {
      return generation.log.version(offset, withoutValue);
    }
  }

  /**
   * Creates an empty search.
   *
   * @param ranges ascending and disjoint
   */
  ChangeRecords(List<KeyRange> ranges, long after, long published) {
    this.ranges = ranges;
    this.after = after;
    this.published = published;
  }

  /**
   * Collects all records, or at least the first {@code enough}; returns the revision up to which
   * the result is complete.
   */
  long collect(List<Generation> generations, int enough) {
    long[] othersFrom = new long[generations.size() + 1];
    othersFrom[generations.size()] = Long.MAX_VALUE;
    for (int i = generations.size() - 1; i >= 0; i--) {
      othersFrom[i] = Math.min(othersFrom[i + 1], generations.get(i).minSupersededBy());
    }
    for (int i = 0; i < generations.size(); i++) {
      Generation generation = generations.get(i);
      if (generation.maxSupersededBy() > after && generation.tryRetain()) {
        retained.add(generation);
        collect(generation);
      }
      long complete = Math.min(published, othersFrom[i + 1] - 1);
      if (found.size() >= enough && isEnough(enough, complete)) {
        return complete;
      }
    }
    found.sort(Found.ORDER);
    return published;
  }

  /** Whether enough records were found that precede all those of the unsearched generations. */
  private boolean isEnough(int enough, long complete) {
    found.sort(Found.ORDER);
    return found.get(enough - 1).revision() <= complete;
  }

  private void collect(Generation generation) {
    for (int offset : generation.supersededAfter(after)) {
      long revision = generation.log.supersededBy(offset);
      if (revision > after && revision <= published && isInRange(generation, offset)) {
        found.add(new Found(generation, offset, revision, generation.log.key(offset)));
      }
    }
  }

  private boolean isInRange(Generation generation, int offset) {
    int low = 0;
    int high = ranges.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (generation.log.compareKey(ranges.get(middle).start(), offset) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    if (low == 0) {
      return false;
    }
    byte[] end = ranges.get(low - 1).end();
    return end.length == 0 || generation.log.compareKey(end, offset) > 0;
  }

  /** The records found up to a revision, ordered by revision and then by key. */
  List<Found> upTo(long revision) {
    int count = found.size();
    while (count > 0 && found.get(count - 1).revision() > revision) {
      count--;
    }
    return found.subList(0, count);
  }

  @Override
  public void close() {
    retained.forEach(Generation::release);
    retained.clear();
  }
}
