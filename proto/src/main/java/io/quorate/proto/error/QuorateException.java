package io.quorate.proto.error;

import java.util.Optional;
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
  private final @Nullable String field;

  public QuorateException(ErrorCode code, String detail) {
    this(code, detail, null);
  }

  public QuorateException(ErrorCode code, String detail, @Nullable Throwable cause) {
    this(code, detail, null, cause, false);
  }

  private QuorateException(
      ErrorCode code,
      String detail,
      @Nullable String field,
      @Nullable Throwable cause,
      boolean traced) {
    super(detail, cause, false, traced);
    this.code = code;
    this.field = field;
  }

  /** An INVALID_ARGUMENT error. The detail says what is wrong and what is expected. */
  public static QuorateException invalid(String detail) {
    return new QuorateException(ErrorCode.INVALID_ARGUMENT, detail);
  }

  /** An INVALID_ARGUMENT error about one field of a request. */
  public static QuorateException invalid(String field, String detail) {
    return invalid(detail).withField(field);
  }

  /** An INVALID_ARGUMENT error such as "'limit' must be positive", which begins with its field. */
  public static QuorateException invalidField(String field, String predicate) {
    return invalid(field, "'" + field + "' " + predicate);
  }

  /** An error with this code, message and cause, and with the given field or none. */
  public QuorateException withField(@Nullable String path) {
    return new QuorateException(code, detail(), path, getCause(), false);
  }

  /**
   * This error as one of the enclosing object or list.
   *
   * @param parent the name of a member, or the index of an element in brackets
   */
  public QuorateException within(String parent) {
    return withField(field == null ? parent : parent + (field.startsWith("[") ? "" : ".") + field);
  }

  /** An error with this code and field, whose message begins with the given text. */
  public QuorateException prefixed(String text) {
    return new QuorateException(code, text + detail(), field, this, false);
  }

  /**
   * A copy of this error with the current thread's stack trace. A blocking call uses it for an
   * error raised on another thread, so that users can see which of their calls failed.
   */
  public QuorateException thrownHere() {
    return new QuorateException(code, detail(), field, getCause(), true);
  }

  public ErrorCode code() {
    return code;
  }

  /**
   * The parameter or member of the request that the error is about, if it is about one. A nested
   * member has a path, such as {@code success[2].put.key}.
   */
  public Optional<String> field() {
    return Optional.ofNullable(field);
  }

  /** The human-readable message; never null. */
  public String detail() {
    String message = getMessage();
    return message == null ? code.title() : message;
  }
}
