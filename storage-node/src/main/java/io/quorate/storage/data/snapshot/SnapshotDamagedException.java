package io.quorate.storage.data.snapshot;

/** A snapshot file is corrupt: truncated, modified or extended. */
public final class SnapshotDamagedException extends RuntimeException {
  public SnapshotDamagedException(String message) {
    super(message);
  }

  public SnapshotDamagedException(String message, Throwable cause) {
    super(message, cause);
  }
}
