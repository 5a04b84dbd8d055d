package io.quorate.model.access;

import io.quorate.internal.v1.TokenBasis;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.auth.Role;
import io.quorate.proto.op.Author;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * An authenticated caller. It is built only from a token's claims, after signature, issuer,
 * audience and expiry were verified: the tenant never comes from a path, header or body.
 *
 * @param subject the user's name within the tenant
 * @param tenantId the tenant's id in the catalog; the tenant {@code system} is 1
 * @param tenant the tenant's name
 * @param roles the built-in roles; staff roles only in the tenant {@code system}
 * @param customRoles the names of the caller's custom roles
 * @param data the keys that all these roles grant together
 * @param expiresAtSeconds Unix time after which this must not be used
 * @param keyId the signing key's id, so that retiring a key invalidates its tokens
 * @param sessionId the session or API key that the token was issued to
 * @param generation increases with each renewal of the session or API key, see {@link Revocations}
 * @param basis what else revokes the token of an issuer's user; empty for other users
 */
public record Principal(
    String subject,
    int tenantId,
    String tenant,
    Set<Role> roles,
    Set<String> customRoles,
    DataRights data,
    long expiresAtSeconds,
    String keyId,
    String sessionId,
    int generation,
    TokenBasis basis) {

  /** The tenant of the cluster's staff. It holds no data. */
  public static final int SYSTEM_TENANT_ID = 1;

  public static final String SYSTEM_TENANT = "system";

  /** Whether the caller is cluster staff, and so administers all tenants. */
  public boolean isStaff() {
    return tenantId == SYSTEM_TENANT_ID;
  }

  public Principal {
    if (tenantId < 1) {
      throw new IllegalArgumentException("tenantId must be positive");
    }
    roles = Set.copyOf(roles);
    customRoles = Set.copyOf(customRoles);
    boolean system = tenantId == SYSTEM_TENANT_ID;
    for (Role role : roles) {
      if (role.isStaff() != system) {
        throw new IllegalArgumentException("role " + role.id() + " is not for tenant " + tenant);
      }
    }
  }

  /** Whether the caller has presented an API key, whose id is then its session id. */
  public boolean hasApiKey() {
    // Only the ids of API keys have this letter; those of sessions are hexadecimal.
    return sessionId.indexOf('k') >= 0;
  }

  /** The caller as the author of its writes. */
  public Author author() {
    return new Author(subject, hasApiKey() ? sessionId : "", 0);
  }

  /** The names of all roles, in order. */
  public SortedSet<String> roleNames() {
    SortedSet<String> names = new TreeSet<>(customRoles);
    roles.forEach(role -> names.add(role.id()));
    return names;
  }

  /** This caller as the holder of a session or an API key. */
  public Principal inSession(String id, int ofGeneration, long endsAtSeconds) {
    return new Principal(
        subject,
        tenantId,
        tenant,
        roles,
        customRoles,
        data,
        endsAtSeconds,
        keyId,
        id,
        ofGeneration,
        basis);
  }

  /** Whether one of the caller's roles grants the permission. */
  public boolean has(Permission permission) {
    return switch (permission) {
      case Permission.DATA_READ -> !data.read().isEmpty();
      case Permission.DATA_WRITE -> !data.write().isEmpty();
      case Permission.DATA_USE -> !data.read().isEmpty() || !data.write().isEmpty();
      default -> permission.isOf(roles);
    };
  }
}
