package io.quorate.cli.apply;

import io.quorate.runtime.settings.YamlCause;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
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
import org.yaml.snakeyaml.reader.ReaderException;

/**
 * The nodes of a YAML file. A method that finds an error adds it to the errors, with the file and
 * the line, and returns what is valid.
 */
record YamlFile(String name, String content, ApplyErrors errors) {
  private static final int MAX_ALIASES = 100_000;
  private static final int MAX_CHARACTERS = 64 << 20;
  private static final int MAX_MERGE_DEPTH = 8;

  /** The documents that are not empty, up to the first syntax error. */
  List<Node> documents() {
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(MAX_ALIASES);
    options.setCodePointLimit(MAX_CHARACTERS);
    List<Node> documents = new ArrayList<>();
    try {
      new Yaml(options)
          .composeAll(new StringReader(YamlCompatibility.forSnakeYaml(content, options)))
          .forEach(documents::add);
    } catch (MarkedYAMLException e) {
      invalid(YamlCause.of(e, content.lines().toList()));
    } catch (ReaderException e) {
      String before = content.substring(0, content.indexOf(e.getCodePoint()));
      invalid(
          new YamlCause(
              (int) before.chars().filter(c -> c == '\n').count(),
              String.format(Locale.ROOT, "remove the control character U+%04X", e.getCodePoint())));
    } catch (YAMLException e) {
      errors.add(name + ": invalid YAML: " + e.getMessage());
    }
    documents.removeIf(YamlFile::isNull);
    return documents;
  }

  private void invalid(YamlCause cause) {
    errors.add(place(cause.line()) + ": invalid YAML: " + cause.reason());
  }

  /**
   * The members of a mapping, with those of merge keys. Keys that begin with x- hold anchors, and
   * are left out.
   *
   * @param synonyms other spellings of known keys
   */
  Map<String, NodeTuple> members(
      Node node, String key, List<String> known, Map<String, String> synonyms) {
    Map<String, NodeTuple> members = new LinkedHashMap<>();
    merged(node, key, synonyms, 0)
        .forEach((found, member) -> {
          if (known.contains(found)) {
            members.put(found, member);
          } else if (!found.startsWith("x-")) {
            misshapen(
                member.getKeyNode(),
                "unknown key '%s' in %s; the known keys are %s"
                    .formatted(found, key, String.join(", ", known)));
          }
        });
    return members;
  }

  private Map<String, NodeTuple> merged(
      Node node, String key, Map<String, String> synonyms, int depth) {
    Map<String, NodeTuple> members = new LinkedHashMap<>();
    if (!(node instanceof MappingNode mapping) || depth > MAX_MERGE_DEPTH) {
      misshapen(node, "expected lines of the form 'key: value' in " + key);
      return members;
    }
    for (NodeTuple member : mapping.getValue()) {
      Optional<String> found =
          text(member.getKeyNode(), "a key").map(text -> synonyms.getOrDefault(text, text));
      if (found.isPresent() && members.putIfAbsent(found.get(), member) != null) {
        error(
            member.getKeyNode(),
            "'%s' is repeated%s"
                .formatted(
                    found.get(),
                    found.get().equals("000") ? "; write numbers without commas" : ""));
      }
    }
    NodeTuple merge = members.remove("<<");
    if (merge != null) {
      items(merge.getValueNode())
          .forEach(other -> merged(other, key, synonyms, depth + 1).forEach(members::putIfAbsent));
    }
    return members;
  }

  /** The items of a list. A single item needs no brackets. */
  static List<Node> items(Node node) {
    if (node instanceof SequenceNode list) {
      return list.getValue();
    }
    return isNull(node) ? List.of() : List.of(node);
  }

  Optional<String> text(Node node, String key) {
    // "prefix: !a" would be the empty prefix with a tag, and so grant all keys.
    if (!(node instanceof ScalarNode scalar)
        || node.getTag().isSecondary()
        || node.getTag().equals(Tag.BINARY)) {
      error(node, key + " must be a single value; quote text that begins with {, [ or !");
    } else if (scalar.isPlain() && scalar.getValue().matches("[“”„‘’].*[“”‘’]")) {
      error(node, key + " has typographic quotes; use straight ones");
    } else {
      return Optional.of(scalar.getValue());
    }
    return Optional.empty();
  }

  static boolean isNull(Node node) {
    return node.getTag().equals(Tag.NULL);
  }

  String place(Node node) {
    return place(node.getStartMark().getLine());
  }

  private String place(int line) {
    return name + ", line " + (line + 1);
  }

  void error(Node node, String reason) {
    errors.add(place(node) + ": " + reason);
  }

  /** A mistake such as a no-break space can leave YAML valid, but with another shape. */
  private void misshapen(Node node, String reason) {
    YamlCause.in(content.lines().toList(), node.getStartMark().getLine())
        .ifPresentOrElse(this::invalid, () -> error(node, reason));
  }
}
