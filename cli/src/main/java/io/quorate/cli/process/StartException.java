package io.quorate.cli.process;

import io.quorate.cli.CliException;
import java.io.IOException;

/** A program could not be started. */
final class StartException extends IOException {
  static final int ENOENT = 2;

  private final int errno;

  StartException(String program, int errno, String reason) {
    super("can't run " + program + ": " + reason);
    this.errno = errno;
  }

  /** The failure with a shell's exit code. */
  CliException asShellDoes() {
    return new CliException(errno == ENOENT ? 127 : 126, String.valueOf(getMessage()), this);
  }
}
