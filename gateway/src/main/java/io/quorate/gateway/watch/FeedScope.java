package io.quorate.gateway.watch;

import io.quorate.model.access.KeyRanges;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.ChangeFilter;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** The keys and the kinds of changes that a feed follows. Immutable. */
record FeedScope(KeyRanges keys, ChangeFilter filter) {
  /** Each poll carries the ranges, and must stay small enough for the stream to its node. */
  private static final int MAX_BYTES = 24 << 10;

  static FeedScope of(WatchedKeys watched) {
    return new FeedScope(KeyRanges.of(List.of(rangeOf(watched))), watched.filter());
  }

  /** All changes, with the details that a filter requests. */
  static FeedScope all(ChangeFilter details) {
    return new FeedScope(KeyRanges.ALL, union(details, ChangeFilter.ALL));
  }

  /**
   * The least scope that covers some watches and fits into a poll.
   *
   * @param watches at least one
   */
  static FeedScope covering(List<WatchedKeys> watches, int maxGaps) {
    List<KeyRange> ranges =
        KeyRanges.of(watches.stream().map(FeedScope::rangeOf).toList()).ranges();
    while (ranges.size() > maxGaps + 1 || bytesOf(ranges) > MAX_BYTES) {
      ranges =
          ranges.stream()
              .gather(Gatherers.windowFixed(2))
              .map(pair -> new KeyRange(pair.getFirst().start(), pair.getLast().end()))
              .toList();
    }
    return new FeedScope(
        KeyRanges.of(ranges),
        watches.stream().map(WatchedKeys::filter).reduce(FeedScope::union).orElseThrow());
  }

  private static KeyRange rangeOf(WatchedKeys watched) {
    KeyRange range = new KeyRange(watched.start(), watched.end());
    // A feed needs some range, also for a watch that can match no key.
    return range.isEmpty() ? KeyRange.ofPrefix(watched.start()) : range;
  }

  private static int bytesOf(List<KeyRange> ranges) {
    return ranges.stream().mapToInt(range -> range.start().length + range.end().length).sum();
  }

  private static ChangeFilter union(ChangeFilter one, ChangeFilter other) {
    return new ChangeFilter(
        one.puts() || other.puts(),
        one.deletes() || other.deletes(),
        one.previousValues() || other.previousValues(),
        one.transactions(),
        one.isAtomic());
  }

  boolean isAll() {
    return keys.isAll() && filter.puts() && filter.deletes();
  }

  boolean covers(WatchedKeys watched) {
    KeyRange range = rangeOf(watched);
    return keys.covers(range.start(), range.end())
        && union(filter, watched.filter()).equals(filter);
  }

  byte[] start() {
    return keys.ranges().getFirst().start();
  }

  byte[] end() {
    return keys.ranges().getLast().end();
  }

  List<KeyRange> gaps() {
    List<KeyRange> ranges = keys.ranges();
    return IntStream.range(1, ranges.size())
        .mapToObj(next ->
            new KeyRange(
                /* start= */ ranges.get(next - 1).end(), /* end= */ ranges.get(next).start()))
        .toList();
  }
}
