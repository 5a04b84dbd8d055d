package io.quorate.gateway.issuer;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.error.QuorateException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A user authenticated by an external issuer, with the tenant and roles granted here.
 *
 * @param username {@code issuer:name}, so that it can't collide with a local user
 * @param expiresAtSeconds expiry of the external token, which tokens issued for it must not outlive
 */
public record ExternalIdentity(
    TenantRecord tenant, String username, List<String> roles, long expiresAtSeconds) {
  private static final int MAX_USERNAME_LENGTH = 128;

  /** How far the issuer's clock may be ahead. */
  private static final long CLOCK_SKEW_SECONDS = 30;

  /**
   * Reads the claims of a token whose signature is verified. Pure.
   *
   * @param wanted the tenant to sign in to; if empty, the claims must grant exactly one
   * @return empty when the token is for another audience, is not currently valid, or grants no role
   * @throws QuorateException INVALID_ARGUMENT when a tenant must be named
   */
  static Optional<ExternalIdentity> of(
      IssuerRecord issuer,
      Map<String, Object> claims,
      CatalogSource catalogs,
      Optional<String> wanted,
      long nowSeconds) {
    if (!issuer.getUrl().equals(claims.get("iss"))
        || !has(claims.get("aud"), issuer.getAudience())
        || !(claims.get("exp") instanceof Number exp)
        || exp.longValue() <= nowSeconds
        || !isPast(claims.getOrDefault("nbf", 0), nowSeconds)
        || !isPast(claims.get("iat"), nowSeconds)
        || !(claims.get(issuer.getUsernameClaim()) instanceof String name)
        || name.isBlank()
        || name.length() > MAX_USERNAME_LENGTH
        || name.chars().anyMatch(Character::isISOControl)
        || isUnverifiedMail(issuer, claims)) {
      return Optional.empty();
    }
    Map<String, ExternalIdentity> byTenant = new TreeMap<>();
    List<IssuerRecord.Grant> matching = matching(issuer, claims);
    for (TenantRecord tenant :
        matching.stream()
            .flatMap(grant -> catalogs.tenant(grant.getTenantId()).stream())
            .toList()) {
      List<String> roles =
          matching.stream()
              .filter(grant -> grant.getTenantId() == tenant.getTenantId())
              .flatMap(grant -> grant.getRolesList().stream())
              .distinct()
              .sorted()
              .toList();
      if (!roles.isEmpty() && tenant.getRemoveAtMs() == 0) {
        String username = issuer.getName() + ":" + name;
        byTenant.put(
            tenant.getName(), new ExternalIdentity(tenant, username, roles, exp.longValue()));
      }
    }
    if (wanted.isPresent()) {
      return Optional.ofNullable(byTenant.get(wanted.get()));
    }
    if (byTenant.size() > 1) {
      throw invalid("'tenant' must be one of " + String.join(", ", byTenant.keySet()));
    }
    return byTenant.values().stream().findFirst();
  }

  static List<IssuerRecord.Grant> matching(IssuerRecord issuer, Map<String, Object> claims) {
    return issuer.getGrantsList().stream()
        .filter(grant -> has(claims.get(grant.getClaim()), grant.getValue()))
        .toList();
  }

  /** Whether a claim, which is one value or a list, contains the value. */
  private static boolean has(@Nullable Object claim, String value) {
    return claim instanceof Collection<?> several ? several.contains(value) : value.equals(claim);
  }

  private static boolean isPast(@Nullable Object claim, long nowSeconds) {
    return claim instanceof Number time && time.longValue() <= nowSeconds + CLOCK_SKEW_SECONDS;
  }

  /** Whether the user name is an unverified email address, which anybody could claim. */
  private static boolean isUnverifiedMail(IssuerRecord issuer, Map<String, Object> claims) {
    return issuer.getUsernameClaim().equals("email")
        && !Boolean.TRUE.equals(claims.get("email_verified"));
  }
}
