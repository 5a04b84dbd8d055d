package io.quorate.cli.follow;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.TimeSpanArgument;
import io.quorate.cli.process.ProcessTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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

  private void run(String subject, List<String> words, Path directory)
      throws IOException, InterruptedException {
    ProcessTree tree = ProcessTree.start(words, Map.of("QUORATE_DIR", directory.toString()));
    boolean hasExited = false;
    try {
      hasExited = tree.root().waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } finally {
      // A command that has exited may have started the service, which must keep running.
      if (!hasExited) {
        tree.end(ProcessTree.GRACE);
      }
    }
    if (!hasExited) {
      throw new CliException(
          ExitCode.TIMEOUT, subject + " did not end in time; see --command-timeout");
    }
    int code = tree.root().exitValue();
    if (code != 0) {
      throw new CliException(code, subject + " failed with exit code " + code);
    }
  }
}
