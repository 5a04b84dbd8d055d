package io.quorate.runtime.settings;

import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.file.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads {@link Settings} from a YAML file and the environment, and adds the line or the variable to
 * each error. For one thread at a time.
 */
final class SettingsFile {
  private static final Logger LOG = LoggerFactory.getLogger(Settings.class);
  private static final String ENVIRONMENT_PREFIX = "QUORATE_";

  /** In an error: the unknown key, or the first word, or a dotted word. */
  private static final Pattern NAMED_KEY =
      Pattern.compile("(?<=^unknown key \")[^\"]+|^[\\w.-]+|\\w+(\\.[\\w-]+)+");

  /** A server inherits these if the CLI starts it, as in a rolling restart. */
  private static final Set<String> CLI_VARIABLES =
      Set.of(
          "QUORATE_CA",
          "QUORATE_CONTEXT",
          "QUORATE_ISSUER_TOKEN_FILE",
          "QUORATE_NODE",
          "QUORATE_TENANT",
          "QUORATE_TOKEN",
          "QUORATE_URL");

  private final Path file;
  private final Map<String, String> environment;

  /** Settings by name, in declaration order. */
  private final Map<String, Setting> schema = new LinkedHashMap<>();

  private SortedMap<String, String> values = new TreeMap<>();

  SettingsFile(Path file, Map<String, String> environment, List<Setting> own) {
    this.file = file;
    this.environment = Map.copyOf(environment);
    Stream.concat(Settings.OF_ALL.stream(), own.stream())
        .forEach(setting -> schema.put(setting.name(), setting));
  }

  /**
   * Reads what the file has now.
   *
   * @param printedKeys the known outputs of key commands; afterwards, those of this file
   */
  <T> T read(Map<String, MasterKeySource> printedKeys, Function<Settings, T> type) {
    Path absolute = file.toAbsolutePath().normalize();
    String parsed = "";
    try {
      String text = TextFile.read(absolute);
      if (!(YamlText.parse(text) instanceof Map<?, ?> tree)) {
        throw new ConfigException("holds no settings");
      }
      parsed = text;
      values = new TreeMap<>();
      flatten("", tree);
      applyEnvironment();
      warnOfRetypedText(YamlText.unquoted(text));
      printedKeys.keySet().retainAll(values.values());
      return type.apply(new Settings(absolute.resolveSibling(""), schema, values, printedKeys));
    } catch (IOException e) {
      throw new ConfigException(file + ": can't be read: " + e.getMessage(), e);
    } catch (ConfigException e) {
      String overrides = overridesOf(e);
      throw new ConfigException(
          file + ": " + e.getMessage() + (overrides.isEmpty() ? lineOf(e, parsed) : overrides), e);
    }
  }

  /** Gives the line of the first key that both the error and the file have. */
  private static String lineOf(ConfigException error, String text) {
    return NAMED_KEY
        .matcher(String.valueOf(error.getMessage()))
        .results()
        .flatMap(key -> YamlText.lineOf(key.group(), text).stream())
        .findFirst()
        .map(line -> " (line " + line + ")")
        .orElse("");
  }

  /** Names the variables that set the keys of an error, since the file has other values or none. */
  private String overridesOf(ConfigException error) {
    List<String> words = List.of(String.valueOf(error.getMessage()).split("[^\\w.]+"));
    return schema.keySet().stream()
        .filter(key -> environment.containsKey(variable(key)))
        .filter(key -> words.stream().anyMatch(word -> isNamed(key, word)))
        .map(key -> " (the environment variable " + variable(key) + " overrides the file)")
        .collect(Collectors.joining());
  }

  private static boolean isNamed(String key, String word) {
    return (word + ".").startsWith(key.replace(".*", "") + ".");
  }

  /**
   * Applies the environment's overrides. In a variable, a section with user-chosen names is {@code
   * name=value,name=value}, and a list is comma-separated.
   */
  private void applyEnvironment() {
    Map<String, String> keyByVariable = new TreeMap<>();
    schema.keySet().forEach(key -> keyByVariable.put(variable(key), key));
    new TreeMap<>(environment)
        .forEach((name, text) -> {
          String key = keyByVariable.get(name);
          if (key != null) {
            override(key, text);
          } else if (name.startsWith(ENVIRONMENT_PREFIX) && !CLI_VARIABLES.contains(name)) {
            LOG.warn("the environment variable {} stands for no key", name);
          }
        });
  }

  /** Earlier releases stored data and backups under the text that YAML's type inference gave. */
  private void warnOfRetypedText(Set<String> unquoted) {
    values.forEach((key, value) -> {
      Setting setting = schema.get(key);
      if (setting != null && (!setting.isText() || setting.isSecret())) {
        return;
      }
      // In a section with user-chosen names, such as peers, the name is the text.
      String text = setting == null ? key.substring(key.indexOf('.') + 1) : value;
      YamlText.retyped(text)
          .filter(former -> unquoted.contains(text))
          .ifPresent(former ->
              LOG.warn(
                  "{} has \"{}\" without quotes, which an earlier release read as \"{}\"; if"
                      + " data or backups exist under that earlier text, write it instead;"
                      + " otherwise add quotes",
                  key,
                  text,
                  former));
    });
  }

  /**
   * Flattens a subtree of the file into dotted keys, and rejects keys that are not in the schema.
   */
  private void flatten(String path, Map<?, ?> tree) {
    tree.forEach((name, value) -> {
      String key = path + name;
      boolean leaf = schema.containsKey(key) || schema.containsKey(path + "*");
      boolean section = schema.keySet().stream().anyMatch(known -> known.startsWith(key + "."));
      if (!leaf && !section) {
        throw new ConfigException(
            "unknown key \"" + key + "\"; did you mean \"" + nearest(key) + "\"?");
      }
      if (value instanceof Map<?, ?> inner && section) {
        flatten(key + ".", inner);
      } else if (value instanceof List<?> elements && isList(key)) {
        values.put(key, elements(key, elements));
      } else if (value instanceof Map || value instanceof List) {
        throw new ConfigException(key + " must be a single value");
      } else if (section && value != null) {
        throw new ConfigException(key + " must be a section with keys of its own");
      } else if (value != null) {
        values.put(key, value.toString());
      }
    });
  }

  private boolean isList(String key) {
    Setting setting = schema.get(key);
    return setting != null && setting.isList();
  }

  /** Rejects nested values: through a YAML alias, a list can even contain itself. */
  private static String elements(String key, List<?> elements) {
    return elements.stream()
        .map(element -> {
          if (element == null || element instanceof Map || element instanceof List) {
            throw new ConfigException(key + " must be a list of single values");
          }
          return element.toString();
        })
        .collect(Collectors.joining(","));
  }

  private void override(String key, String text) {
    if (!key.endsWith(".*")) {
      values.put(key, text);
      return;
    }
    String prefix = key.substring(0, key.length() - 1);
    values.keySet().removeIf(present -> present.startsWith(prefix));
    for (String pair : text.split(",", -1)) {
      int equals = pair.indexOf('=');
      if (equals < 1) {
        throw new ConfigException(variable(key) + " must be name=value,name=value");
      }
      values.put(prefix + pair.substring(0, equals).strip(), pair.substring(equals + 1).strip());
    }
  }

  static String variable(String key) {
    return ENVIRONMENT_PREFIX + key.replace(".*", "").replace('.', '_').toUpperCase(Locale.ROOT);
  }

  private String nearest(String key) {
    Stream<String> sections =
        schema.keySet().stream()
            .filter(known -> known.indexOf('.') > 0)
            .map(known -> known.substring(0, known.indexOf('.')));
    return Spelling.nearest(key, Stream.concat(schema.keySet().stream(), sections));
  }
}
