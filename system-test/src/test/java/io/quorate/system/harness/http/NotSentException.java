package io.quorate.system.harness.http;

import java.io.IOException;

/** The request was not sent, so the server has certainly not seen it. */
public final class NotSentException extends IOException {
  private static final long serialVersionUID = 1L;

  public NotSentException(IOException cause) {
    super("not connected: " + cause.getMessage(), cause);
  }
}
