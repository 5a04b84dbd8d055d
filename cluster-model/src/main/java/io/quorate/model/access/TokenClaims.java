package io.quorate.model.access;

import io.quorate.internal.v1.TokenBasis;
import io.quorate.proto.auth.Role;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The claims of an access token and their strict validation: exp, iss, aud and tenant are required
 * (RFC 8725). {@link TokenVerifier} checks the signature first.
 */
public final class TokenClaims {
  public static final String AUDIENCE = "quorate";
  public static final String TENANT = "tenant";
  public static final String TENANT_ID = "tenant_id";
  public static final String ROLES = "roles";
  public static final String SESSION = "sid";
  public static final String GENERATION = "gen";
  public static final String BASIS = "basis";
  public static final String BASIS_GENERATION = "basis_gen";

  /** The longest lifetime of an access token, and so how long a revocation must be kept. */
  public static final int ACCESS_SECONDS = 900;

  /** The lifetime of a refresh token: the longest time for which a signature must verify. */
  public static final int LONGEST_LIFETIME_SECONDS = 43_200;

  /** How far the signing gateway's clock may be ahead of the verifier's. */
  private static final long CLOCK_SKEW_SECONDS = 60;

  private TokenClaims() {}

  /** The issuer of a cluster's own tokens. */
  public static String issuerOf(String clusterId) {
    return "quorate:" + clusterId;
  }

  /**
   * Reads verified claims.
   *
   * @param claims the token's payload: strings, numbers and lists as a JSON parser gives them
   * @param keyId the header's {@code kid}
   * @param custom the current grants of the tenants' custom roles
   * @return empty if a claim is missing or of the wrong type, or the token is expired or has
   *     another issuer or audience
   */
  public static Optional<Principal> read(
      Map<String, ?> claims, String keyId, String clusterId, CustomRoles custom, long nowSeconds) {
    if (!(claims.get("sub") instanceof String subject)
        || !(claims.get(TENANT) instanceof String tenant)
        || !(claims.get(ROLES) instanceof Collection<?> roleIds)
        || !(claims.get(SESSION) instanceof String sessionId)
        || !(claims.get(GENERATION) instanceof Integer generation)
        || !issuerOf(clusterId).equals(claims.get("iss"))
        || !AUDIENCE.equals(claims.get("aud"))
        || subject.isEmpty()
        || tenant.isEmpty()
        || sessionId.isEmpty()
        || generation < 1) {
      return Optional.empty();
    }
    OptionalLong exp = seconds(claims.get("exp"));
    OptionalLong iat = seconds(claims.get("iat"));
    OptionalLong nbf = claims.containsKey("nbf") ? seconds(claims.get("nbf")) : OptionalLong.of(0);
    // Doubles and longs are rejected, not narrowed: 4294967297 must not become tenant 1.
    if (!(claims.get(TENANT_ID) instanceof Integer tenantId)
        || tenantId < 1
        || exp.isEmpty()
        || exp.getAsLong() <= nowSeconds
        || iat.isEmpty()
        || iat.getAsLong() > nowSeconds + CLOCK_SKEW_SECONDS
        || nbf.isEmpty()
        || nbf.getAsLong() > nowSeconds) {
      return Optional.empty();
    }
    boolean system = tenantId == Principal.SYSTEM_TENANT_ID;
    Optional<TokenBasis> basis = basis(claims);
    if (system != Principal.SYSTEM_TENANT.equals(tenant) || basis.isEmpty()) {
      return Optional.empty();
    }
    Set<Role> roles = EnumSet.noneOf(Role.class);
    Set<String> customRoles = new HashSet<>();
    for (Object id : roleIds) {
      Optional<Role> role = id instanceof String name ? Role.ofId(name, system) : Optional.empty();
      if (role.isPresent()) {
        roles.add(role.get());
      } else if (!system && id instanceof String name && CustomRoles.isName(name)) {
        customRoles.add(name);
      } else {
        return Optional.empty();
      }
    }
    return Optional.of(
        new Principal(
            subject,
            tenantId,
            tenant,
            roles,
            customRoles,
            DataRights.of(roles, custom.grants(tenantId, customRoles)),
            exp.getAsLong(),
            keyId,
            sessionId,
            generation,
            basis.get()));
  }

  /** Empty if it is malformed. Tokens of local users and of earlier versions have no ids. */
  private static Optional<TokenBasis> basis(Map<String, ?> claims) {
    if (!claims.containsKey(BASIS)) {
      return Optional.of(TokenBasis.getDefaultInstance());
    }
    if (!(claims.get(BASIS) instanceof Collection<?> ids)
        || !ids.stream().allMatch(String.class::isInstance)
        || !(claims.get(BASIS_GENERATION) instanceof Integer generation)) {
      return Optional.empty();
    }
    return Optional.of(
        TokenBasis.newBuilder()
            .addAllIds(ids.stream().map(String.class::cast).toList())
            .setGeneration(generation)
            .build());
  }

  /** A NumericDate in whole seconds; empty for anything else. */
  private static OptionalLong seconds(@Nullable Object value) {
    return value instanceof Integer || value instanceof Long
        ? OptionalLong.of(((Number) value).longValue())
        : OptionalLong.empty();
  }
}
