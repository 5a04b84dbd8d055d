package io.quorate.cli.push;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a {@code .env} file without expanding variables. The library dotenv-java is not used,
 * because it cuts a value such as {@code pa#ss} at the {@code #}. Errors quote no values. Pure.
 */
final class EnvSource {
  private static final String END = "[ \\t]*+(?:#[^\\n]*+)?(?:\\n|\\z)";
  private static final Pattern BLANK = Pattern.compile(END);
  private static final Pattern NAME =
      Pattern.compile("[ \\t]*+(?:export[ \\t]++)?([\\p{L}\\p{M}\\p{N}_./-]++)[ \\t]*+=");
  private static final Pattern VALUE =
      Pattern.compile(
          "(?s)[ \\t]*+(?:'(?<single>[^']*+)'|\"(?<double>(?:[^\"\\\\]++|\\\\.)*+)\")"
              + END
              + "|(?![ \\t]*+['\"“„‘])(?<plain>[^\\n]*+)\\n?");
  private static final Pattern COMMENT = Pattern.compile("(?s)[ \\t]#.*");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([nrt\"\\\\$])");

  private EnvSource() {}

  static SourceNode parse(String file, String text) {
    SourceNode settings = SourceNode.object(new SourceLine(file, 1));
    Matcher next = BLANK.matcher(text);
    int number = 1;
    for (int at = 0; at < text.length(); at = next.end()) {
      if (!matches(next, BLANK, at)) {
        SourceLine line = new SourceLine(file, number);
        if (!matches(next, NAME, at)) {
          throw line.error("expected NAME=value, or a comment that begins with #");
        }
        String name = next.group(1);
        if (!matches(next, VALUE, next.end())) {
          throw line.error("a quote is not closed, is typographic, or is followed by more text");
        }
        String quoted = next.group("double");
        if (quoted != null && WindowsPaths.isUnescaped(quoted)) {
          throw line.error(
              "the value looks like a Windows path, but in double quotes a backslash begins an escape; use single quotes");
        }
        settings.put(name, SourceNode.string(line, value(next)));
      }
      number += (int) next.group().chars().filter(c -> c == '\n').count();
    }
    return settings;
  }

  private static boolean matches(Matcher matcher, Pattern pattern, int at) {
    return matcher.usePattern(pattern).region(at, matcher.regionEnd()).lookingAt();
  }

  private static String value(Matcher found) {
    if (found.group("single") != null) {
      return found.group("single");
    }
    if (found.group("plain") != null) {
      return COMMENT.matcher(found.group("plain")).replaceFirst("").strip();
    }
    return ESCAPE
        .matcher(found.group("double"))
        .replaceAll(
            escape ->
                switch (escape.group(1)) {
                  case "n" -> "\n";
                  case "r" -> "\r";
                  case "t" -> "\t";
                  default -> "$1";
                });
  }
}
