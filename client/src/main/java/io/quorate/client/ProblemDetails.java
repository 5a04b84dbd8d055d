package io.quorate.client;

import io.quorate.proto.error.QuorateException;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The details of a server's problem+json response other than its code and message. It is the cause
 * of the {@link QuorateException} that a call throws.
 */
public final class ProblemDetails extends Exception {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final @Nullable String requestId;
  private final long currentRevision;

  ProblemDetails(int status, @Nullable String requestId, long currentRevision) {
    super(
        "HTTP " + status + (requestId == null ? "" : ", request " + requestId), null, false, false);
    this.status = status;
    this.requestId = requestId;
    this.currentRevision = currentRevision;
  }

  /** Returns the details of an error; empty unless a server's response is its direct cause. */
  public static Optional<ProblemDetails> of(QuorateException error) {
    return error.getCause() instanceof ProblemDetails details
        ? Optional.of(details)
        : Optional.empty();
  }

  public int status() {
    return status;
  }

  /** Returns the id of the request in the server's log. */
  public Optional<String> requestId() {
    return Optional.ofNullable(requestId);
  }

  /** Returns the key's current revision after a failed precondition; 0 if the key is absent. */
  public OptionalLong currentRevision() {
    return currentRevision < 0 ? OptionalLong.empty() : OptionalLong.of(currentRevision);
  }
}
