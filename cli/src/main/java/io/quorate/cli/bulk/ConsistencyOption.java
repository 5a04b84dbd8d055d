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
          "A scan always reads one instant. With snapshot instead of linearizable, it also states its time.")
  Level level = Level.LINEARIZABLE;

  public boolean isSnapshot() {
    return level == Level.SNAPSHOT;
  }
}
