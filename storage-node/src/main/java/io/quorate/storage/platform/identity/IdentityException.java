package io.quorate.storage.platform.identity;

/** The data directory belongs to another node, or can't be used. The message gives the remedy. */
public final class IdentityException extends RuntimeException {
  public IdentityException(String message) {
    super(message);
  }

  public IdentityException(String message, Throwable cause) {
    super(message, cause);
  }
}
