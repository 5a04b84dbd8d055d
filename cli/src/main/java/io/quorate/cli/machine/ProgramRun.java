package io.quorate.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The outcome of another program, such as {@code systemctl}. */
record ProgramRun(boolean succeeded, String output, String errors) {
  static final Duration TIMEOUT = Duration.ofSeconds(150);

  static ProgramRun of(String... command) throws IOException, InterruptedException {
    return of(new ProcessBuilder(command), TIMEOUT);
  }

  /** A program that is not installed has failed. */
  static ProgramRun of(ProcessBuilder command, Duration timeout)
      throws IOException, InterruptedException {
    Path out = Files.createTempFile("quorate-", ".out");
    Path err = Files.createTempFile("quorate-", ".err");
    try {
      Process process =
          command
              .directory(new File("/"))
              .redirectInput(new File("/dev/null"))
              .redirectOutput(out.toFile())
              .redirectError(err.toFile())
              .start();
      if (!process.waitFor(timeout)) {
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
        return new ProgramRun(
            false, "", "it has not ended within " + timeout.toSeconds() + " seconds");
      }
      return new ProgramRun(process.exitValue() == 0, text(out), text(err));
    } catch (IOException e) {
      return new ProgramRun(false, "", String.valueOf(e.getMessage()));
    } finally {
      Files.delete(out);
      Files.delete(err);
    }
  }

  private static String text(Path file) throws IOException {
    return new String(Files.readAllBytes(file), UTF_8).strip();
  }

  /** Returns the output, or fails the command with this text and the program's own. */
  String orFail(String what) {
    if (!succeeded) {
      throw CliException.error(errors.isEmpty() ? what : what + ": " + errors);
    }
    return output;
  }
}
