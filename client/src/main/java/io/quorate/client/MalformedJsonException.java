package io.quorate.client;

import java.io.IOException;

/** Thrown for JSON that is invalid or does not have the expected structure. */
public final class MalformedJsonException extends IOException {
  private static final long serialVersionUID = 1L;

  public MalformedJsonException(String message) {
    super(message);
  }
}
