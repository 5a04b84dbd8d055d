package io.quorate.model.catalog;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.VersionRule;
import io.quorate.internal.v1.VersionRuleStart;
import io.quorate.proto.op.VersionRules;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Tracks since when a tenant's rules have kept versions. Only since then has each deletion left a
 * trace. Pure.
 */
public final class VersionRuleStarts {
  private VersionRuleStarts() {}

  /** A tenant's rules, with 0 versions for those that began after a time. */
  public static VersionRules since(TenantRecord tenant, long timeMs) {
    return new VersionRules(
        VersionRuleRecords.of(tenant).rules().stream()
            .map(rule ->
                startOf(tenant, ByteString.copyFrom(rule.prefix())) <= timeMs
                    ? rule
                    : new VersionRules.Rule(rule.prefix(), 0))
            .toList());
  }

  /** The starts of the rules that replace a tenant's current ones. */
  public static List<VersionRuleStart> after(
      TenantRecord tenant, List<VersionRule> rules, long nowMs) {
    List<VersionRule> earlier = tenant.getVersionRulesList();
    Map<ByteString, Long> starts = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    // Each prefix stands for keys that had one rule, and have one now.
    for (VersionRule keys : Stream.concat(earlier.stream(), rules.stream()).toList()) {
      long startMs =
          keeping(earlier, keys.getPrefix()).map(prefix -> startOf(tenant, prefix)).orElse(nowMs);
      keeping(rules, keys.getPrefix())
          .ifPresent(prefix -> starts.merge(prefix, startMs, Math::max));
    }
    return starts.entrySet().stream()
        .filter(start -> start.getValue() > tenant.getCreatedAtMs())
        .map(start ->
            VersionRuleStart.newBuilder()
                .setPrefix(start.getKey())
                .setAtMs(start.getValue())
                .build())
        .toList();
  }

  /** The prefix of the rule that keeps a key's versions. */
  private static Optional<ByteString> keeping(List<VersionRule> rules, ByteString key) {
    return rules.stream()
        .filter(rule -> key.startsWith(rule.getPrefix()))
        .max(Comparator.comparingInt(rule -> rule.getPrefix().size()))
        .filter(rule -> rule.getVersions() > 0)
        .map(VersionRule::getPrefix);
  }

  private static long startOf(TenantRecord tenant, ByteString prefix) {
    return tenant.getVersionRuleStartsList().stream()
        .filter(start -> start.getPrefix().equals(prefix))
        .mapToLong(VersionRuleStart::getAtMs)
        .reduce(tenant.getCreatedAtMs(), Math::max);
  }
}
