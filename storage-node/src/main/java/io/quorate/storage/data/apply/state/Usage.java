package io.quorate.storage.data.apply.state;

/**
 * A tenant's storage usage in a group.
 *
 * @param keys the number of live keys
 * @param bytes the size of these keys, their current values and their kept versions; the history is
 *     not counted
 * @param keptBytes the part of these bytes that kept versions take; an estimate during a move
 */
public record Usage(long keys, long bytes, long keptBytes) {
  public static final Usage NONE = new Usage(0, 0);

  public Usage(long keys, long bytes) {
    this(keys, bytes, 0);
  }

  public Usage plus(Usage more) {
    return new Usage(keys + more.keys, bytes + more.bytes, keptBytes + more.keptBytes);
  }

  public Usage plus(long moreKeys, long moreBytes) {
    return new Usage(keys + moreKeys, bytes + moreBytes, keptBytes);
  }

  /** What is left without a part; never negative. */
  public Usage beyond(Usage part) {
    return new Usage(
        Math.max(0, keys - part.keys),
        Math.max(0, bytes - part.bytes),
        Math.max(0, keptBytes - part.keptBytes));
  }
}
