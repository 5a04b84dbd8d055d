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
 */
public record Change(
    byte[] key,
    long revision,
    @Nullable Entry put,
    @Nullable Entry previous,
    boolean hasPreviousValue) {

  public boolean isPut() {
    return put != null;
  }

  /** Bytes of its key and values. */
  public long bytes() {
    return (long) key.length
        + (put == null ? 0 : put.value().length)
        + (previous == null ? 0 : previous.value().length);
  }
}
