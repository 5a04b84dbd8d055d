package io.quorate.cli;

/** Base class of commands, command groups and mixins that need the {@link Shell}. */
public abstract class ShellCommand {
  /** Injected before options are parsed. */
  @SuppressWarnings("NullAway.Init")
  protected Shell shell;

  public void runIn(Shell newShell) {
    shell = newShell;
  }
}
