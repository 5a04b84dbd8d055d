package io.quorate.cli.process;

import io.quorate.cli.Shell;
import io.quorate.cli.TimeSpanArgument;
import java.time.Duration;
import picocli.CommandLine.Option;

/** How {@code run}, {@code lock} and {@code elect} treat their program. */
public final class ProgramOptions {
  @Option(
      names = "--transparent",
      description =
          "Let the command behave as it does alone: it also gets SIGTERM, SIGINT and SIGHUP, stops its own workers, and decides the exit code.")
  public boolean isTransparent;

  @Option(
      names = "--stop-timeout",
      paramLabel = "TIME",
      converter = TimeSpanArgument.class,
      description = "The time between SIGTERM and SIGKILL (default: 10s).")
  public Duration grace = ShortCommand.GRACE;

  public void warnIfLimited(Shell shell) {
    OwnProcess.limitation()
        .filter(reason -> isTransparent)
        .ifPresent(reason ->
            shell.say("warning: --transparent passes no signals or descriptors here: " + reason));
  }
}
