package io.quorate.proto.op;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How many versions of a tenant's keys are kept beyond the history window. The rule with the
 * longest prefix applies to a key. Immutable.
 *
 * <pre>
 * rules = count:varint (prefix:bytes versions:varint){count}
 * </pre>
 */
public record VersionRules(List<Rule> rules) {
  public static final VersionRules NONE = new VersionRules(List.of());

  public static final int MAX_VERSIONS = 100;
  public static final int MAX_RULES = 32;

  /** Of all prefixes together. A write of several keys carries all rules into the log. */
  public static final int MAX_PREFIX_BYTES = 2 << 10;

  /**
   * The rule for a prefix.
   *
   * @param versions counts a key's current version too; 0 exempts the keys from a shorter prefix
   */
  public record Rule(byte[] prefix, int versions) {
    private boolean covers(byte[] bytes, int offset) {
      return bytes.length - offset >= prefix.length
          && Arrays.equals(bytes, offset, offset + prefix.length, prefix, 0, prefix.length);
    }
  }

  public VersionRules {
    rules = List.copyOf(rules);
  }

  /** The number of versions of the key that begins at an offset of an array; 0 if none are kept. */
  public int versionsOf(byte[] bytes, int offset) {
    Rule rule = ruleOf(bytes, offset);
    return rule == null ? 0 : rule.versions();
  }

  /** The rules that a write of one key needs. */
  public VersionRules only(byte[] key) {
    Rule rule = ruleOf(key, 0);
    return rule == null ? NONE : new VersionRules(List.of(rule));
  }

  private @Nullable Rule ruleOf(byte[] bytes, int offset) {
    Rule longest = null;
    for (Rule rule : rules) {
      if (rule.covers(bytes, offset)
          && (longest == null || rule.prefix().length > longest.prefix().length)) {
        longest = rule;
      }
    }
    return longest;
  }

  /** An upper bound of its encoded size. */
  int bytes() {
    int bytes = 1;
    for (Rule rule : rules) {
      bytes += rule.prefix().length + 4;
    }
    return bytes;
  }

  ByteWriter write(ByteWriter out) {
    return out.list(rules, (rule, to) -> to.bytes(rule.prefix()).varint(rule.versions()));
  }

  static VersionRules read(ByteReader in) {
    List<Rule> rules =
        in.list(
            "rules",
            MAX_RULES,
            rule ->
                new Rule(
                    rule.bytes("prefix", MAX_PREFIX_BYTES),
                    rule.boundedVarint("versions", MAX_VERSIONS)));
    return rules.isEmpty() ? NONE : new VersionRules(rules);
  }
}
