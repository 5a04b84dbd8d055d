package io.quorate.cli.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.bytes.ByteCount;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Shows definitions as people write them, and the differences of their settings. Pure. */
final class DefinitionText {

  private DefinitionText() {}

  /** A definition without nulls, empty prefixes and empty bounds, and with units for its sizes. */
  static JsonNode tree(Object definition) {
    return tidy(ApiJson.MAPPER.valueToTree(definition));
  }

  private static JsonNode tidy(JsonNode json) {
    json.forEach(DefinitionText::tidy);
    if (json instanceof ObjectNode object) {
      object.properties().removeIf(member -> member.getValue().isNull());
      if ("".equals(object.path("prefix").textValue())) {
        object.put(YamlRecords.ALL_KEYS, true).remove("prefix");
      }
      if ("".equals(object.path("start").textValue())) {
        object.remove("start");
      }
      for (String size : List.of("max_bytes", "bytes_per_second")) {
        long bytes = object.path(size).asLong();
        if (bytes > 0 && bytes % 1_024 == 0) {
          object.put(size, ByteCount.text(bytes));
        }
      }
    }
    return json;
  }

  /** One line for each setting that is added (+), changed (~) or removed (-). */
  static List<String> settings(@Nullable Object before, Object after) {
    Map<String, String> old = before == null ? new HashMap<>() : parts(before);
    List<String> lines = new ArrayList<>();
    parts(after)
        .forEach((part, value) -> {
          String previous = old.remove(part);
          if (previous == null) {
            lines.add("+ " + part + value);
          } else if (!previous.equals(value)) {
            lines.add("~ " + part + previous + " -> " + value);
          }
        });
    old.forEach((part, value) -> lines.add("- " + part + value));
    return lines;
  }

  /** The values of the parts, by the text that precedes them. */
  private static Map<String, String> parts(Object definition) {
    Map<String, String> parts = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> member : tree(definition).properties()) {
      String name = member.getKey();
      JsonNode value = member.getValue();
      switch (name) {
        case "name", "users", "roles", "grants", "keep_versions" -> {}
        case "quota", "rates", "backup_schedule" ->
            value
                .properties()
                .forEach(setting ->
                    parts.put(name + "." + setting.getKey() + ": ", inline(setting.getValue())));
        default -> parts.put(name + ": ", inline(value));
      }
    }
    return parts;
  }

  private static String inline(JsonNode json) {
    if (json.isArray()) {
      return StreamSupport.stream(json.spliterator(), false)
          .map(DefinitionText::inline)
          .collect(Collectors.joining(", ", "[", "]"));
    }
    return json.asText().matches("[\\w./:@+-]+") ? json.asText() : json.toString();
  }
}
