package io.quorate.proto.op;

import org.jspecify.annotations.Nullable;

/**
 * A change of one key at one revision of a group. Arrays are not copied.
 *
 * @param revision the group's revision, shared by all changes of a transaction
 * @param put the key's new record; null if the key was deleted
 * @param previous the previous record, null if the key was absent; its value is empty unless {@code
 *     hasPreviousValue}
 * @param hasPreviousValue false if the value was not requested, or did not fit
 * @param deleted when and by whom the key was deleted; null for a put, and if that is not known
 */
public record Change(
    byte[] key,
    long revision,
    @Nullable Entry put,
    @Nullable Entry previous,
    boolean hasPreviousValue,
    @Nullable Modification deleted) {
  /** Creates a put, or a deletion without a time and an author. */
  public Change(
      byte[] key,
      long revision,
      @Nullable Entry put,
      @Nullable Entry previous,
      boolean hasPreviousValue) {
    this(key, revision, put, previous, hasPreviousValue, null);
  }

  /** When and by whom the key was written or deleted; null if that is not known. */
  public @Nullable Modification modified() {
    return put == null ? deleted : put.modified();
  }

  public boolean isPut() {
    return put != null;
  }

  /** Bytes of its key, values and authors. */
  public long bytes() {
    return (long) key.length
        + (put == null ? 0 : put.bytes() - put.key().length)
        + (previous == null ? 0 : previous.bytes() - previous.key().length)
        + (deleted == null ? 0 : deleted.bytes());
  }

  /** The same change as a watch gets it that has not requested previous values. */
  public Change withoutPreviousValue() {
    return previous == null || !hasPreviousValue
        ? this
        : new Change(
            key,
            revision,
            put,
            new Entry(
                previous.key(),
                new byte[0],
                previous.modRevision(),
                previous.createRevision(),
                previous.version(),
                previous.end(),
                previous.modified()),
            false,
            deleted);
  }

  /** Whether the key had a value that this change does not carry. */
  public boolean lacksPreviousValue() {
    return previous != null && !hasPreviousValue;
  }
}
