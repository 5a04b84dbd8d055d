package io.quorate.cli.apply;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.admin.Member;
import io.quorate.proto.bytes.ByteCount;
import io.quorate.proto.error.QuorateException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads YAML into the API's records. The record decides each type, so that a user {@code no} or a
 * prefix {@code 010} stays text. Errors name the file, the line and the key.
 */
record YamlRecords(String file) {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final Pattern NUMBER =
      Pattern.compile("[0-9]{1,18}|[0-9]{1,3}([_,][0-9]{3}){1,5}");
  private static final int MAX_ALIASES = 100_000;
  private static final int MAX_CHARACTERS = 64 << 20;
  private static final int MAX_MERGE_DEPTH = 8;

  /** The documents that are not empty. */
  List<Node> documents(String text) {
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(MAX_ALIASES);
    options.setCodePointLimit(MAX_CHARACTERS);
    try {
      List<Node> documents = new ArrayList<>();
      new Yaml(options).composeAll(new StringReader(text)).forEach(documents::add);
      documents.removeIf(YamlRecords::isNull);
      return documents;
    } catch (MarkedYAMLException e) {
      throw new CliException(
          ExitCode.ERROR,
          "%s, line %s: invalid YAML: %s; indent with spaces, and quote values such as \"@daily\" or \"*/5 * * * *\""
              .formatted(file, e.getProblemMark().getLine() + 1, e.getProblem()),
          e);
    } catch (YAMLException e) {
      throw new CliException(ExitCode.ERROR, file + ": invalid YAML: " + e.getMessage(), e);
    }
  }

  /**
   * The members that have a value, with those of merge keys. Keys that begin with x- hold anchors,
   * and are left out.
   */
  Map<String, NodeTuple> members(Node node, String key, List<String> known) {
    Map<String, NodeTuple> members = merged(node, key, 0);
    members.keySet().removeIf(name -> name.startsWith("x-"));
    members.forEach(
        (name, member) -> {
          if (!known.contains(name)) {
            throw error(
                member.getKeyNode(),
                "unknown key '%s' in %s; the known keys are %s"
                    .formatted(name, key, String.join(", ", known)));
          }
        });
    members.values().removeIf(member -> isNull(member.getValueNode()));
    return members;
  }

  private Map<String, NodeTuple> merged(Node node, String key, int depth) {
    if (!(node instanceof MappingNode mapping) || depth > MAX_MERGE_DEPTH) {
      throw error(node, "expected lines of the form 'key: value' in " + key);
    }
    Map<String, NodeTuple> members = new LinkedHashMap<>();
    for (NodeTuple member : mapping.getValue()) {
      String name = text(member.getKeyNode(), "a key");
      if (members.put(name, member) != null) {
        throw error(
            member.getKeyNode(),
            "'"
                + name
                + "' is repeated"
                + (name.equals("000") ? "; write numbers without commas" : ""));
      }
    }
    NodeTuple merge = members.remove("<<");
    if (merge != null) {
      items(merge.getValueNode())
          .forEach(other -> merged(other, key, depth + 1).forEach(members::putIfAbsent));
    }
    return members;
  }

  /** The items of a list. A single item needs no brackets. */
  static List<Node> items(Node node) {
    return node instanceof SequenceNode list ? list.getValue() : List.of(node);
  }

  Map<String, NodeTuple> members(Node node, String key, Class<?> type) {
    return members(node, key, Member.of(type).stream().map(Member::name).toList());
  }

  <T> T read(Node node, String key, Class<T> type) {
    Map<String, NodeTuple> written = members(node, key, type);
    ObjectNode json = JSON.objectNode();
    for (Member member : Member.of(type)) {
      NodeTuple given = written.get(member.name());
      if (given != null) {
        json.set(member.name(), value(given.getValueNode(), member));
      } else if (member.rawType() == byte[].class
          && merged(node, key, 0).containsKey(member.name())) {
        // An unset variable of a template must not widen a grant.
        throw error(node, "'" + member.name() + "' has no value");
      } else if (!member.isOptional()) {
        throw error(node, "'%s' is missing in %s".formatted(member.name(), key));
      }
    }
    try {
      return ApiJson.MAPPER.treeToValue(json, type);
    } catch (JsonProcessingException e) {
      throw error(
          node,
          key
              + ": "
              + (e.getCause() instanceof QuorateException invalid
                  ? invalid.detail()
                  : e.getOriginalMessage()));
    }
  }

  private JsonNode value(Node node, Member member) {
    String key = "'" + member.name() + "'";
    JsonNode value;
    if (member.rawType().isRecord()) {
      value = ApiJson.MAPPER.valueToTree(read(node, key, member.rawType()));
    } else if (member.rawType() == List.class) {
      value =
          JSON.arrayNode()
              .addAll(items(node).stream().map(item -> value(item, member.item())).toList());
    } else if (member.rawType() == byte[].class && node instanceof MappingNode) {
      NodeTuple encoded = members(node, key, List.of("base64")).get("base64");
      value =
          encoded == null
              ? JSON.nullNode()
              : JSON.objectNode().put("base64", text(encoded.getValueNode(), key));
    } else {
      value = scalar(text(node, key), member);
    }
    member
        .violation(value)
        .ifPresent(
            expected -> {
              throw error(
                  node,
                  key
                      + " must be "
                      + expected
                      + (isSize(member) ? ", or a size such as 512MiB or 2GiB" : ""));
            });
    return value;
  }

  /**
   * Converts text to the member's type. Text that does not fit stays text, which the schema
   * rejects.
   */
  private static JsonNode scalar(String text, Member member) {
    if (member.isInteger() && NUMBER.matcher(text).matches()) {
      return JSON.numberNode(Long.parseLong(text.replaceAll("[_,]", "")));
    } else if (isSize(member) && ByteCount.parse(text).isPresent()) {
      return JSON.numberNode(ByteCount.parse(text).getAsLong());
    } else if (member.isBoolean() && text.matches("(?i)true|yes|on|false|no|off")) {
      return JSON.booleanNode(text.matches("(?i)true|yes|on"));
    }
    return JSON.textNode(text);
  }

  private static boolean isSize(Member member) {
    return member.isInteger() && member.name().contains("bytes");
  }

  private String text(Node node, String key) {
    if (node instanceof ScalarNode plain
        && plain.isPlain()
        && plain.getValue().matches("[“”„‘’].*[“”‘’]")) {
      throw error(node, key + " has typographic quotes; use straight ones");
    }
    // "prefix: !a" would be the empty prefix with a tag, and so grant all keys.
    if (node instanceof ScalarNode scalar
        && !node.getTag().isSecondary()
        && !node.getTag().equals(Tag.BINARY)) {
      return scalar.getValue();
    }
    throw error(node, key + " must be a single value; quote text that begins with {, [ or !");
  }

  private static boolean isNull(Node node) {
    return node.getTag().equals(Tag.NULL);
  }

  String place(Node node) {
    return file + ", line " + (node.getStartMark().getLine() + 1);
  }

  CliException error(Node node, String reason) {
    return new CliException(ExitCode.ERROR, place(node) + ": " + reason);
  }
}
