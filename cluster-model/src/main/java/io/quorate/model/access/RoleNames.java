package io.quorate.model.access;

import io.quorate.proto.auth.Role;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The role hierarchy: which role includes which, by their names in the catalog. Nobody has roles of
 * both staff and a tenant, so {@code backup} stands for both roles of that name. Pure.
 */
public final class RoleNames {
  private static final Map<String, List<String>> WIDER =
      Map.of(
          Role.WRITER.id(), List.of(Role.OWNER.id()),
          Role.READER.id(), List.of(Role.OWNER.id(), Role.WRITER.id()),
          Role.OPERATOR.id(), List.of(Role.ADMIN.id()),
          Role.BACKUP.id(), List.of(Role.ADMIN.id(), Role.OPERATOR.id(), Role.OWNER.id()),
          Role.VIEWER.id(), List.of(Role.ADMIN.id(), Role.OPERATOR.id(), Role.BACKUP.id()));

  /** Custom roles only grant access to the tenant's data, all of which an owner has. */
  private static final List<String> WIDER_THAN_CUSTOM = List.of(Role.OWNER.id());

  private RoleNames() {}

  /** Whether the held roles allow everything that this role allows. */
  public static boolean covers(Collection<String> held, String role) {
    if (held.contains(role)) {
      return true;
    }
    List<String> wider =
        Role.ofId(role).isPresent() ? WIDER.getOrDefault(role, List.of()) : WIDER_THAN_CUSTOM;
    return wider.stream().anyMatch(held::contains);
  }

  /**
   * The roles of an API key: those that its user still has, or all of the user's if it names none.
   */
  public static List<String> ofKey(List<String> named, List<String> held) {
    return named.isEmpty() ? held : named.stream().filter(role -> covers(held, role)).toList();
  }
}
