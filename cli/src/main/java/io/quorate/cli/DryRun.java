package io.quorate.cli;

import picocli.CommandLine.Option;

/** The option of a command whose only preview is the text of its confirmation. */
public final class DryRun {
  /** A dry run checks less than the cluster does when it runs the command. */
  public static final String NOTE =
      "This was a dry run: nothing was done, and the cluster may still reject the command.";

  @Option(names = "--dry-run", description = "Only say what would be done.")
  boolean isRequested;

  public boolean isRequested() {
    return isRequested;
  }

  /**
   * Prints the effect and ends the command if this is a dry run, and otherwise asks for
   * confirmation.
   */
  public void confirm(Shell shell, Confirmation confirmation, String effect, String word) {
    if (isRequested) {
      throw new End(effect);
    }
    confirmation.ask(shell, effect, word);
  }

  /** Ends a command successfully, before it has changed anything. */
  public static final class End extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public End(String effect) {
      super(effect + " " + NOTE, null, false, false);
    }
  }
}
