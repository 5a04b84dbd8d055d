package io.quorate.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Builds of other commits, for comparisons and upgrades. */
public final class OlderBuild {
  /** The commit of the last release, which is 0.8.0. */
  public static final String LAST_RELEASE = "8f707c57";

  /** The commit of release 0.1.0. */
  public static final String OLDEST_RELEASE = "f94122fc";

  private static final Duration DEADLINE = Duration.ofMinutes(20);

  private OlderBuild() {}

  /**
   * Builds a commit unless that was done before, and returns the directory of its jars.
   *
   * @param commit may also be a directory of jars that were built elsewhere
   */
  public static String jars(String commit) throws IOException, InterruptedException {
    if (Files.isDirectory(Path.of(commit))) {
      return Path.of(commit).toAbsolutePath().toString();
    }
    System.out.println("building " + commit);
    Path script = Distribution.find().root().resolve("system-test/scripts/older-build");
    return Command.run(List.of(script.toString(), commit), Map.of(), DEADLINE)
        .orFail()
        .out()
        .strip();
  }
}
