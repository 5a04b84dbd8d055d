package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the failure of an asynchronous step its error code. */
public final class Failures {
  private static final Logger LOG = LoggerFactory.getLogger(Failures.class);

  private Failures() {}

  /** A timeout leaves the outcome unknown. Any other unexpected error is a bug, which is logged. */
  public static QuorateException of(Throwable failure) {
    Throwable error =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (error instanceof QuorateException known) {
      return known;
    } else if (error instanceof TimeoutException) {
      return ErrorCode.OUTCOME_UNKNOWN.error("a group did not respond in time", error);
    }
    LOG.error("a step of a request failed", error);
    return ErrorCode.INTERNAL.error("internal error; the node's log says more", error);
  }
}
