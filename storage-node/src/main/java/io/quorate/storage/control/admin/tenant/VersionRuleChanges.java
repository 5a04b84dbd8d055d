package io.quorate.storage.control.admin.tenant;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.ChangeVersionRuleRequest;
import io.quorate.internal.v1.RecordPurgeRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.VersionRule;
import io.quorate.model.catalog.VersionLosses;
import io.quorate.model.catalog.VersionRuleRecords;
import io.quorate.model.catalog.VersionRuleStarts;
import io.quorate.proto.bytes.PercentEncoder;
import io.quorate.proto.op.VersionRules;
import io.quorate.storage.control.admin.transaction.AdminErrors;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Sets and removes a tenant's rules for keeping versions, and records their purges. Pure. */
public final class VersionRuleChanges {
  private VersionRuleChanges() {}

  public static TenantRecord apply(ChangeVersionRuleRequest request, CatalogTransaction catalog) {
    String name = request.getTenant();
    ByteString prefix = request.getPrefix();
    catalog
        .describe(
            request.hasVersions() ? "version_rule.set" : "version_rule.delete", "tenant/" + name)
        .setTenant(name);
    // A rejected prefix can be too long for the audit log.
    catalog.detail(
        "prefix",
        PercentEncoder.visible(
            prefix
                .substring(0, Math.min(prefix.size(), VersionRules.MAX_PREFIX_BYTES))
                .toByteArray()));
    TenantRecord present =
        catalog
            .findTenant(name, request.getTenantId())
            .orElseThrow(() -> AdminErrors.notFound("there is no such tenant"));
    AdminErrors.checkArgument(
        present.getShards() > 0, "tenant " + name + " holds no data, so it can't keep versions");
    Optional<VersionRule> old = find(present.getVersionRulesList(), prefix);
    catalog.change(
        "versions",
        old.map(rule -> Integer.toString(rule.getVersions())).orElse(""),
        request.hasVersions() ? Integer.toString(request.getVersions()) : "");
    List<VersionRule> rules = new ArrayList<>(present.getVersionRulesList());
    old.ifPresent(rules::remove);
    if (request.hasVersions()) {
      rules.add(
          VersionRule.newBuilder().setPrefix(prefix).setVersions(request.getVersions()).build());
    } else if (old.isEmpty()) {
      throw AdminErrors.notFound("there is no version rule with exactly this prefix");
    }
    return catalog.update(
        present,
        present.toBuilder()
            .clearVersionRules()
            .addAllVersionRules(VersionRuleRecords.checked(rules))
            .clearVersionRuleStarts()
            .addAllVersionRuleStarts(VersionRuleStarts.after(present, rules, catalog.nowMs()))
            .build());
  }

  /** The gateway audits a purge, with its result. */
  public static TenantRecord recordPurge(RecordPurgeRequest request, CatalogTransaction catalog) {
    catalog.audit().setAction(AuditLog.NO_LINE);
    TenantRecord tenant =
        catalog
            .findTenant(request.getTenantId())
            .orElseThrow(() -> AdminErrors.notFound("there is no such tenant"));
    return catalog.update(tenant, VersionLosses.with(tenant, request.getDigest(), catalog.nowMs()));
  }

  /** The rule with exactly this prefix. */
  public static Optional<VersionRule> find(List<VersionRule> rules, ByteString prefix) {
    return rules.stream().filter(rule -> rule.getPrefix().equals(prefix)).findFirst();
  }
}
