package io.quorate.storage.data.mvcc;

/**
 * A store's file does not hold what was written to it. The store fails with this as its cause, and
 * the replica is rebuilt from its snapshot and log.
 */
public final class StoreDamagedException extends RuntimeException {
  public StoreDamagedException(String message) {
    super(message);
  }

  public StoreDamagedException(String message, Throwable cause) {
    super(message, cause);
  }
}
