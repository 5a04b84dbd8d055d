package io.quorate.cli.delivery;

import io.quorate.cli.TimeSpanArgument;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The options with which a command follows a delivery. */
public final class WaitOptions {
  @Option(
      names = "--wait",
      description =
          "Wait until all instances with --staged have taken the change. Exit code 8: it has failed on one.")
  public boolean waits;

  @Option(
      names = "--wait-timeout",
      paramLabel = "TIME",
      converter = TimeSpanArgument.class,
      description =
          "With --wait: fail if no further instance passes within this time (default: 5m).")
  Duration timeout = Duration.ofMinutes(5);
}
