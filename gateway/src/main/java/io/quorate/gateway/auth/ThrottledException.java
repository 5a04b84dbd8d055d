package io.quorate.gateway.auth;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import org.jspecify.annotations.Nullable;

/** Rejects a sign-in after too many wrong passwords, with the delay before a retry. */
public final class ThrottledException extends QuorateException {
  private final long seconds;

  ThrottledException(long seconds) {
    super(ErrorCode.TOO_MANY_REQUESTS, "too many wrong passwords; wait " + seconds + " seconds");
    this.seconds = seconds;
  }

  /** Tells the client how long to wait, if the failure is of this class. */
  public static void setRetryAfter(@Nullable Throwable failure, HttpServerResponse response) {
    if (failure instanceof ThrottledException throttled) {
      response.putHeader(HttpHeaders.RETRY_AFTER, Long.toString(throttled.seconds));
    }
  }
}
