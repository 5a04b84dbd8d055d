package io.quorate.system.acceptance.manual;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;

import io.quorate.proto.admin.AdminAction;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.auth.Role;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** docs/reference/ROLES.md has the roles and the admin routes of each permission. */
final class RolesPageTest {
  @Test
  void hasEachRoleAndRoute() throws IOException {
    StringBuilder table =
        new StringBuilder("| Permission | Operators' roles | A tenant's roles |\n|---|---|---|\n");
    StringBuilder sections = new StringBuilder();
    for (Permission permission : Permission.values()) {
      Map<String, String> routes = methodsByPath(permission);
      if (!routes.isEmpty()) {
        String title = title(permission);
        table.append(
            "| [%s](#%s) | %s | %s |\n"
                .formatted(
                    title,
                    ManualPage.anchor(title),
                    roles(permission, true),
                    roles(permission, false)));
        sections.append("\n## %s\n\n".formatted(title));
        routes.forEach(
            (path, methods) -> sections.append("    %-20s%s\n".formatted(methods, path)));
      }
    }
    new GeneratedPart("docs/reference/ROLES.md", "roles")
        .assertIs(table.append(sections).toString());
  }

  private static Map<String, String> methodsByPath(Permission permission) {
    return AdminAction.all().stream()
        .filter(action -> action.permission() == permission)
        .collect(
            groupingBy(
                action -> action.path().replace("/admin/v1", ""),
                TreeMap::new,
                mapping(AdminAction::method, joining(", "))));
  }

  private static String roles(Permission permission, boolean isStaff) {
    return Stream.of(Role.values())
        .filter(role -> role.isStaff() == isStaff && permission.isOf(Set.of(role)))
        .map(role -> "`" + role.id() + "`")
        .collect(joining(", "));
  }

  private static String title(Permission permission) {
    return switch (permission) {
      case DATA_READ -> "Read keys";
      case DATA_WRITE -> "Write keys";
      case DATA_USE -> "Read or write keys";
      case CLUSTER_VIEW -> "View the cluster";
      case CLUSTER_OPERATE -> "Operate the cluster";
      case CLUSTER_RECOVER -> "Recover the cluster";
      case SNAPSHOT_CREATE -> "Create snapshots and backups of groups";
      case BACKUP_VIEW -> "View backups";
      case BACKUP_CREATE -> "Create backups, and delete your own";
      case BACKUP_MANAGE -> "Schedule and delete backups";
      case BACKUP_RESTORE -> "Restore backups";
      case TENANT_VIEW -> "View a tenant";
      case TENANT_MANAGE -> "Manage tenants and their data";
      case AUDIT_READ -> "Read the audit log";
      case AUDIT_MANAGE -> "Configure the audit log";
      case ISSUER_MANAGE -> "Manage issuers";
      case USERS_MANAGE -> "Manage access and version rules";
      case MACHINE_MANAGE -> "Manage machines";
    };
  }
}
