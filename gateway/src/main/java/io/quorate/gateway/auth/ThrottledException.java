package io.quorate.gateway.auth;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;

/** Rejects a sign-in after too many wrong passwords, with the delay before a retry. */
public final class ThrottledException extends QuorateException {
  private final long seconds;

  ThrottledException(long seconds) {
    super(ErrorCode.TOO_MANY_REQUESTS, "too many wrong passwords; wait " + seconds + " seconds");
    this.seconds = seconds;
  }

  public long seconds() {
    return seconds;
  }
}
