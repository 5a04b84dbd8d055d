package io.quorate.cli.output;

import io.quorate.cli.Shell;

/** A progress line on stderr that is redrawn in place; shown only on a terminal. Thread-safe. */
public final class StatusLine {
  private final Shell shell;
  private boolean shown;

  public StatusLine(Shell shell) {
    this.shell = shell;
  }

  public boolean isSeen() {
    return shell.errIsTerminal();
  }

  public synchronized void show(String text) {
    if (isSeen()) {
      shown = true;
      shell.err().redraw(text);
    }
  }

  /** Removes the line, so that a message can take its place. */
  public synchronized void clear() {
    if (shown) {
      shown = false;
      shell.err().redraw("");
    }
  }
}
