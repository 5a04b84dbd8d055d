package io.quorate.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.proto.bytes.ControlCharacters;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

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
    Representer representer =
        new Representer(options) {
          // Only in double quotes does an escape keep the value.
          @Override
          protected Node representScalar(Tag tag, String value, @Nullable ScalarStyle style) {
            boolean isPlain = ControlCharacters.escapeKeepingLayout(value).equals(value);
            return super.representScalar(tag, value, isPlain ? style : ScalarStyle.DOUBLE_QUOTED);
          }
        };
    representer.setDefaultFlowStyle(options.getDefaultFlowStyle());
    return new org.yaml.snakeyaml.Yaml(representer, options)
        .dump(MAPPER.convertValue(json, Object.class));
  }
}
