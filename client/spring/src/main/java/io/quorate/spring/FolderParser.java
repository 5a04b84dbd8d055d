package io.quorate.spring;

import io.quorate.client.KeyValue;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Profiles;
import org.springframework.util.StringUtils;

/**
 * Turns the keys of a folder into properties. Immutable.
 *
 * @param names of the files without profile and extension; a later one overrides an earlier one
 */
record FolderParser(
    ConfigFormat format, String dataKey, List<String> names, List<String> profiles) {
  private static final String ACTIVATE = "spring.config.activate.";
  private static final Pattern DOCUMENT_SEPARATOR = Pattern.compile("(?m)^[#!]---[ \\t]*$");
  private static final Pattern INSIGNIFICANT = Pattern.compile("\\[0].*|[-_]");

  FolderState parse(Map<String, KeyValue> keys) {
    Map<String, Object> properties = new LinkedHashMap<>();
    Map<String, Object> profileProperties = new LinkedHashMap<>();
    switch (format) {
      case YAML_KEYS -> keys.forEach((name, record) -> KeyProperties.add(name, record, properties));
      case YAML, PROPERTIES -> addDocuments(keys.get(dataKey), format, properties);
      case FILES -> {
        for (String name : names) {
          addFiles(keys, name, properties);
          profiles.forEach(profile -> addFiles(keys, name + "-" + profile, profileProperties));
        }
        override(properties, profileProperties);
      }
    }
    return new FolderState(properties, profileProperties, FormatWarnings.find(this, keys), true);
  }

  private void addFiles(Map<String, KeyValue> keys, String name, Map<String, Object> properties) {
    addDocuments(keys.get(name + ".yaml"), ConfigFormat.YAML, properties);
    addDocuments(keys.get(name + ".yml"), ConfigFormat.YAML, properties);
    addDocuments(keys.get(name + ".properties"), ConfigFormat.PROPERTIES, properties);
  }

  private void addDocuments(
      @Nullable KeyValue record, ConfigFormat syntax, Map<String, Object> properties) {
    if (record == null) {
      return;
    }
    for (Map<String, Object> document :
        syntax == ConfigFormat.YAML ? YamlDocuments.parse(record) : propertiesDocuments(record)) {
      if (isActive(record.keyText(), document)) {
        document.keySet().removeIf(name -> name.startsWith(ACTIVATE));
        override(properties, document);
      }
    }
  }

  /**
   * As between Spring's property sources, a list replaces a whole list, and maxSize replaces
   * max-size.
   */
  private static void override(Map<String, Object> properties, Map<String, Object> document) {
    Set<String> replaced = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    document.keySet().forEach(name -> replaced.add(root(name)));
    properties
        .keySet()
        .removeIf(name ->
            replaced.contains(root(name))
                || replaced.contains(root(name.replaceFirst("\\[\\d+]", "[0]"))));
    properties.putAll(document);
  }

  /** Only the index 0 proves a list: other numbers can be the keys of a map, which is merged. */
  private static String root(String name) {
    return INSIGNIFICANT.matcher(name).replaceAll("");
  }

  private boolean isActive(String key, Map<String, Object> document) {
    List<String> expressions = new ArrayList<>();
    document.forEach((name, value) -> {
      if (name.startsWith(ACTIVATE + "on-profile")) {
        Collections.addAll(expressions, StringUtils.tokenizeToStringArray(value.toString(), ","));
      } else if (name.startsWith(ACTIVATE)) {
        throw new InvalidDocumentException(key, name + " is not supported; use on-profile");
      }
    });
    try {
      return expressions.isEmpty()
          || Profiles.of(expressions.toArray(String[]::new)).matches(profiles::contains);
    } catch (IllegalArgumentException e) {
      throw new InvalidDocumentException(key, "malformed profile expression in " + expressions);
    }
  }

  private static List<Map<String, Object>> propertiesDocuments(KeyValue record) {
    List<Map<String, Object>> documents = new ArrayList<>();
    for (String text : DOCUMENT_SEPARATOR.split(record.valueText(), -1)) {
      Properties parsed = new Properties();
      try {
        parsed.load(new StringReader(text));
      } catch (IOException | IllegalArgumentException e) {
        throw new InvalidDocumentException(record.keyText(), "malformed Unicode escape");
      }
      Map<String, Object> document = new TreeMap<>();
      parsed.forEach((name, value) -> document.put(name.toString(), value));
      documents.add(document);
    }
    return documents;
  }
}
