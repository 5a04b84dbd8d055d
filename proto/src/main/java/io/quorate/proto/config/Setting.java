package io.quorate.proto.config;

/**
 * The definition of a configuration key: its default, bounds and description.
 *
 * @param key a key that ends in {@code .*} is a section with user-chosen names; one that ends in
 *     {@code []} is a list
 * @param initial the default; empty: none
 * @param min the inclusive minimum; only numbers have bounds
 * @param max the inclusive maximum
 * @param isSecret whether the value is masked when shown
 */
public record Setting(
    String key, String initial, long min, long max, boolean isSecret, String meaning) {
  /** Placeholder for the number of available processors. */
  static final String CORES = "cores";

  public static Setting text(String key, String meaning) {
    return text(key, "", meaning);
  }

  public static Setting text(String key, String initial, String meaning) {
    return new Setting(key, initial, 0, 0, false, meaning);
  }

  public static Setting secret(String key, String meaning) {
    return new Setting(key, "", 0, 0, true, meaning);
  }

  public static Setting flag(String key, String meaning) {
    return text(key, "false", meaning);
  }

  /** A numeric setting. Add its description with {@link #means}. */
  public static Setting number(String key, long initial, long min, long max) {
    return new Setting(key, Long.toString(initial), min, max, false, "");
  }

  public Setting means(String what) {
    return new Setting(key, initial, min, max, isSecret, what);
  }

  /** A thread count, which defaults to the number of cores. */
  public static Setting threads(String key, String meaning) {
    return new Setting(key, CORES, 1, 1_024, false, meaning);
  }

  /** The key without its list suffix, as used for lookups. */
  String name() {
    return isList() ? key.substring(0, key.length() - 2) : key;
  }

  boolean isList() {
    return key.endsWith("[]");
  }
}
