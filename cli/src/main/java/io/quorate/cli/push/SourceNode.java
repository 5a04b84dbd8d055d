package io.quorate.cli.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.quorate.cli.output.RecordFormatter;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A value in a parsed file.
 *
 * @param json the value with its type, which only schemas see
 * @param text a scalar as it is spelled, or the brackets of a collection
 * @param children the members of an object, or the items of a list by their indexes
 */
record SourceNode(SourceLine line, JsonNode json, String text, Map<String, SourceNode> children) {
  static SourceNode scalar(SourceLine line, JsonNode json, String text) {
    return new SourceNode(line, json, text, Map.of());
  }

  static SourceNode string(SourceLine line, String text) {
    return scalar(line, TextNode.valueOf(text), text);
  }

  /** A number that is too large for a schema to compute with counts as a string. */
  static SourceNode number(SourceLine line, String text) {
    if (text.length() > 1_000 || text.matches(".*[eE][-+]?[0-9]{4,}")) {
      return string(line, text);
    }
    BigDecimal number = new BigDecimal(text);
    return scalar(
        line,
        number.scale() == 0
            ? BigIntegerNode.valueOf(number.toBigInteger())
            : DecimalNode.valueOf(number),
        text);
  }

  static SourceNode object(SourceLine line) {
    return new SourceNode(line, JsonNodeFactory.instance.objectNode(), "{}", new LinkedHashMap<>());
  }

  static SourceNode list(SourceLine line) {
    return new SourceNode(line, JsonNodeFactory.instance.arrayNode(), "[]", new LinkedHashMap<>());
  }

  /** Adds a member to an object, and rejects a repeated name. */
  void put(String name, SourceNode member) {
    SourceNode earlier = children.putIfAbsent(name, member);
    if (earlier != null) {
      throw member.line.error(
          "\"%s\" is already set in line %s"
              .formatted(RecordFormatter.text(name.getBytes(UTF_8)), earlier.line.number()));
    }
    ((ObjectNode) json).set(name, member.json);
  }

  /** Adds an item to a list. */
  void add(SourceNode item) {
    children.put(Integer.toString(children.size()), item);
    ((ArrayNode) json).add(item.json);
  }
}
