package io.quorate.cli.follow;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.TimeSpanArgument;
import io.quorate.cli.process.ShortCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The user's commands before and after a change of the files. */
final class PullHooks {
  @Option(
      names = "--check",
      paramLabel = "SCRIPT",
      description =
          "A shell command that must accept the new files before any is replaced. It finds a copy of them in $QUORATE_DIR.")
  @Nullable String check;

  @Option(
      names = "--command-timeout",
      paramLabel = "TIME",
      converter = TimeSpanArgument.class,
      description = "End the check or the command after this time (default: 1m).")
  Duration timeout = Duration.ofMinutes(1);

  /** Runs the check, if there is one. The keys must have passed {@link FileNames}. */
  void runCheck(PullWorkspace workspace, Map<String, byte[]> values)
      throws IOException, InterruptedException {
    if (check == null) {
      return;
    }
    Path copy = workspace.clearScratch();
    try {
      for (Map.Entry<String, byte[]> value : values.entrySet()) {
        Path file = copy.resolve(value.getKey());
        Files.createDirectories(file.getParent());
        Files.write(file, value.getValue());
      }
      run("no file was changed, because the check", List.of("sh", "-c", check), copy);
    } finally {
      workspace.clearScratch();
    }
  }

  void runCommand(List<String> command, Path directory) throws IOException, InterruptedException {
    run("the command", command, directory);
  }

  static Map<String, String> variables(Path directory) {
    return Map.of("QUORATE_DIR", directory.toString());
  }

  private void run(String subject, List<String> words, Path directory)
      throws IOException, InterruptedException {
    OptionalInt exit = ShortCommand.run(words, variables(directory), timeout);
    if (exit.isEmpty()) {
      throw new CliException(
          ExitCode.TIMEOUT, subject + " did not end in time; see --command-timeout");
    }
    int code = exit.getAsInt();
    if (code != 0) {
      throw new CliException(code, subject + " failed with exit code " + code);
    }
  }
}
