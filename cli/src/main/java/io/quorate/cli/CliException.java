package io.quorate.cli;

import io.quorate.proto.bytes.ControlCharacters;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fails a command with an error message and an exit code. A message can quote any text, so it is
 * escaped to one line.
 */
public final class CliException extends RuntimeException {
  private final int exitCode;

  public CliException(int exitCode, String message) {
    this(exitCode, message, null);
  }

  public CliException(int exitCode, String message, @Nullable Throwable cause) {
    this(exitCode, List.of(message), cause);
  }

  /** For a message of several lines. */
  public CliException(int exitCode, List<String> lines, @Nullable Throwable cause) {
    super(lines.stream().map(ControlCharacters::escape).collect(Collectors.joining("\n")), cause);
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

  /** Returns this failure with further lines after its message. */
  public CliException followedBy(List<String> lines) {
    return new CliException(
        exitCode,
        Stream.concat(String.valueOf(getMessage()).lines(), lines.stream()).toList(),
        this);
  }

  public int exitCode() {
    return exitCode;
  }
}
