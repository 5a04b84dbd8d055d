package io.quorate.spring;

import io.quorate.client.KeyValue;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds keys that seem to be written for another format than the application's. */
final class FormatWarnings {
  private static final int MAX_WARNINGS = 10;
  private static final Pattern FILE = Pattern.compile("([^/]+)\\.(ya?ml|properties)");

  private FormatWarnings() {}

  static List<String> find(FolderParser parser, Map<String, KeyValue> keys) {
    boolean isIgnored =
        switch (parser.format()) {
          case YAML_KEYS -> false;
          case YAML, PROPERTIES -> !keys.containsKey(parser.dataKey());
          case FILES -> keys.keySet().stream().noneMatch(FILE.asMatchPredicate());
        };
    return keys.entrySet().stream()
        .filter(key -> KeyProperties.isProperty(key.getKey()))
        .flatMap(key ->
            Stream.ofNullable(warning(parser, key.getKey(), isIgnored))
                .map(warning -> warning + " key=" + key.getValue().keyText()))
        .limit(MAX_WARNINGS)
        .toList();
  }

  private static @Nullable String warning(FolderParser parser, String name, boolean isIgnored) {
    boolean isRead =
        switch (parser.format()) {
          case YAML_KEYS -> false;
          case YAML, PROPERTIES -> name.equals(parser.dataKey());
          case FILES -> true;
        };
    if (!isRead && isSpringFile(name, parser.names())) {
      return "file is not parsed; set quorate.config.format=files to read its properties";
    }
    return isIgnored
        ? "folder has no document, ignoring its key; check quorate.config.format"
        : null;
  }

  private static boolean isSpringFile(String key, List<String> names) {
    var file = FILE.matcher(key);
    return file.matches()
        && names.stream().anyMatch(name -> (file.group(1) + "-").startsWith(name + "-"));
  }
}
