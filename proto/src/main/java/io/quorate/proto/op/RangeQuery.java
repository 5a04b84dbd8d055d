package io.quorate.proto.op;

/**
 * A read of a key range within a transaction: which rows it returns, and in what order. Its count
 * covers the whole range, whatever the limit and the filters. Arrays are not copied.
 *
 * @param end exclusive; empty: no end
 * @param limit rows at most; 0 only counts
 * @param descending reverses the order; rows that are equal in it ascend by key either way
 * @param modRevisions only rows that were last written within these bounds
 * @param createRevisions only rows that were created within these bounds
 */
public record RangeQuery(
    byte[] start,
    byte[] end,
    int limit,
    boolean keysOnly,
    Order order,
    boolean descending,
    Bounds modRevisions,
    Bounds createRevisions) {
  public static final int NO_LIMIT = Integer.MAX_VALUE;

  /** What rows are sorted by. */
  public enum Order {
    KEY,
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE
  }

  /** Revisions from {@code min} to {@code max}, both inclusive. */
  public record Bounds(long min, long max) {
    public static final Bounds ALL = new Bounds(0, Long.MAX_VALUE);

    public Bounds {
      if (min < 0 || max < 0) {
        throw new IllegalArgumentException("revisions from " + min + " to " + max);
      }
    }

    boolean contains(long revision) {
      return min <= revision && revision <= max;
    }
  }

  public RangeQuery {
    if (limit < 0) {
      throw new IllegalArgumentException("a limit of " + limit);
    }
  }

  /** The first rows of a range in key order, without filters. */
  public static RangeQuery of(
      byte[] start, byte[] end, int limit, boolean keysOnly, boolean descending) {
    return new RangeQuery(
        start, end, limit, keysOnly, Order.KEY, descending, Bounds.ALL, Bounds.ALL);
  }

  public boolean hasFilters() {
    return !modRevisions.equals(Bounds.ALL) || !createRevisions.equals(Bounds.ALL);
  }

  /** Whether values must be read, to return them or to sort by them. */
  public boolean needsValues() {
    return limit > 0 && (!keysOnly || order == Order.VALUE);
  }
}
