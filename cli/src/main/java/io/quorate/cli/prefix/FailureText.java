package io.quorate.cli.prefix;

import io.quorate.cli.CliException;
import io.quorate.cli.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Describes the failure of a step that a watching command survives. */
public final class FailureText {
  /** Writes files or starts a command. */
  public interface Attempt {
    void run() throws IOException, InterruptedException;
  }

  private FailureText() {}

  /** Empty if the step succeeds. */
  public static Optional<String> of(Attempt step) throws InterruptedException {
    try {
      step.run();
      return Optional.empty();
    } catch (CliException | UncheckedIOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException("while writing files: " + e);
      }
      return Optional.of(FileErrors.text(e));
    }
  }
}
