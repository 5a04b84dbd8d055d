package io.quorate.cli.push;

import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import io.quorate.cli.apply.YamlDocuments;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Parses YAML, and expands its aliases. Scalars keep their spelling. Schemas see the types of YAML
 * 1.2, in which {@code no} is a string. A value with an application's tag, such as {@code !vault},
 * has no known type or content, and is a POJO node.
 */
final class YamlSource {
  private static final int MAX_NODES = 300_000;
  private static final int MAX_DEPTH = 100;
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]+)?");
  private static final Pattern OTHER_BASE = Pattern.compile("0x[0-9a-fA-F]{1,64}|0o[0-7]{1,64}");

  private final String file;
  private int nodes;

  private YamlSource(String file) {
    this.file = file;
  }

  static List<SourceNode> parse(String file, String text) {
    YamlSource source = new YamlSource(file);
    return YamlDocuments.parse(file, text).stream()
        .map(root -> source.read(root, source.line(root), 0))
        .toList();
  }

  private SourceNode read(Node node, SourceLine line, int depth) {
    if (++nodes > MAX_NODES || depth > MAX_DEPTH) {
      throw line.error(
          "the YAML has too many values or levels; check that no alias contains itself");
    }
    if (node.getTag().isSecondary() || node.getTag().equals(Tag.BINARY)) {
      return SourceNode.scalar(
          line, JsonNodeFactory.instance.pojoNode(node.getTag().getValue()), "");
    }
    if (node instanceof MappingNode mapping) {
      return object(mapping, line, depth + 1);
    }
    if (node instanceof SequenceNode sequence) {
      SourceNode list = SourceNode.list(line);
      sequence.getValue().forEach(item -> list.add(read(item, line(item), depth + 1)));
      return list;
    }
    return scalar((ScalarNode) node, line);
  }

  private SourceNode object(MappingNode mapping, SourceLine line, int depth) {
    SourceNode object = SourceNode.object(line);
    List<SourceNode> merged = new ArrayList<>();
    for (NodeTuple member : mapping.getValue()) {
      if (!(member.getKeyNode() instanceof ScalarNode name)) {
        throw line(member.getKeyNode())
            .error("a name must be text; quote a value that begins with {{");
      }
      SourceNode value = read(member.getValueNode(), line(name), depth);
      if (name.getTag().equals(Tag.MERGE)) {
        merged.addAll(value.json().isArray() ? value.children().values() : List.of(value));
      } else {
        object.put(name.getValue(), value);
      }
    }
    for (SourceNode defaults : merged) {
      if (!defaults.json().isObject()) {
        throw defaults.line().error("invalid YAML: << can only merge mappings");
      }
      defaults
          .children()
          .forEach((name, value) -> {
            if (!object.children().containsKey(name)) {
              object.put(name, value);
            }
          });
    }
    return object;
  }

  private static SourceNode scalar(ScalarNode node, SourceLine line) {
    String text = node.getValue();
    // The node's extent includes a tag that is written out.
    boolean hasStringTag =
        node.getTag().equals(Tag.STR)
            && node.getEndMark().getIndex() - node.getStartMark().getIndex() > text.length();
    if (!node.isPlain() || hasStringTag) {
      return SourceNode.string(line, text);
    }
    if (OTHER_BASE.matcher(text).matches()) {
      return SourceNode.scalar(
          line,
          BigIntegerNode.valueOf(new BigInteger(text.substring(2), text.startsWith("0x") ? 16 : 8)),
          text);
    }
    return switch (text) {
      case "", "~", "null", "Null", "NULL" -> SourceNode.scalar(line, NullNode.getInstance(), text);
      case "true", "True", "TRUE" -> SourceNode.scalar(line, BooleanNode.TRUE, text);
      case "false", "False", "FALSE" -> SourceNode.scalar(line, BooleanNode.FALSE, text);
      default ->
          DECIMAL.matcher(text).matches()
              ? SourceNode.number(line, text)
              : SourceNode.string(line, text);
    };
  }

  private SourceLine line(Node node) {
    return new SourceLine(file, node.getStartMark().getLine() + 1);
  }
}
