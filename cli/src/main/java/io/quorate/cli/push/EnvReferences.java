package io.quorate.cli.push;

import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Expands the references of a {@code .env} file to its earlier settings. It never reads the
 * environment, so a file can't copy the secrets of the pushing process into keys. Errors don't name
 * a reference, which may be a part of a password. Not thread-safe.
 */
final class EnvReferences {
  /** References can double a value in each line. */
  private static final int MAX_INSERTED_CHARS = 8 << 20;

  private static final Pattern PYTHON = Pattern.compile("\\$\\{([^}:]*+)(?::-([^}]*+))?(\\})?");
  private static final String NAME = "([A-Za-z_]\\w*+)";
  private static final String ARGUMENT = "((?:[^{}\\n]++|(?<=\\$)\\{[^{}\\n]*+\\})*+)";
  private static final Pattern COMPOSE =
      Pattern.compile(
          "\\$(?:\\$|" + NAME + "|\\{(?:" + NAME + "(?:(:?[-+?])" + ARGUMENT + ")?\\})?)");

  private final Map<String, SourceNode> earlier;
  private long insertedChars;

  /** Takes a live view of the settings that have been read. */
  EnvReferences(Map<String, SourceNode> earlier) {
    this.earlier = earlier;
  }

  String expandAsPython(String text, SourceLine line) {
    return PYTHON.matcher(text).replaceAll(found -> replacement(ofPython(found, line), line));
  }

  String expandAsCompose(String text, SourceLine line) {
    return COMPOSE.matcher(text).replaceAll(found -> replacement(ofCompose(found, line), line));
  }

  private @Nullable String ofPython(MatchResult found, SourceLine line) {
    if (found.group(3) == null) {
      if (found.group().lastIndexOf("${") > 0) {
        throw line.error("a reference is not closed");
      }
      return found.group();
    }
    String value = valueOf(found.group(1));
    return value == null ? found.group(2) : value;
  }

  private @Nullable String ofCompose(MatchResult found, SourceLine line) {
    if (found.group().equals("$$")) {
      return "$";
    }
    if (found.group().equals("${")) {
      throw line.error(
          "a reference is malformed or nested too deeply; write a literal dollar sign as $$");
    }
    String value = valueOf(found.group(1) == null ? found.group(2) : found.group(1));
    String operator = found.group(3);
    if (operator == null) {
      return value;
    }
    boolean isSet = value != null && !(operator.startsWith(":") && value.isEmpty());
    return switch (operator.charAt(operator.length() - 1)) {
      case '-' -> isSet ? value : expandAsCompose(found.group(4), line);
      case '+' -> isSet ? expandAsCompose(found.group(4), line) : "";
      default -> isSet ? value : null;
    };
  }

  private @Nullable String valueOf(String name) {
    SourceNode setting = earlier.get(name);
    return setting == null ? null : setting.text();
  }

  private String replacement(@Nullable String value, SourceLine line) {
    if (value == null) {
      throw line.error(
          "the value refers to a variable that no earlier line gives a value, and a push does not read the environment; set it, or write ${NAME:-default}");
    }
    insertedChars += value.length();
    if (insertedChars > MAX_INSERTED_CHARS) {
      throw line.error("the file's references expand to too much text");
    }
    return Matcher.quoteReplacement(value);
  }
}
