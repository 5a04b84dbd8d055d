package io.quorate.cli;

import io.quorate.proto.bytes.ControlCharacters;
import java.io.Console;
import picocli.CommandLine.Option;

/** Confirmation prompt for an irreversible action: the user types the name of its target. */
public final class Confirmation {
  @Option(
      names = {"-y", "--yes"},
      description = "Skip the confirmation.")
  boolean yes;

  /** Whether {@code --yes} was given. */
  public boolean isSkipped() {
    return yes;
  }

  /** Prompts for {@code word} unless {@code --yes} was given; throws if not confirmed. */
  public void ask(Shell shell, String warning, String word) {
    if (yes) {
      return;
    }
    Console console = shell.console();
    if (console == null) {
      throw new CliException(
              ExitCode.CONFIRMATION_NEEDED,
              "there is no terminal to confirm at; confirm with --yes")
          .followedBy(warning.lines().toList());
    }
    shell.err().println(warning);
    String answer = console.readLine("Type \"%s\" to continue: ", ControlCharacters.escape(word));
    if (!ControlCharacters.escape(word).equals(answer)) {
      throw new CliException(ExitCode.CONFIRMATION_NEEDED, "not confirmed; nothing was done");
    }
  }
}
