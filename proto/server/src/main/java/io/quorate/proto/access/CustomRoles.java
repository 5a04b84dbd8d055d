package io.quorate.proto.access;

import io.quorate.internal.v1.GrantRecord;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.proto.auth.Role;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The tenants' custom roles, as of one catalog view. Tokens carry only role names, and the grants
 * are looked up here, so a change also applies to tokens already issued. Immutable.
 */
public final class CustomRoles {
  public static final CustomRoles NONE = new CustomRoles(List.of());

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9_-]{0,62}");

  private final Map<Integer, Map<String, RoleRecord>> ofTenants = new HashMap<>();

  public CustomRoles(List<RoleRecord> records) {
    for (RoleRecord role : records) {
      ofTenants
          .computeIfAbsent(role.getTenantId(), tenant -> new HashMap<>())
          .put(role.getName(), role);
    }
  }

  /** Whether this is a valid name for a custom role. */
  public static boolean isName(String name) {
    return NAME.matcher(name).matches() && Role.ofId(name).isEmpty();
  }

  /** The combined grants of a tenant's roles. An unknown role grants nothing. */
  List<GrantRecord> grants(int tenantId, Collection<String> names) {
    Map<String, RoleRecord> known = ofTenants.getOrDefault(tenantId, Map.of());
    return names.stream()
        .map(name -> known.getOrDefault(name, RoleRecord.getDefaultInstance()))
        .flatMap(role -> role.getGrantsList().stream())
        .toList();
  }
}
