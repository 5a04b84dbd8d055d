package io.quorate.cli.bulk;

import picocli.CommandLine.Option;

/** The option {@code --consistency} of the commands that scan. */
public final class ConsistencyOption {
  enum Level {
    LINEARIZABLE,
    SNAPSHOT
  }

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description =
          "linearizable (default) reads each Raft group at an instant of its own; snapshot reads"
              + " all groups at one instant.")
  Level level = Level.LINEARIZABLE;

  public boolean isSnapshot() {
    return level == Level.SNAPSHOT;
  }
}
