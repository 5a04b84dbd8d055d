package io.quorate.cli.push;

import io.quorate.cli.CliException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses a {@code .env} file. The library dotenv-java is not used, because it has only one dialect,
 * which cuts a value such as {@code pa#ss} at the {@code #}. Messages quote no values. Pure.
 */
final class EnvSource {
  private static final Pattern BLANK = Pattern.compile(EnvDialect.END);
  private static final Pattern NAME =
      Pattern.compile("[ \\t]*+(?:export[ \\t]++)?([\\p{L}\\p{M}\\p{N}_./-]++)[ \\t]*+=");

  /** A setting whose value is spelled from the offset {@code start} of the file on. */
  private record EnvSetting(SourceLine line, String name, int start, String value) {}

  private EnvSource() {}

  static SourceNode parse(String file, String text, EnvDialect dialect) {
    return read(file, text, dialect, setting -> {});
  }

  /** Reads a file literally, and reports each value that another dialect reads differently. */
  static SourceNode parseAndCompare(String file, String text, Consumer<String> errors) {
    return read(
        file,
        text,
        EnvDialect.LITERAL,
        setting -> {
          List<String> others =
              Stream.of(EnvDialect.values())
                  .filter(dialect -> !agrees(dialect, text, setting))
                  .map(EnvDialect::toString)
                  .toList();
          if (!others.isEmpty()) {
            errors.accept(
                "%s: %s is ambiguous, because %s would not read it literally; %sname the file's reader with --dialect compose, node or python, or give --dialect literal"
                    .formatted(
                        setting.line(),
                        setting.name(),
                        String.join(" and ", others),
                        isSafeInSingleQuotes(setting) ? "put its text in single quotes, or " : ""));
          }
        });
  }

  private static boolean isSafeInSingleQuotes(EnvSetting setting) {
    EnvSetting quoted = new EnvSetting(setting.line(), setting.name(), 0, setting.value());
    return Stream.of(EnvDialect.values())
        .allMatch(dialect -> agrees(dialect, "'" + setting.value() + "'", quoted));
  }

  private static SourceNode read(
      String file, String text, EnvDialect dialect, Consumer<EnvSetting> listener) {
    SourceNode settings = SourceNode.object(new SourceLine(file, 1));
    EnvReferences references = new EnvReferences(settings.children());
    Matcher next = BLANK.matcher(text);
    int number = 1;
    for (int at = 0; at < text.length(); at = next.end()) {
      if (!matches(next, BLANK, at)) {
        SourceLine line = new SourceLine(file, number);
        if (!matches(next, NAME, at)) {
          throw line.error("expected NAME=value, or a comment that begins with #");
        }
        String name = next.group(1);
        matchValue(next, dialect, line);
        String value = dialect.value(next, references, line);
        settings.put(name, SourceNode.string(line, value));
        listener.accept(new EnvSetting(line, name, next.start(), value));
      }
      number += (int) next.group().chars().filter(c -> c == '\n').count();
    }
    return settings;
  }

  private static void matchValue(Matcher next, EnvDialect dialect, SourceLine line) {
    if (!matches(next, dialect.syntax(), next.end())) {
      throw line.error(
          "a quote is not closed, is typographic, or is followed by more text"
              + (dialect == EnvDialect.LITERAL ? "; the escape \\' needs a --dialect" : ""));
    }
    String quoted = next.group("quoted");
    if (quoted != null && quoted.startsWith("\"") && WindowsPaths.isUnescaped(quoted)) {
      throw line.error(
          "the value looks like a Windows path, but in double quotes a backslash begins an escape; use single quotes");
    }
  }

  private static boolean agrees(EnvDialect dialect, String text, EnvSetting setting) {
    Matcher found = dialect.syntax().matcher(text).region(setting.start(), text.length());
    try {
      return found.lookingAt()
          && dialect
              .value(found, new EnvReferences(Map.of()), setting.line())
              .equals(setting.value());
    } catch (CliException e) {
      return false; // The value has a reference.
    }
  }

  private static boolean matches(Matcher matcher, Pattern pattern, int at) {
    return matcher.usePattern(pattern).region(at, matcher.regionEnd()).lookingAt();
  }
}
