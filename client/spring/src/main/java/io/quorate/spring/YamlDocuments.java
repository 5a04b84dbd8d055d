package io.quorate.spring;

import io.quorate.client.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/** Flattens YAML to properties. Spring's own loader would log all values under {@code --debug}. */
final class YamlDocuments {
  // Aliases can make a short text recursive, or exponentially large.
  private static final int MAX_DEPTH = 50;
  private static final int MAX_NODES = 200_000;

  private final String key;
  private int nodes;

  private YamlDocuments(String key) {
    this.key = key;
  }

  static List<Map<String, Object>> parse(KeyValue record) {
    YamlDocuments parser = new YamlDocuments(record.keyText());
    List<Map<String, Object>> documents = new ArrayList<>();
    for (Object root : parser.load(record.valueText())) {
      if (root instanceof Map) {
        Map<String, Object> properties = new LinkedHashMap<>();
        parser.flatten("", root, 0, properties);
        documents.add(properties);
      } else if (root != null) {
        throw new InvalidDocumentException(parser.key, "a YAML document must be a mapping");
      }
    }
    return documents;
  }

  private List<Object> load(String text) {
    LoaderOptions options = new LoaderOptions();
    options.setAllowDuplicateKeys(false);
    DumperOptions output = new DumperOptions();
    Yaml yaml =
        new Yaml(
            new SafeConstructor(options),
            new Representer(output),
            output,
            options,
            new DatesAsText());
    List<Object> roots = new ArrayList<>();
    try {
      yaml.loadAll(text).forEach(roots::add);
    } catch (RuntimeException e) {
      throw new InvalidDocumentException(
          key,
          e instanceof MarkedYAMLException marked && marked.getProblemMark() != null
              ? "malformed YAML at line " + (marked.getProblemMark().getLine() + 1)
              : "the YAML has an invalid character or tag, or too many aliases");
    }
    return roots;
  }

  private void flatten(
      String path, @Nullable Object node, int depth, Map<String, Object> properties) {
    if (depth > MAX_DEPTH || ++nodes > MAX_NODES) {
      throw new InvalidDocumentException(key, "the YAML is too deep or too large");
    }
    if (node instanceof Map<?, ?> members) {
      members.forEach((name, value) -> flatten(child(path, name), value, depth + 1, properties));
    } else if (node instanceof Collection<?> elements) {
      if (elements.isEmpty()) {
        properties.put(path, "");
      }
      int index = 0;
      for (Object element : elements) {
        flatten(child(path, index++), element, depth + 1, properties);
      }
    } else {
      properties.put(path, node == null ? "" : node);
    }
  }

  private static String child(String path, @Nullable Object member) {
    String name = member instanceof String text ? text : "[" + member + "]";
    return path.isEmpty() || name.startsWith("[") ? path + name : path + "." + name;
  }

  /** Leaves the conversion of dates to the binder, as in an application's own files. */
  private static final class DatesAsText extends Resolver {
    @Override
    public void addImplicitResolver(Tag tag, Pattern pattern, String first, int limit) {
      if (!tag.equals(Tag.TIMESTAMP)) {
        super.addImplicitResolver(tag, pattern, first, limit);
      }
    }
  }
}
