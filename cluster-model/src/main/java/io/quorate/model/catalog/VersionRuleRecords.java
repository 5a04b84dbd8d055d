package io.quorate.model.catalog;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.VersionRuleInfo;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.VersionRule;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.VersionRules;
import java.util.Comparator;
import java.util.List;

/** A tenant's rules for keeping versions, as the catalog stores them. Pure. */
public final class VersionRuleRecords {
  private VersionRuleRecords() {}

  public static VersionRules of(TenantRecord tenant) {
    return tenant.getVersionRulesCount() == 0
        ? VersionRules.NONE
        : new VersionRules(
            tenant.getVersionRulesList().stream()
                .map(rule ->
                    new VersionRules.Rule(rule.getPrefix().toByteArray(), rule.getVersions()))
                .toList());
  }

  /** The API form of a tenant's rules, ascending by prefix. */
  public static List<VersionRuleInfo> infos(TenantRecord tenant) {
    return tenant.getVersionRulesList().stream()
        .map(rule -> new VersionRuleInfo(rule.getPrefix().toByteArray(), rule.getVersions()))
        .toList();
  }

  public static List<VersionRule> records(List<VersionRuleInfo> rules) {
    return rules.stream()
        .map(rule ->
            VersionRule.newBuilder()
                .setPrefix(ByteString.copyFrom(rule.prefix()))
                .setVersions(rule.versions())
                .build())
        .toList();
  }

  /**
   * Returns all rules of a tenant in the order of the catalog.
   *
   * @throws QuorateException INVALID_ARGUMENT if they exceed a limit
   */
  public static List<VersionRule> checked(List<VersionRule> rules) {
    if (rules.stream()
        .anyMatch(
            rule -> Integer.compareUnsigned(rule.getVersions(), VersionRules.MAX_VERSIONS) > 0)) {
      throw QuorateException.invalidField(
          "versions", "must be from 0 to " + VersionRules.MAX_VERSIONS);
    }
    if (rules.size() > VersionRules.MAX_RULES) {
      throw QuorateException.invalid(
          "a tenant can have at most %s version rules; remove one, or use a shorter prefix for several"
              .formatted(VersionRules.MAX_RULES));
    }
    if (rules.stream().mapToLong(rule -> rule.getPrefix().size()).sum()
        > VersionRules.MAX_PREFIX_BYTES) {
      throw QuorateException.invalid(
          "the prefixes of a tenant's version rules can have at most %s bytes together; use shorter ones"
              .formatted(VersionRules.MAX_PREFIX_BYTES));
    }
    return rules.stream()
        .sorted(
            Comparator.comparing(
                VersionRule::getPrefix, ByteString.unsignedLexicographicalComparator()))
        .toList();
  }
}
