package io.quorate.proto.frame;

import io.quorate.proto.error.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a frame: one result per operation, in order, or one failure for the whole frame.
 *
 * @param <T> {@link io.quorate.proto.op.Outcome} or {@link io.quorate.proto.op.ReadResult}
 */
public sealed interface Reply<T> {
  /**
   * The results of the operations.
   *
   * @param times null unless the caller requested timings
   * @param work null unless the caller requested it
   */
  record Results<T>(List<T> results, @Nullable NodeTimes times, @Nullable WorkReport work)
      implements Reply<T> {
    public Results(List<T> results, @Nullable NodeTimes times) {
      this(results, times, null);
    }

    public Results(List<T> results) {
      this(results, null);
    }
  }

  /**
   * The whole frame failed. With {@link ErrorCode.Fate#NOT_APPLIED} no operation was or will be
   * applied; otherwise the outcome of each is unknown.
   *
   * @param leaderId leader hint: the group's leader as far as this node knows, or empty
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

  /** This reply with the total time that the frame spent on the node. */
  default Reply<T> within(long totalMicros) {
    if (this instanceof Results<T> done) {
      NodeTimes steps = done.times() == null ? new NodeTimes(0, 0, 0, 0) : done.times();
      return new Results<>(done.results(), steps.within(totalMicros), done.work());
    }
    return this;
  }

  /** This reply without timings, for callers that can't decode them. */
  default Reply<T> withoutTimes() {
    return this instanceof Results<T> done && done.times() != null
        ? new Results<>(done.results(), null, done.work())
        : this;
  }

  /** This reply without its work, for callers that can't decode it. */
  default Reply<T> withoutWork() {
    return this instanceof Results<T> done && done.work() != null
        ? new Results<>(done.results(), done.times())
        : this;
  }
}
