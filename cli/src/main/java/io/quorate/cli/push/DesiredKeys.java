package io.quorate.cli.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.cli.output.Units;
import io.quorate.client.KeyValue;
import io.quorate.client.ScanRequest;
import io.quorate.proto.op.Limits;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The keys and values that a prefix is to have. They are in memory, so that a push writes exactly
 * what it has checked.
 */
final class DesiredKeys {
  static final int MAX_KEYS = 100_000;
  private static final long MAX_BYTES = Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 4);

  private static final Pattern INDEX = Pattern.compile("(?<![^/])[0-9]+(?=/|\\z)");

  private final String prefix;
  private final Predicate<String> excluded;
  private final Map<ByteString, byte[]> values = new HashMap<>();
  private final Set<String> lists = new HashSet<>();
  private long bytes;

  DesiredKeys(String prefix, Predicate<String> excluded) {
    this.prefix = prefix;
    this.excluded = excluded;
  }

  /** Adds a key, unless it is excluded. Errors begin with {@code place}. */
  void add(String place, String name, byte[] value) {
    if (excluded.test(name)) {
      return;
    }
    ByteString key = ByteString.copyFromUtf8(prefix + name);
    if (key.size() > Limits.MAX_KEY_BYTES) {
      throw CliException.error(
          place + ": the key is longer than " + Units.bytes(Limits.MAX_KEY_BYTES));
    }
    if (value.length > Limits.MAX_VALUE_BYTES) {
      throw oversized(place);
    }
    bytes += key.size() + value.length;
    if (values.size() == MAX_KEYS || bytes > MAX_BYTES) {
      throw tooMany();
    }
    if (values.putIfAbsent(key, value) != null) {
      throw CliException.error(
          place
              + ": an earlier setting also gives the key "
              + RecordFormatter.text(key.toByteArray()));
    }
  }

  /** Notes that a file has a list or null there, which replaces any earlier value as a whole. */
  void addList(String folder) {
    lists.add(folder);
  }

  /** Whether a stored key is such an earlier value, or belongs to one of its elements. */
  boolean isInList(KeyValue stored) {
    String name = stored.keyText().substring(prefix.length());
    return lists.contains(name + "/")
        || INDEX
            .matcher(name)
            .results()
            .anyMatch(index -> lists.contains(name.substring(0, index.start())));
  }

  static CliException oversized(String place) {
    return CliException.error(
        place
            + ": a value can have at most "
            + Units.bytes(Limits.MAX_VALUE_BYTES)
            + "; skip it with --exclude");
  }

  static CliException tooMany() {
    return CliException.error(
        "a push handles at most %s and %s; push each folder separately, or use `quorate kv import`"
            .formatted(Units.count(MAX_KEYS, "key"), Units.bytes(MAX_BYTES)));
  }

  String prefix() {
    return prefix;
  }

  ScanRequest range() {
    return ScanRequest.prefix(prefix.getBytes(UTF_8));
  }

  Map<ByteString, byte[]> values() {
    return Collections.unmodifiableMap(values);
  }

  boolean excludes(KeyValue stored) {
    return excluded.test(stored.keyText().substring(prefix.length()));
  }
}
