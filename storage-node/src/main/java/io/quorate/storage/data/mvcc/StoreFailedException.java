package io.quorate.storage.data.mvcc;

/** The engine failed and its content can't be trusted; the replica must stop serving. */
public final class StoreFailedException extends RuntimeException {
  public StoreFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
