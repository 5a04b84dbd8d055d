package io.quorate.cli.push;

import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * Parses Java properties one at a time, because the JDK reports neither lines nor repeated names.
 * Pure.
 */
final class PropertiesSource {
  private static final Pattern DOCUMENT_SEPARATOR = Pattern.compile("[#!]---\\s*");
  private static final Pattern COMMENT = Pattern.compile("[ \t\f]*[#!]");

  private static final Pattern NAME =
      Pattern.compile("(?s)^\\s*+(?:[^\\\\=:\\s]++|\\\\.)*+\\s*+[=:]?\\s*+");

  private PropertiesSource() {}

  static SourceNode parse(String file, String text) throws IOException {
    SourceNode settings = SourceNode.object(new SourceLine(file, 1));
    List<String> lines = text.lines().toList();
    for (int start = 0, end; start < lines.size(); start = end) {
      end = start + 1;
      SourceLine line = new SourceLine(file, start + 1);
      if (lines.get(start).startsWith("<<<<<<<")) {
        throw line.error("resolve the merge conflict");
      }
      if (DOCUMENT_SEPARATOR.matcher(lines.get(start)).matches()) {
        throw line.error(
            "this is a comment, but Spring begins another document here; "
                + Ambiguities.SPRING_ADVICE);
      } else if (COMMENT.matcher(lines.get(start)).lookingAt()) {
        continue;
      }
      while (end < lines.size() && continues(lines.get(end - 1))) {
        end++;
      }
      String setting = String.join("\n", lines.subList(start, end));
      if (WindowsPaths.isUnescaped(NAME.matcher(setting).replaceFirst(""))) {
        throw line.error(
            "the value looks like a Windows path, but a backslash begins an escape; write each backslash twice");
      }
      Properties one = new Properties();
      try {
        one.load(new StringReader(setting));
      } catch (IllegalArgumentException e) {
        throw line.error("a Unicode escape needs four hexadecimal digits; write a backslash twice");
      }
      one.forEach(
          (name, value) -> settings.put((String) name, SourceNode.string(line, (String) value)));
    }
    return settings;
  }

  private static boolean continues(String line) {
    int end = line.length();
    while (end > 0 && line.charAt(end - 1) == '\\') {
      end--;
    }
    return (line.length() - end) % 2 == 1;
  }
}
