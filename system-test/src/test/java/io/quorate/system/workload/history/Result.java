package io.quorate.system.workload.history;

/**
 * The result of an operation, as the client saw it.
 *
 * <p>{@link NotApplied} guarantees that the operation has not taken effect and never will. {@link
 * Unknown}, as after a timeout, a reset or a 504, guarantees nothing.
 */
public sealed interface Result {
  /** A read found this. */
  record Found(String value, long revision) implements Result {}

  /** A read, or a delete, found nothing. */
  record Absent() implements Result {}

  record Written(long revision, boolean created) implements Result {}

  record Deleted() implements Result {}

  /** A condition did not hold; the key's revision then, 0 for an absent key. */
  record ConditionFailed(long currentRevision) implements Result {}

  record NotApplied(String why) implements Result {}

  record Unknown(String why) implements Result {}

  /** Whether the client knows that the operation took effect or was judged on the key's state. */
  default boolean isKnown() {
    return !(this instanceof NotApplied) && !(this instanceof Unknown);
  }
}
