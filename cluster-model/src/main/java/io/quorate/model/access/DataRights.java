package io.quorate.model.access;

import io.quorate.internal.v1.GrantRecord;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.auth.Role;
import io.quorate.proto.key.KeyRange;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The keys of its tenant that a caller may read and write: the union of all its roles' grants.
 * Computed once, when a token is verified, and used by {@link Authorizer}.
 */
public record DataRights(KeyRanges read, KeyRanges write) {
  public static final DataRights NONE = new DataRights(KeyRanges.NONE, KeyRanges.NONE);

  /** Combines the built-in roles with the grants of custom roles. */
  public static DataRights of(Set<Role> roles, List<GrantRecord> grants) {
    return new DataRights(
        Permission.DATA_READ.isOf(roles) ? KeyRanges.ALL : union(grants, GrantRecord::getRead),
        Permission.DATA_WRITE.isOf(roles) ? KeyRanges.ALL : union(grants, GrantRecord::getWrite));
  }

  private static KeyRanges union(List<GrantRecord> grants, Predicate<GrantRecord> verb) {
    return KeyRanges.of(
        grants.stream()
            .filter(verb)
            .map(
                grant -> new KeyRange(grant.getStart().toByteArray(), grant.getEnd().toByteArray()))
            .toList());
  }

  /** Whether no per-key check is needed: each verb applies to all keys or to none. */
  public boolean isSameForAllKeys() {
    return (read.isAll() || read.isEmpty()) && (write.isAll() || write.isEmpty());
  }
}
