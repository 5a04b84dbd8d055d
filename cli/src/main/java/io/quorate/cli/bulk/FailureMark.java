package io.quorate.cli.bulk;

import io.quorate.cli.Shell;
import io.quorate.cli.Signals;
import java.io.IOException;

/**
 * Ends incomplete records on standard output with a line that an import rejects. A pipe has the
 * exit code of its last command, for which any number of whole lines is a valid input.
 */
public final class FailureMark {
  /** The only member of that line. */
  static final String MEMBER = "incomplete_output";

  /** Writes records to standard output. */
  public interface Output {
    void write() throws IOException, InterruptedException;
  }

  private FailureMark() {}

  /** Writes the output, and the mark if that fails or a signal ends the process. */
  public static void guard(Shell shell, Output output) throws IOException, InterruptedException {
    Thread onSignal = new Thread(() -> write(shell), "output-stop");
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      output.write();
    } catch (Throwable e) {
      write(shell);
      throw e;
    } finally {
      Signals.release(onSignal);
    }
  }

  private static void write(Shell shell) {
    shell.out().print("{\"" + MEMBER + "\":true}\n");
    shell.out().flush();
  }
}
