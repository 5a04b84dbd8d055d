package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.model.kv.KeySelector;
import io.quorate.proto.bytes.ControlCharacters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The prefixes and patterns of a restore in place or of a revert. A single prefix is sent as such,
 * because earlier gateways reject the lists.
 */
public final class SelectorOptions {
  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Only keys with this prefix; repeatable.")
  List<String> prefixes = new ArrayList<>();

  @Option(
      names = "--pattern",
      paramLabel = "PATTERN",
      description =
          "Only keys that match, such as '/registry/*/shop/'; repeatable. A * stands for any text without a slash."
              + " Without a slash at its end, a pattern matches whole keys.")
  List<String> patterns = new ArrayList<>();

  /** Selects these prefixes. A single empty one stands for {@code --all-keys} of a revert. */
  public static SelectorOptions of(List<String> prefixes) {
    SelectorOptions options = new SelectorOptions();
    options.prefixes = prefixes;
    return options;
  }

  /** Rejects an empty prefix, which an unset variable gives; the remedy selects all keys. */
  public static void checkPrefix(@Nullable String prefix, String remedy) {
    UsageChecks.check(!"".equals(prefix), "--prefix is empty; if you mean all keys, " + remedy);
  }

  public void checkPrefixes(String remedy) {
    prefixes.forEach(prefix -> checkPrefix(prefix, remedy));
  }

  public boolean isEmpty() {
    return prefixes.isEmpty() && patterns.isEmpty();
  }

  /** Whether the request needs the lists. */
  public boolean hasSeveral() {
    return prefixes.size() > 1 || !patterns.isEmpty();
  }

  /** The request's {@code prefix}. */
  public @Nullable String prefix() {
    return isEmpty() || hasSeveral() ? null : prefixes.get(0);
  }

  /** The request's {@code prefixes}. */
  public @Nullable List<String> prefixes() {
    return hasSeveral() ? prefixes : null;
  }

  /** The request's {@code patterns}. */
  public @Nullable List<String> patterns() {
    return hasSeveral() ? patterns : null;
  }

  /** All prefixes, and then all patterns. */
  public List<String> all() {
    return Stream.concat(prefixes.stream(), patterns.stream()).toList();
  }

  /** These options as they are typed in a POSIX shell. */
  public String arguments() {
    return Stream.concat(
            prefixes.stream()
                .map(prefix -> prefix.isEmpty() ? "--all-keys" : argument("--prefix", prefix)),
            patterns.stream().map(pattern -> argument("--pattern", pattern)))
        .collect(Collectors.joining(" "));
  }

  /** The options of a revert that select exactly these keys; empty if there are no such options. */
  public static Optional<String> argumentsOfKeys(List<byte[]> keys) {
    List<String> names = keys.stream().map(key -> new String(key, UTF_8)).toList();
    if (names.stream()
        .anyMatch(
            name -> name.contains("\ufffd") || !ControlCharacters.escape(name).equals(name))) {
      return Optional.empty();
    }
    if (names.size() == 1) {
      return Optional.of(argument("--key", names.getFirst()));
    }
    SelectorOptions exact = new SelectorOptions();
    exact.patterns =
        names.stream().map(name -> name.replace("\\", "\\\\").replace("*", "\\*")).toList();
    boolean fits =
        names.size() <= KeySelector.MAX_SELECTORS
            && String.join("", exact.patterns).getBytes(UTF_8).length <= KeySelector.MAX_BYTES
            && names.stream().noneMatch(name -> name.endsWith("/"));
    return fits ? Optional.of(exact.arguments()) : Optional.empty();
  }

  private static String argument(String name, String text) {
    return name + (text.startsWith("-") ? "=" : " ") + Shell.quoted(text);
  }
}
