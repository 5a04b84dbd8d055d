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
    return withExitCode(errno == ENOENT, this);
  }

  /** The same for a failure of {@link ProcessBuilder}, which has the errno only in its message. */
  static CliException asShellDoes(IOException failure) {
    return withExitCode(String.valueOf(failure.getMessage()).contains("error: 2 "), failure);
  }

  private static CliException withExitCode(boolean isMissing, IOException cause) {
    return new CliException(isMissing ? 127 : 126, String.valueOf(cause.getMessage()), cause);
  }
}
