package io.quorate.cli;

import org.jspecify.annotations.Nullable;

/** Fails a command with an error message and an exit code. */
public final class CliException extends RuntimeException {
  private final int exitCode;

  public CliException(int exitCode, String message) {
    this(exitCode, message, null);
  }

  public CliException(int exitCode, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  public static CliException error(String message) {
    return new CliException(ExitCode.ERROR, message);
  }

  public static CliException usage(String message) {
    return new CliException(ExitCode.USAGE, message);
  }

  public static CliException notFound(String message) {
    return new CliException(ExitCode.NOT_FOUND, message);
  }

  public static CliException conflict(String message) {
    return new CliException(ExitCode.CONFLICT, message);
  }

  public int exitCode() {
    return exitCode;
  }
}
