package io.quorate.runtime.settings;

import io.quorate.proto.bytes.ByteCount;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.time.TimeSpan;
import java.util.Locale;
import java.util.OptionalLong;

/**
 * The definition of a configuration key: its default, bounds and description.
 *
 * @param key a key that ends in {@code .*} is a section with user-chosen names; one that ends in
 *     {@code []} is a list
 * @param initial the default; empty: none
 * @param min the inclusive minimum; only numbers have bounds
 * @param max the inclusive maximum
 * @param isSecret whether the value is masked when shown
 * @param isReloadable whether a reload applies a new value; otherwise it needs a restart
 */
public record Setting(
    String key,
    String initial,
    long min,
    long max,
    boolean isSecret,
    boolean isReloadable,
    String meaning) {
  /** Placeholder for the number of available processors. */
  static final String CORES = "cores";

  public static Setting text(String key, String meaning) {
    return text(key, "", meaning);
  }

  public static Setting text(String key, String initial, String meaning) {
    return new Setting(key, initial, 0, 0, false, false, meaning);
  }

  public static Setting secret(String key, String meaning) {
    return new Setting(key, "", 0, 0, true, false, meaning);
  }

  public static Setting flag(String key, String meaning) {
    return text(key, "false", meaning);
  }

  /**
   * A numeric setting. Add its description with {@link #means}. If its key ends in {@code _ms} or
   * contains {@code bytes}, its value can have a unit.
   */
  public static Setting number(String key, long initial, long min, long max) {
    return new Setting(key, Long.toString(initial), min, max, false, false, "");
  }

  public Setting means(String what) {
    return new Setting(key, initial, min, max, isSecret, isReloadable, what);
  }

  public Setting reloadable() {
    return new Setting(key, initial, min, max, isSecret, true, meaning);
  }

  /** A thread count, which defaults to the number of cores. */
  public static Setting threads(String key, String meaning) {
    return new Setting(key, CORES, 1, 1_024, false, false, meaning);
  }

  /** Writes a duration or a size with the largest exact unit, and any other value as it is. */
  public static String withUnit(String key, String value) {
    if (!value.matches("[1-9][0-9]{0,17}")) {
      return value;
    }
    long number = Long.parseLong(value);
    if (key.endsWith("_ms")) {
      return TimeSpan.text(number);
    }
    return key.contains("bytes") ? ByteCount.text(number) : value;
  }

  /** Whether the value is text, and not a number or a flag. */
  boolean isText() {
    return max == 0 && !initial.equals("false") && !initial.equals("true");
  }

  /** Parses the value of a numeric setting, and checks its bounds. */
  long parseNumber(String text) {
    if (text.equals(CORES) && initial.equals(CORES)) {
      return Runtime.getRuntime().availableProcessors();
    }
    String compact = text.strip().replace("_", "");
    OptionalLong parsed = wholeNumber(compact);
    String expected = "a whole number";
    if (key.endsWith("_ms")) {
      parsed = parsed.isPresent() ? parsed : TimeSpan.parseMs(compact);
      expected += " of milliseconds or a duration such as 500ms, 90s or 10m";
    } else if (key.contains("bytes")) {
      parsed = parsed.isPresent() ? parsed : ByteCount.parse(compact);
      expected += " of bytes or a size such as 64MiB or 2GiB" + ByteCount.advice(compact);
    }
    if (parsed.isEmpty()) {
      throw new ConfigException(key + " is \"" + text + "\", not " + expected);
    }
    long value = parsed.getAsLong();
    if (value < min || value > max) {
      String shown = text.equals(Long.toString(value)) ? text : text + " (" + value + ")";
      throw new ConfigException(key + " is " + shown + "; it must be from " + min + " to " + max);
    }
    return value;
  }

  /** A number is decimal even with leading zeros, unless it begins with {@code 0x}. */
  private static OptionalLong wholeNumber(String text) {
    if (text.matches("0x\\p{XDigit}{1,15}")) {
      return OptionalLong.of(Long.decode(text));
    }
    return text.matches("[-+]?[0-9]{1,18}")
        ? OptionalLong.of(Long.parseLong(text))
        : OptionalLong.empty();
  }

  boolean parseFlag(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on" -> true;
      case "false", "no", "off" -> false;
      default -> throw new ConfigException(key + " is \"" + text + "\", not true or false");
    };
  }

  /** Gives numbers and flags one spelling, so that values can be compared. */
  Value value(String text) {
    return new Value(this, canonical(text));
  }

  /** A setting's value. Its string is masked if it is a secret. */
  record Value(Setting setting, String text) {
    @Override
    public String toString() {
      return setting.isSecret ? "***" : text;
    }
  }

  private String canonical(String text) {
    if (min != max && !text.equals(CORES)) {
      return Long.toString(parseNumber(text));
    }
    return initial.equals("false") ? Boolean.toString(parseFlag(text)) : text;
  }

  /** The key without its list suffix, as used for lookups. */
  public String name() {
    return isList() ? key.substring(0, key.length() - 2) : key;
  }

  boolean isList() {
    return key.endsWith("[]");
  }
}
