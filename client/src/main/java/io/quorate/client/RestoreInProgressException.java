package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;

/**
 * A {@link LiveMap} is not current because a revert or a restore is writing its keys. The code is
 * {@link ErrorCode#UNAVAILABLE}.
 */
public final class RestoreInProgressException extends QuorateException {
  private static final long serialVersionUID = 1L;

  public RestoreInProgressException() {
    super(ErrorCode.UNAVAILABLE, "a revert or a restore is writing these keys; wait for its end");
  }

  /** Returns this error, because a copy would lose its type. */
  @Override
  public QuorateException thrownHere() {
    return this;
  }
}
