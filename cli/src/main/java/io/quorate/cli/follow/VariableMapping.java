package io.quorate.cli.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.proto.file.TextFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** Maps keys to environment variables. For one thread. */
final class VariableMapping {
  private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*");
  private static final Pattern ONE_LINE = Pattern.compile("\\A(.*)\\r?\\n\\z");
  private static final Pattern SEPARATOR = Pattern.compile("[\\p{Punct} ]");

  /** Linux's MAX_ARG_STRLEN. A state that can't start must not stop the running program. */
  private static final int MAX_VARIABLE_BYTES = 128 << 10;

  /** Half of Linux's usual ARG_MAX, which the arguments and the caller's variables share. */
  private static final int MAX_TOTAL_BYTES = 1 << 20;

  @Option(
      names = "--env-prefix",
      paramLabel = "TEXT",
      description = "Begin the name of each variable with this text, such as APP_.")
  String namePrefix = "";

  @Option(names = "--keep-case", description = "Do not convert the names to upper case.")
  boolean keepsCase;

  @Option(
      names = "--trim-newline",
      description = "Drop the final line break of each value that has only one line.")
  boolean trimsNewline;

  @Option(
      names = "--allow",
      paramLabel = "NAME",
      split = ",",
      description = "Let a key set this variable, although it is protected or already set.")
  List<String> allowed = new ArrayList<>();

  /** The variables that were ignored in the last state, so that each has one warning. */
  private Set<String> ignored = Set.of();

  void checkOptions() {
    UsageChecks.check(
        NAME.matcher(namePrefix + "_").matches(),
        "invalid --env-prefix: use letters, digits and _, and no digit at the start");
  }

  /** Returns the variables to add to the inherited ones, or rejects the state. */
  Map<String, String> variables(
      Map<String, byte[]> values, Set<String> inherited, Consumer<String> log) {
    Map<String, String> variables = new HashMap<>();
    Map<String, String> keysByName = new HashMap<>();
    Set<String> denied = new TreeSet<>();
    long totalBytes = 0;
    for (Map.Entry<String, byte[]> entry : values.entrySet()) {
      String key = entry.getKey();
      String name = name(key);
      if (inherited.contains(name) && !allowed.contains(name)) {
        denied.add(name);
        continue;
      }
      require(
          !ProtectedVariables.contains(name) || allowed.contains(name),
          key,
          name + " is protected; add --allow " + name + ", or --env-prefix");
      String other = keysByName.put(name, key);
      require(other == null, key, "the key \"" + other + "\" sets " + name + " too");
      int bytes = name.length() + entry.getValue().length + "=\0".length();
      totalBytes += bytes + (long) Long.BYTES;
      require(bytes <= MAX_VARIABLE_BYTES, key, "it has more than 128 KiB; use quorate kv pull");
      require(
          totalBytes <= MAX_TOTAL_BYTES,
          key,
          "all variables would have more than 1 MiB; use quorate kv pull");
      String text = text(key, entry.getValue());
      variables.put(name, trimsNewline ? ONE_LINE.matcher(text).replaceFirst("$1") : text);
    }
    for (String name : denied) {
      if (!ignored.contains(name)) {
        log.accept(
            "warning: the key for %s is ignored, because that variable is already set; to use it, add --allow %1$s"
                .formatted(name));
      }
    }
    ignored = denied;
    return variables;
  }

  private String name(String key) {
    String name = SEPARATOR.matcher(key).replaceAll("_");
    require(
        NAME.matcher(namePrefix + name).matches(),
        key,
        "a name must be printable ASCII, and must not be empty or begin with a digit");
    return namePrefix + (keepsCase ? name : name.toUpperCase(Locale.ROOT));
  }

  private static String text(String key, byte[] value) {
    String text = new String(value, UTF_8);
    require(
        TextFile.isUtf8(value, 0, value.length) && text.indexOf('\0') < 0,
        key,
        "its value is not UTF-8, or has a NUL byte; use quorate kv pull");
    require(NativeText.canEncode(text), key, NativeText.NO_LOCALE);
    return text;
  }

  private static void require(boolean holds, String key, String reason) {
    if (!holds) {
      throw CliException.error(
          "the key \"%s\" can't be a variable: %s"
              .formatted(RecordFormatter.text(key.getBytes(UTF_8)), reason));
    }
  }
}
