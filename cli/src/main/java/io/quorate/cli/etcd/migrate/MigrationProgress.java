package io.quorate.cli.etcd.migrate;

import io.quorate.cli.Shell;
import io.quorate.cli.output.StatusLine;
import java.util.concurrent.TimeUnit;

/** Shows the progress in a status line on a terminal, and otherwise in a line every ten seconds. */
final class MigrationProgress {
  private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Shell shell;
  private final StatusLine line;
  private long loggedNanos = System.nanoTime();

  MigrationProgress(Shell shell) {
    this.shell = shell;
    this.line = new StatusLine(shell);
  }

  void show(String status) {
    if (line.isSeen()) {
      line.show(status);
    } else if (System.nanoTime() - loggedNanos > LOG_NANOS) {
      loggedNanos = System.nanoTime();
      shell.say(status);
    }
  }

  /** Prints a message. For any thread. */
  void say(String message) {
    line.clear();
    shell.say(message);
  }

  void clear() {
    line.clear();
  }
}
