package io.quorate.proto.catalog;

import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.op.VersionRules;

/** A tenant's rules for keeping versions, as the catalog stores them. Pure. */
public final class VersionRuleRecords {
  private VersionRuleRecords() {}

  public static VersionRules of(TenantRecord tenant) {
    return tenant.getVersionRulesCount() == 0
        ? VersionRules.NONE
        : new VersionRules(
            tenant.getVersionRulesList().stream()
                .map(
                    rule ->
                        new VersionRules.Rule(rule.getPrefix().toByteArray(), rule.getVersions()))
                .toList());
  }
}
