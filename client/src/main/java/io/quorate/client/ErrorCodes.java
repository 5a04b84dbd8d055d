package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Maps a response's error name, or else its HTTP status, to an error code. */
final class ErrorCodes {
  private ErrorCodes() {}

  /** Falls back to the status for an unknown name, which a newer server may send. */
  static ErrorCode of(@Nullable String name, int status) {
    return Optional.ofNullable(name).flatMap(ErrorCode::named).orElseGet(() -> ofStatus(status));
  }

  /**
   * A response without a code comes from a proxy, which may have forwarded the request. So 502, 503
   * and 504 mean an unknown outcome.
   */
  private static ErrorCode ofStatus(int status) {
    return switch (status) {
      case 401 -> ErrorCode.UNAUTHENTICATED;
      case 403 -> ErrorCode.PERMISSION_DENIED;
      case 404 -> ErrorCode.NOT_FOUND;
      case 405 -> ErrorCode.METHOD_NOT_ALLOWED;
      case 409 -> ErrorCode.CONFLICT;
      case 410 -> ErrorCode.REVISION_COMPACTED;
      case 412 -> ErrorCode.PRECONDITION_FAILED;
      case 413 -> ErrorCode.PAYLOAD_TOO_LARGE;
      case 414 -> ErrorCode.KEY_TOO_LONG;
      case 415 -> ErrorCode.UNSUPPORTED_MEDIA_TYPE;
      case 429 -> ErrorCode.TOO_MANY_REQUESTS;
      case 502, 503, 504 -> ErrorCode.OUTCOME_UNKNOWN;
      default -> status >= 400 && status < 500 ? ErrorCode.INVALID_ARGUMENT : ErrorCode.INTERNAL;
    };
  }
}
