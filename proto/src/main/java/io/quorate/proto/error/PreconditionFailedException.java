package io.quorate.proto.error;

/** A failed write condition, with the key's current revision. */
public final class PreconditionFailedException extends QuorateException {
  private static final long serialVersionUID = 1L;

  private final long currentRevision;

  /**
   * Creates the error for one key.
   *
   * @param currentRevision the key's current mod revision; 0 if it is absent
   */
  public PreconditionFailedException(String detail, long currentRevision) {
    super(ErrorCode.PRECONDITION_FAILED, detail);
    this.currentRevision = currentRevision;
  }

  public long currentRevision() {
    return currentRevision;
  }
}
