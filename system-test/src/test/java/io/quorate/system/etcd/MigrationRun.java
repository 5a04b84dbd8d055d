package io.quorate.system.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Shell;
import io.quorate.cli.main.QuorateCli;
import io.quorate.system.harness.Command;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.function.Executable;

/** One run of a command in this JVM, which stops at given messages to let a test act. */
final class MigrationRun {
  /** The exit code of a run that {@link #killAt} has ended. */
  static final int KILLED = 137;

  /** Ends the command without any of its handling of failures, as SIGKILL does. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;
  }

  private final Map<String, String> environment;
  private final List<String> arguments;
  private final Map<String, Executable> actions = new LinkedHashMap<>();

  MigrationRun(Map<String, String> environment, String line) {
    this.environment = environment;
    this.arguments = List.of(line.trim().split(" +"));
  }

  /** Runs an action on the command's thread when that first prints the text. */
  MigrationRun at(String text, Executable action) {
    actions.put(text, action);
    return this;
  }

  MigrationRun killAt(String text) {
    return at(
        text,
        () -> {
          throw new Killed();
        });
  }

  Command.Ended run() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int from, int length) {
            super.write(bytes, from, length);
            act(new String(bytes, from, length, UTF_8));
          }
        };
    // A terminal gets a status line for each page.
    Shell shell =
        new Shell(
            environment,
            InputStream.nullInputStream(),
            new PrintStream(out, false, UTF_8),
            new PrintStream(err, true, UTF_8),
            "2");
    int exitCode;
    try {
      exitCode = QuorateCli.run(shell, arguments.toArray(String[]::new));
    } catch (Killed e) {
      exitCode = KILLED;
    }
    assertThat(actions.keySet()).as("messages that never came in: %s", err).isEmpty();
    return new Command.Ended(arguments, exitCode, out.toString(UTF_8), err.toString(UTF_8), 0);
  }

  private void act(String printed) {
    for (String text : List.copyOf(actions.keySet())) {
      if (printed.contains(text)) {
        try {
          actions.remove(text).execute();
        } catch (Error e) {
          throw e;
        } catch (Throwable e) {
          throw new AssertionError("the action at: " + text, e);
        }
      }
    }
  }
}
