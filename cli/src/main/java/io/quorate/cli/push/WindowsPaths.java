package io.quorate.cli.push;

import java.util.regex.Pattern;

/** Recognizes Windows paths whose backslashes a parser would take for escapes. Pure. */
final class WindowsPaths {
  /** A drive, a server, a variable or a relative folder, at the start of a value or of an item. */
  private static final Pattern ROOT =
      Pattern.compile(
          "(?<![^=;:\"])(?:[A-Za-z]\\\\?:|\\\\\\\\[\\w.-]++|%\\w++%|\\.\\.?(?=\\\\\\w\\w))\\\\");

  private static final Pattern SEPARATOR = Pattern.compile("\\\\(?!u\\p{XDigit}{4})[\\p{L}\\p{N}]");

  private WindowsPaths() {}

  /** Takes a value as it is spelled in its file. */
  static boolean isUnescaped(String value) {
    return ROOT.matcher(value).find() && SEPARATOR.matcher(value.replace("\\\\", "/")).find();
  }
}
