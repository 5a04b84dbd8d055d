package io.quorate.runtime.settings;

import io.quorate.proto.config.ConfigException;
import java.io.StringReader;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Changes values in a configuration file, and keeps its comments and its layout. */
public final class YamlEdit {
  private record Replacement(int end, String value) {}

  private final BinaryOperator<String> change;

  /** By the position of the old value, the last one first. Positions count code points. */
  private final Map<Integer, Replacement> replacements = new TreeMap<>(Comparator.reverseOrder());

  private YamlEdit(BinaryOperator<String> change) {
    this.change = change;
  }

  /**
   * Returns the changed text, or throws a {@link ConfigException}.
   *
   * @param change gets the dotted key and the text of each value or element of a list
   */
  public static String replaceValues(String text, BinaryOperator<String> change) {
    var _ = YamlText.parse(text);
    YamlEdit edit = new YamlEdit(change);
    edit.visit(
        "", new Yaml(new SafeConstructor(new LoaderOptions())).compose(new StringReader(text)));
    StringBuilder changed = new StringBuilder(text);
    edit.replacements.forEach((start, next) ->
        changed.replace(
            text.offsetByCodePoints(0, start),
            text.offsetByCodePoints(0, next.end()),
            '"' + next.value().replaceAll("[\"\\\\]", "\\\\$0") + '"'));
    return changed.toString();
  }

  private void visit(String key, @Nullable Node node) {
    if (node instanceof MappingNode mapping) {
      for (NodeTuple entry : mapping.getValue()) {
        if (entry.getKeyNode() instanceof ScalarNode name) {
          visit((key.isEmpty() ? "" : key + ".") + name.getValue(), entry.getValueNode());
        }
      }
    } else if (node instanceof SequenceNode list) {
      list.getValue().forEach(element -> visit(key, element));
    } else if (node instanceof ScalarNode scalar) {
      Optional.of(change.apply(key, scalar.getValue()))
          .filter(next -> !next.equals(scalar.getValue()))
          .ifPresent(next -> replace(key, scalar, next));
    }
  }

  private void replace(String key, ScalarNode scalar, String value) {
    if (scalar.getAnchor() != null
        || scalar.getStartMark().getLine() != scalar.getEndMark().getLine()) {
      throw new ConfigException("write " + key + " on one line, without an anchor or an alias");
    }
    replacements.put(
        scalar.getStartMark().getIndex(), new Replacement(scalar.getEndMark().getIndex(), value));
  }
}
