package io.quorate.model.secret;

/** A secret can't be decrypted, or master keys are invalid. The message contains no secret. */
public final class SealedException extends RuntimeException {
  SealedException(String message) {
    super(message);
  }

  SealedException(String message, Throwable cause) {
    super(message, cause);
  }
}
