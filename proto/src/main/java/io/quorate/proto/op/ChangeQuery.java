package io.quorate.proto.op;

/**
 * Selects a page of the writes and deletions below a prefix.
 *
 * @param sinceMs the earliest Unix time, inclusive
 * @param after the end of the previous page
 */
public record ChangeQuery(
    byte[] prefix, boolean onlyDeletions, long sinceMs, ChangeMark after, int limit) {
  public static final int MAX_LIMIT = 1_000;

  public boolean selects(ChangeMark mark, boolean isDeletion) {
    return (isDeletion || !onlyDeletions)
        && mark.timeMs() >= sinceMs
        && ChangeMark.ORDER.compare(mark, after) > 0;
  }

  public ChangeQuery since(long timeMs) {
    return new ChangeQuery(prefix, onlyDeletions, timeMs, after, limit);
  }
}
