package io.quorate.cli.lock;

import io.quorate.cli.TimeSpanArgument;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The lease TTL and the wait timeout of a lock or an election. */
final class LockOptions {
  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      converter = TimeSpanArgument.class,
      defaultValue = "15s",
      description =
          "Lease TTL: if this process dies, another client can take over after this time (default:"
              + " ${DEFAULT-VALUE}).")
  Duration ttl;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      converter = TimeSpanArgument.class,
      description = "How long to wait for the lock or leadership (default: forever).")
  Duration wait = Duration.ofDays(3_650);
}
