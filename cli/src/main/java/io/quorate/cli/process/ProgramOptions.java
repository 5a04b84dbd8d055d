package io.quorate.cli.process;

import io.quorate.cli.TimeSpanArgument;
import java.time.Duration;
import picocli.CommandLine.Option;

/** How {@code run}, {@code lock} and {@code elect} treat their program. */
public final class ProgramOptions {
  /** It changes nothing, because every program behaves as it does alone. */
  @Option(names = "--transparent", arity = "0", hidden = true)
  boolean isTransparent;

  @Option(
      names = "--stop-timeout",
      paramLabel = "TIME",
      converter = TimeSpanArgument.class,
      description = "The time between SIGTERM and SIGKILL (default: 10s).")
  public Duration grace = ShortCommand.GRACE;
}
