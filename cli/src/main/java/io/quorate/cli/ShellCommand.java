package io.quorate.cli;

/**
 * A command, a group of commands, or a mixin of a command method, with the shell that it runs in.
 */
public abstract class ShellCommand {
  /** Set before any option is. */
  @SuppressWarnings("NullAway.Init")
  protected Shell shell;

  public void runIn(Shell newShell) {
    shell = newShell;
  }
}
