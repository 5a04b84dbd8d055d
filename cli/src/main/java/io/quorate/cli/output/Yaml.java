package io.quorate.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import org.yaml.snakeyaml.DumperOptions;

/** Formats JSON trees as YAML. */
public final class Yaml {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private Yaml() {}

  public static String document(JsonNode json) {
    return dump(json);
  }

  /** Formats a one-item sequence; concatenated results form a single sequence. */
  static String sequenceItem(JsonNode json) {
    return dump(List.of(json));
  }

  private static String dump(Object json) {
    DumperOptions options = new DumperOptions();
    options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
    options.setAllowUnicode(true);
    options.setSplitLines(false);
    options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
    return new org.yaml.snakeyaml.Yaml(options).dump(MAPPER.convertValue(json, Object.class));
  }
}
