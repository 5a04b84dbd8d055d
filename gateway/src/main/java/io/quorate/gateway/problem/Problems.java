package io.quorate.gateway.problem;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import java.util.function.Function;

/** Maps failures to the errors that callers see. */
public final class Problems {
  private Problems() {}

  /** Returns an expected error unchanged; any other failure is a bug, and becomes INTERNAL. */
  public static QuorateException errorOf(Throwable failure) {
    return failure instanceof QuorateException error
        ? error
        : ErrorCode.INTERNAL.error("internal error; see the gateway's log", failure);
  }

  public static ErrorCode codeOf(Throwable failure) {
    return errorOf(failure).code();
  }

  /** For {@link Future#recover}: replaces a failure with this code, and passes on all others. */
  public static <T> Function<Throwable, Future<T>> on(ErrorCode code, Future<T> instead) {
    return handling(code, failure -> instead);
  }

  /** As {@link #on}, with a replacement that is computed only when the failure occurs. */
  public static <T> Function<Throwable, Future<T>> handling(
      ErrorCode code, Function<Throwable, Future<T>> handler) {
    return failure ->
        codeOf(failure) == code ? handler.apply(failure) : Future.failedFuture(failure);
  }
}
