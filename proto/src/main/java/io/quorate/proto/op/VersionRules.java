package io.quorate.proto.op;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How many versions of a tenant's keys are kept beyond the history window. The rule with the
 * longest prefix applies to a key. Immutable.
 *
 * <pre>
 * rules = [64 (merges equal values)] count:varint (prefix:bytes versions:varint){count}
 * </pre>
 *
 * @param mergesEqual whether consecutive equal values are kept as one version; it needs the format
 *     level {@code LONG_RUNNING}
 */
public record VersionRules(List<Rule> rules, boolean mergesEqual) {
  public static final VersionRules NONE = new VersionRules(List.of());

  public static final int MAX_VERSIONS = 100;
  public static final int MAX_RULES = 32;

  /** Of all prefixes together. A write of several keys carries all rules into the log. */
  public static final int MAX_PREFIX_BYTES = 2 << 10;

  /** No count of rules begins with this. */
  private static final int MERGES_EQUAL = 64;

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
    mergesEqual = mergesEqual && !rules.isEmpty();
  }

  public VersionRules(List<Rule> rules) {
    this(rules, false);
  }

  /** Whether each key with a prefix has its versions kept. */
  public boolean keepsAll(byte[] prefix) {
    return versionsOf(prefix, 0) > 0 && within(prefix).allMatch(rule -> rule.versions() > 0);
  }

  /** Whether some key with a prefix has its versions kept. */
  public boolean keepsAny(byte[] prefix) {
    return versionsOf(prefix, 0) > 0 || within(prefix).anyMatch(rule -> rule.versions() > 0);
  }

  private Stream<Rule> within(byte[] prefix) {
    Rule outer = new Rule(prefix, 0);
    return rules.stream().filter(rule -> outer.covers(rule.prefix(), 0));
  }

  /** The number of versions of the key that begins at an offset of an array; 0 if none are kept. */
  public int versionsOf(byte[] bytes, int offset) {
    Rule rule = ruleOf(bytes, offset);
    return rule == null ? 0 : rule.versions();
  }

  /** The rules that a write of one key needs. */
  public VersionRules only(byte[] key) {
    Rule rule = ruleOf(key, 0);
    return rule == null ? NONE : new VersionRules(List.of(rule), mergesEqual);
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
  public int bytes() {
    int bytes = mergesEqual ? 2 : 1;
    for (Rule rule : rules) {
      bytes += rule.prefix().length + 4;
    }
    return bytes;
  }

  public ByteWriter write(ByteWriter out) {
    if (mergesEqual) {
      out.u8(MERGES_EQUAL);
    }
    return out.list(rules, (rule, to) -> to.bytes(rule.prefix()).varint(rule.versions()));
  }

  public static VersionRules read(ByteReader in) {
    boolean mergesEqual = in.peek() == MERGES_EQUAL;
    if (mergesEqual) {
      in.u8();
    }
    List<Rule> rules =
        in.list(
            "rules",
            MAX_RULES,
            rule ->
                new Rule(
                    rule.bytes("prefix", MAX_PREFIX_BYTES),
                    rule.boundedVarint("versions", MAX_VERSIONS)));
    if (mergesEqual && rules.isEmpty()) {
      throw new MalformedException("equal values are merged without a rule");
    }
    return rules.isEmpty() ? NONE : new VersionRules(rules, mergesEqual);
  }
}
