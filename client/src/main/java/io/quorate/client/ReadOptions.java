package io.quorate.client;

/**
 * The options of a read: its revision and consistency.
 *
 * @param revision the past revision to read at, or 0 for the latest
 * @param stale whether any replica may serve the read from its local state, which is faster but may
 *     be out of date
 */
public record ReadOptions(long revision, boolean stale) {
  /** A linearizable read of the latest revision. */
  public static final ReadOptions LATEST = new ReadOptions(0, false);

  public static ReadOptions atRevision(long revision) {
    return new ReadOptions(revision, false);
  }

  public static ReadOptions allowStale() {
    return new ReadOptions(0, true);
  }

  /** The URL query; empty for the defaults. */
  String query() {
    String both =
        (revision > 0 ? "&revision=" + revision : "") + (stale ? "&consistency=stale" : "");
    return both.isEmpty() ? "" : "?" + both.substring(1);
  }
}
