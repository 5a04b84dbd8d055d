package io.quorate.proto.frame;

import io.quorate.proto.error.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a frame: one result per operation, in order, or one failure for the frame as a
 * whole.
 *
 * @param <T> {@link io.quorate.proto.op.Outcome} or {@link io.quorate.proto.op.ReadResult}
 */
public sealed interface Reply<T> {
  /**
   * What the operations did.
   *
   * @param times null unless the caller wants to know
   */
  record Results<T>(List<T> results, @Nullable NodeTimes times) implements Reply<T> {
    public Results(List<T> results) {
      this(results, null);
    }
  }

  /**
   * None of the operations was answered. With {@link ErrorCode.Fate#NOT_APPLIED} none was or will
   * be applied; otherwise each of them may be.
   *
   * @param leaderId the node that leads the group as far as this one knows, or empty
   */
  record Failed<T>(ErrorCode code, String detail, String leaderId) implements Reply<T> {
    public Failed(ErrorCode code, String detail) {
      this(code, detail, "");
    }
  }

  /** The reply to a frame of one operation. */
  static <T> Reply<T> of(T result) {
    return new Results<>(List.of(result));
  }

  /** With how long the node had the frame. */
  default Reply<T> within(long totalMicros) {
    if (this instanceof Results<T> done) {
      NodeTimes steps = done.times() == null ? new NodeTimes(0, 0, 0, 0) : done.times();
      return new Results<>(done.results(), steps.within(totalMicros));
    }
    return this;
  }

  /** For a caller that does not know of times. */
  default Reply<T> withoutTimes() {
    return this instanceof Results<T> done && done.times() != null
        ? new Results<>(done.results())
        : this;
  }
}
