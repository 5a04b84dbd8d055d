package io.quorate.client.admin;

import io.quorate.proto.bytes.RecordText;
import io.quorate.proto.op.VersionRules;
import java.util.Arrays;

/**
 * How many versions of each key with a prefix are kept beyond the history window. The rule with the
 * longest prefix applies to a key.
 */
public record VersionRuleInfo(
    @Schema("Empty: all keys") byte[] prefix,
    @Schema(value = VersionRuleInfo.VERSIONS, maximum = VersionRules.MAX_VERSIONS) int versions) {
  static final String VERSIONS =
      "Counts the current version too; 0 exempts the keys from the rule of a shorter prefix";

  @Override
  public boolean equals(Object other) {
    return other instanceof VersionRuleInfo rule
        && Arrays.equals(prefix, rule.prefix)
        && versions == rule.versions;
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(prefix) + versions;
  }

  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
