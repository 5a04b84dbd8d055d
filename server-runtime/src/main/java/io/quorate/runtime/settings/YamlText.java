package io.quorate.runtime.settings;

import io.quorate.proto.config.ConfigException;
import java.io.StringReader;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Reads and writes YAML in which every scalar but null is the text as written.
 *
 * <p>YAML 1.1 infers types from spelling, so that {@code 010} is 8 and {@code no} is false. In a
 * configuration file, the {@link Setting} decides the type instead.
 */
public final class YamlText {
  private static final Pattern WORD = Pattern.compile("[-+.:\\w]{1,64}");

  private YamlText() {}

  /** Parses a document into maps, lists and strings; null if it is empty. */
  public static @Nullable Object parse(String text) {
    try {
      return yaml().load(text);
    } catch (MarkedYAMLException e) {
      // The library's own message quotes the line, which may have a secret.
      String context =
          e.getContextMark() == null ? "" : ", " + e.getContext() + at(e.getContextMark());
      throw new ConfigException(
          "is not YAML: " + e.getProblem() + at(e.getProblemMark()) + context + cause(e, text), e);
    } catch (RuntimeException e) {
      throw new ConfigException("is not YAML: " + e.getMessage(), e);
    }
  }

  /** Is empty if the parser's own words say all that is known. */
  private static String cause(MarkedYAMLException error, String text) {
    if (error.getProblemMark() == null) {
      return "";
    }
    YamlCause cause = YamlCause.of(error, text.lines().toList());
    return cause.reason().equals(error.getProblem())
        ? ""
        : "; line %s: %s".formatted(cause.line() + 1, cause.reason());
  }

  private static String at(@Nullable Mark mark) {
    return mark == null
        ? ""
        : " at line %s, column %s".formatted(mark.getLine() + 1, mark.getColumn() + 1);
  }

  /** The number of the line in which a valid document has a dotted key. */
  static Optional<Integer> lineOf(String key, String text) {
    return lineOf(key, yaml().compose(new StringReader(text)));
  }

  private static Optional<Integer> lineOf(String key, @Nullable Node parent) {
    if (parent instanceof MappingNode mapping) {
      for (NodeTuple entry : mapping.getValue()) {
        if (entry.getKeyNode() instanceof ScalarNode name
            && (key + ".").startsWith(name.getValue() + ".")) {
          Optional<Integer> line =
              key.equals(name.getValue())
                  ? Optional.of(name.getStartMark().getLine() + 1)
                  : lineOf(key.substring(name.getValue().length() + 1), entry.getValueNode());
          if (line.isPresent()) {
            return line;
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Formats a tree of maps, lists, strings and integers in block style. */
  public static String format(Map<?, ?> tree) {
    return yaml().dump(tree);
  }

  /** The keys and values that a valid document has without quotes. */
  static Set<String> unquoted(String text) {
    Set<String> scalars = new HashSet<>();
    for (Event event : yaml().parse(new StringReader(text))) {
      if (event instanceof ScalarEvent scalar && scalar.isPlain()) {
        scalars.add(scalar.getValue());
      }
    }
    return scalars;
  }

  /** The other text that the type inference of YAML 1.1 makes of an unquoted value, if any. */
  static Optional<String> retyped(String value) {
    if (!WORD.matcher(value).matches()
        || new Resolver().resolve(NodeId.scalar, value, true).equals(Tag.STR)) {
      return Optional.empty();
    }
    try {
      Object typed = new Yaml(new SafeConstructor(new LoaderOptions())).load(value);
      return Optional.ofNullable(typed).map(Object::toString).filter(text -> !text.equals(value));
    } catch (YAMLException | NumberFormatException e) {
      // A value such as "._" looks like a number to the resolver, but has no numeric value.
      return Optional.empty();
    }
  }

  private static Yaml yaml() {
    LoaderOptions loading = new LoaderOptions();
    loading.setAllowDuplicateKeys(false);
    DumperOptions dumping = new DumperOptions();
    dumping.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
    Representer representer = new Representer(dumping);
    representer.addClassTag(Integer.class, Tag.STR);
    representer.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
    return new Yaml(
        new SafeConstructor(loading), representer, dumping, loading, new TextResolver());
  }

  private static final class TextResolver extends Resolver {
    @Override
    protected void addImplicitResolvers() {
      addImplicitResolver(Tag.MERGE, MERGE, "<");
      addImplicitResolver(Tag.NULL, NULL, "~nN\0");
      addImplicitResolver(Tag.NULL, EMPTY, null);
    }
  }
}
