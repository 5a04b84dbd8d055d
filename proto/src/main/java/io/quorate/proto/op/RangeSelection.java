package io.quorate.proto.op;

import java.util.Arrays;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.stream.Stream;

/**
 * Evaluates a {@link RangeQuery} over the rows of its range, which may come in any order. It holds
 * no more rows than the query returns. Deterministic; not thread-safe.
 */
public final class RangeSelection {
  private static final byte[] NO_VALUE = {};
  private static final Comparator<Entry> BY_KEY =
      Comparator.comparing(Entry::key, Arrays::compareUnsigned);

  private final RangeQuery query;
  private final Comparator<Entry> order;

  /** The head is the row that would be returned last. */
  private final PriorityQueue<Entry> selected;

  private long count;
  private long bytes;
  private boolean more;

  public RangeSelection(RangeQuery query) {
    this.query = query;
    Comparator<Entry> ascending =
        switch (query.order()) {
          case KEY -> BY_KEY;
          case VERSION -> Comparator.comparingLong(Entry::version);
          case CREATE_REVISION -> Comparator.comparingLong(Entry::createRevision);
          case MOD_REVISION -> Comparator.comparingLong(Entry::modRevision);
          case VALUE -> Comparator.comparing(Entry::value, Arrays::compareUnsigned);
        };
    this.order = (query.descending() ? ascending.reversed() : ascending).thenComparing(BY_KEY);
    this.selected = new PriorityQueue<>(order.reversed());
  }

  public void add(Entry row) {
    count++;
    if (query.limit() == 0
        || !query.modRevisions().contains(row.modRevision())
        || !query.createRevisions().contains(row.createRevision())) {
      return;
    }
    Entry kept = query.needsValues() ? row : withoutValue(row);
    selected.add(kept);
    bytes += kept.bytes();
    if (selected.size() > query.limit()) {
      bytes -= selected.remove().bytes();
      more = true;
    }
  }

  /** The number of rows that are held. */
  public int size() {
    return selected.size();
  }

  /** The bytes of the keys and values that are held. */
  public long bytes() {
    return bytes;
  }

  public StepResult.Rows result() {
    Stream<Entry> rows = selected.stream().sorted(order);
    return new StepResult.Rows(
        count, more, (query.keysOnly() ? rows.map(RangeSelection::withoutValue) : rows).toList());
  }

  private static Entry withoutValue(Entry row) {
    return new Entry(
        row.key(), NO_VALUE, row.modRevision(), row.createRevision(), row.version(), row.end());
  }
}
