package io.quorate.cli.output;

import io.quorate.cli.Shell;
import io.quorate.cli.TextOutput.Colour;

/** Colours the names of states on a terminal. */
public final class Colours {
  private Colours() {}

  /** Colours a state name; returns any other text unchanged. */
  public static String state(Shell shell, String word) {
    if (!shell.colour()) {
      return word;
    }
    return switch (word) {
      case "healthy", "up", "ok" -> Colour.GREEN.of(word);
      case "degraded", "warning" -> Colour.YELLOW.of(word);
      case "no_quorum", "unreachable", "failed", "error" -> Colour.RED.of(word);
      default -> word;
    };
  }
}
