package io.quorate.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Collections;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;

/** Formats JSON trees as YAML. */
public final class Yaml {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private Yaml() {}

  public static String document(JsonNode json) {
    return dump(plain(json));
  }

  /** Formats a one-item sequence; concatenated results form a single sequence. */
  static String sequenceItem(JsonNode json) {
    return dump(Collections.singletonList(plain(json)));
  }

  private static String dump(@Nullable Object value) {
    DumperOptions options = new DumperOptions();
    options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
    options.setAllowUnicode(true);
    options.setSplitLines(false);
    options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
    return new org.yaml.snakeyaml.Yaml(options).dump(value);
  }

  private static @Nullable Object plain(JsonNode json) {
    return MAPPER.convertValue(json, Object.class);
  }
}
