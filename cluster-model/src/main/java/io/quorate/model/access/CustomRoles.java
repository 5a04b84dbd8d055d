package io.quorate.model.access;

import io.quorate.internal.v1.GrantRecord;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.model.sharing.ListDiff;
import io.quorate.model.sharing.SharedMap;
import io.quorate.proto.auth.Role;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The tenants' custom roles, as of one catalog view. Tokens carry only role names, and the grants
 * are looked up here, so a change also applies to tokens already issued. Immutable.
 */
public final class CustomRoles {
  public static final CustomRoles NONE = new CustomRoles(List.of());

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9_-]{0,62}");

  private final List<RoleRecord> records;
  private final SharedMap<Name, RoleRecord> byName;

  private record Name(int tenantId, String role) {
    Name(RoleRecord role) {
      this(role.getTenantId(), role.getName());
    }
  }

  public CustomRoles(List<RoleRecord> records) {
    this(SharedMap.copyOf(Map.of()), ListDiff.of(List.of(), records));
  }

  private CustomRoles(SharedMap<Name, RoleRecord> previous, ListDiff<RoleRecord> diff) {
    records = diff.after();
    List<Name> removed = diff.removed().stream().map(Name::new).toList();
    Map<Name, RoleRecord> added = new HashMap<>();
    diff.added().forEach(role -> added.put(new Name(role), role));
    byName = previous.with(removed, added);
  }

  /** The roles of another view. Only the records that differ are indexed again. */
  CustomRoles next(List<RoleRecord> others) {
    return new CustomRoles(byName, ListDiff.of(records, others));
  }

  /** Whether the roles of a caller are the same here and in another view. */
  boolean areSameFor(Principal caller, CustomRoles other) {
    return caller.customRoles().stream()
        .map(role -> new Name(caller.tenantId(), role))
        .allMatch(name -> Objects.equals(byName.get(name), other.byName.get(name)));
  }

  /** Whether this is a valid name for a custom role. */
  public static boolean isName(String name) {
    return NAME.matcher(name).matches() && Role.ofId(name).isEmpty();
  }

  /** The combined grants of a tenant's roles. An unknown role grants nothing. */
  List<GrantRecord> grants(int tenantId, Collection<String> names) {
    return names.stream()
        .map(name -> byName.getOrDefault(new Name(tenantId, name), RoleRecord.getDefaultInstance()))
        .flatMap(role -> role.getGrantsList().stream())
        .toList();
  }
}
