package io.quorate.proto.bytes;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Escapes the characters with which a text could control a terminal, or change how its neighbours
 * look: C0, C1 and DEL, the separators of lines and paragraphs, the controls of the writing
 * direction, and halves of surrogate pairs. The escapes are those of JSON. A backslash stays as it
 * is, so a second call changes nothing. Pure.
 */
public final class ControlCharacters {
  private static final String ALL =
      "[\\p{Cc}\\p{Cs}\\x{61c}\\x{200e}\\x{200f}\\x{2028}-\\x{202e}\\x{2066}-\\x{2069}]";
  private static final Pattern IN_LINE = Pattern.compile(ALL);
  private static final Pattern IN_LINES = Pattern.compile("[" + ALL + "&&[^\\n\\t]]");

  private ControlCharacters() {}

  /** Returns a text that stays on one line. */
  public static String escape(String text) {
    return escape(text, IN_LINE);
  }

  /** Escapes all characters that a pattern matches. */
  public static String escape(String text, Pattern characters) {
    return characters
        .matcher(text)
        .replaceAll(found ->
            Matcher.quoteReplacement(
                found
                    .group()
                    .chars()
                    .mapToObj(ControlCharacters::sequence)
                    .collect(Collectors.joining())));
  }

  /** Keeps the line feeds and the tabs. */
  public static String escapeKeepingLayout(String text) {
    return escape(text, IN_LINES);
  }

  private static String sequence(int character) {
    return switch (character) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> "\\u" + HexFormat.of().toHexDigits((char) character);
    };
  }
}
