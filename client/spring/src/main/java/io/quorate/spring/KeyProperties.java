package io.quorate.spring;

import io.quorate.client.KeyValue;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the format in which each key is one property. */
final class KeyProperties {
  private static final Pattern BRACKETS_OR_SLASH = Pattern.compile("(\\[[^]]*])|/");
  private static final Pattern BRACKETS_OR_INDEX = Pattern.compile("/?(\\[[^]]*])|/(\\d+)(?=/|$)");
  private static final Pattern ONE_LINE = Pattern.compile("\\A(.*)\\r?\\n\\z");
  private static final Set<String> EMPTY_VALUES = Set.of("[]", "~", "null", "Null", "NULL");
  private static final String EMPTY_MAP = "{}";

  private KeyProperties() {}

  /** Gives a setting the name and the value that Spring's YAML loader gives it. */
  static void add(String name, KeyValue record, Map<String, Object> properties) {
    String value = record.valueText();
    if (isProperty(name) && !value.equals(EMPTY_MAP)) {
      String indexed =
          BRACKETS_OR_INDEX
              .matcher(name)
              .replaceAll(match -> match.group(1) != null ? "$1" : "[$2]");
      // An editor ends a file of one line, such as a password, with a line break.
      String text = ONE_LINE.matcher(value).replaceFirst("$1");
      properties.put(withDots(indexed), EMPTY_VALUES.contains(value) ? "" : text);
    }
  }

  static boolean isProperty(String name) {
    return !name.isEmpty() && !name.endsWith("/");
  }

  /** Brackets enclose the key of a map, which keeps its slashes. */
  private static String withDots(String name) {
    return BRACKETS_OR_SLASH.matcher(name).replaceAll(match -> match.group(1) != null ? "$1" : ".");
  }
}
