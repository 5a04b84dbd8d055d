package io.quorate.cli.job;

import picocli.CommandLine.Option;

/** Whether a command that starts a job waits for its end. */
public final class WaitOption {
  @Option(
      names = "--wait",
      negatable = true,
      defaultValue = "true",
      fallbackValue = "true",
      description = "Wait until the job has ended; --no-wait returns at once (default: wait).")
  public boolean waits;
}
