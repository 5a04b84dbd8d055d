package io.quorate.cli.diff;

import io.quorate.cli.Shell;
import io.quorate.proto.bytes.ControlCharacters;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Whether a preview shows values. They can be secrets, so by default no log gets them. Not
 * thread-safe.
 */
public final class DiffOption {
  private static final int MAX_CHARACTERS = 4 << 20;

  /** Characters without a glyph could hide a change. */
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cf}\\r]");

  @Option(
      names = "--diff",
      negatable = true,
      description =
          "Show the changed lines in the preview. They can have secrets, so this is the default only on a terminal.")
  @Nullable Boolean isRequested;

  private long characters;
  private boolean hasHidden;

  /** Returns the differences of two values; null if they are not to be shown. */
  public @Nullable String of(Shell shell, byte[] before, byte[] after) {
    // CI systems often emulate a terminal.
    boolean isInteractive =
        shell.outIsTerminal() && shell.errIsTerminal() && shell.variable("CI").isEmpty();
    if (!Objects.requireNonNullElse(isRequested, isInteractive)) {
      hasHidden = true;
      return null;
    }
    if (characters > MAX_CHARACTERS) {
      return "The lines are not shown, because the preview is too long.\n";
    }
    String diff = ControlCharacters.escape(ValueDiff.of(before, after, true), INVISIBLE);
    characters += diff.length();
    return diff;
  }

  /** Names the option, if values were hidden without the user's choice. */
  public void explain(Shell shell) {
    if (hasHidden && isRequested == null) {
      shell.say("note: values are not shown, because they can be secrets; --diff shows them");
    }
  }
}
