package io.quorate.cli.apply;

import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.admin.TenantDefinition;
import io.quorate.client.admin.TenantDefinition.CustomRole;
import io.quorate.client.admin.TenantDefinition.User;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads and replaces the lists of tenants' definitions. The maps are copies, by name. Pure. */
final class Definitions {
  private Definitions() {}

  static Map<String, User> users(@Nullable TenantDefinition tenant) {
    Map<String, User> users = new LinkedHashMap<>();
    if (tenant != null && tenant.users() != null) {
      tenant.users().forEach(user -> users.put(user.name(), user));
    }
    return users;
  }

  static Map<String, CustomRole> roles(@Nullable TenantDefinition tenant) {
    Map<String, CustomRole> roles = new LinkedHashMap<>();
    if (tenant != null && tenant.roles() != null) {
      tenant.roles().forEach(role -> roles.put(role.name(), role));
    }
    return roles;
  }

  /** The number of versions that each rule keeps, by the keys that it covers, as text. */
  static Map<String, Integer> versionRules(@Nullable TenantDefinition tenant) {
    Map<String, Integer> rules = new LinkedHashMap<>();
    if (tenant != null && tenant.keepVersions() != null) {
      tenant
          .keepVersions()
          .forEach(rule -> rules.put(RecordFormatter.prefix(rule.prefix()), rule.versions()));
    }
    return rules;
  }

  /** A list that the tenant omits stays omitted. */
  static TenantDefinition with(
      TenantDefinition tenant, Collection<CustomRole> roles, Collection<User> users) {
    return new TenantDefinition(
        tenant.name(),
        tenant.shards(),
        tenant.allowedGroups(),
        tenant.etcd(),
        tenant.historyWindow(),
        tenant.quota(),
        tenant.rates(),
        tenant.backupSchedule(),
        tenant.roles() == null ? null : List.copyOf(roles),
        tenant.users() == null ? null : List.copyOf(users),
        tenant.keepVersions());
  }
}
