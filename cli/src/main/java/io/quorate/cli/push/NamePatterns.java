package io.quorate.cli.push;

import java.text.Normalizer;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Globs for the names of files and keys. A glob without a slash matches at any depth, and one that
 * matches a folder matches all its content. The JDK's globs match only paths, and not every key is
 * a valid path.
 */
final class NamePatterns {
  /**
   * The files of version control, editors, file managers, Kubernetes' volumes and {@code kv pull}.
   */
  static final List<String> IGNORED =
      List.of(
          ".git*",
          ".hg*",
          ".svn",
          ".idea",
          ".vscode",
          "*~",
          ".*.sw?",
          "#*#",
          ".#*",
          "~$*",
          "*.bak",
          "*.orig",
          "*.rej",
          ".DS_Store",
          "._*",
          "Thumbs.db",
          "desktop.ini",
          "*:Zone.Identifier",
          "..*",
          ".quorate*");

  private static final Pattern TOKEN = Pattern.compile("\\*\\*/?|[*?]|[^*?]+");

  private final Pattern pattern;

  NamePatterns(List<String> globs) {
    String any =
        globs.isEmpty()
            ? "(?!)"
            : globs.stream().map(NamePatterns::regex).collect(Collectors.joining("|"));
    pattern = Pattern.compile("(?s)(?<![^/])(?:" + any + ")(?![^/])");
  }

  private static String regex(String glob) {
    String path = Normalizer.normalize(glob, Normalizer.Form.NFC).replaceFirst("/$", "");
    return (path.contains("/") ? "^" : "")
        + TOKEN
            .matcher(path.replaceFirst("^\\.?/", ""))
            .results()
            .map(token ->
                switch (token.group()) {
                  case "**/" -> "(?:.*/)?";
                  case "**" -> ".*";
                  case "*" -> "[^/]*";
                  case "?" -> "[^/]";
                  default -> Pattern.quote(token.group());
                })
            .collect(Collectors.joining());
  }

  boolean matches(String name) {
    return pattern.matcher(name).find();
  }
}
