package io.quorate.proto.error;

import org.jspecify.annotations.Nullable;

/**
 * An operational error with a code: callers are expected to encounter and handle it.
 *
 * <p>It has no stack trace, since it is thrown on hot paths and its origin adds nothing to its code
 * and message. Bugs throw other exceptions, with stack traces.
 */
public class QuorateException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;

  public QuorateException(ErrorCode code, String detail) {
    this(code, detail, null);
  }

  public QuorateException(ErrorCode code, String detail, @Nullable Throwable cause) {
    this(code, detail, cause, false);
  }

  private QuorateException(
      ErrorCode code, String detail, @Nullable Throwable cause, boolean traced) {
    super(detail, cause, false, traced);
    this.code = code;
  }

  /** An INVALID_ARGUMENT error. The detail says what is wrong and what is expected. */
  public static QuorateException invalid(String detail) {
    return new QuorateException(ErrorCode.INVALID_ARGUMENT, detail);
  }

  /**
   * A copy of this error with the current thread's stack trace. A blocking call uses it for an
   * error raised on another thread, so that users can see which of their calls failed.
   */
  public QuorateException thrownHere() {
    return new QuorateException(code, detail(), getCause(), true);
  }

  public ErrorCode code() {
    return code;
  }

  /** The human-readable message; never null. */
  public String detail() {
    String message = getMessage();
    return message == null ? code.title() : message;
  }
}
