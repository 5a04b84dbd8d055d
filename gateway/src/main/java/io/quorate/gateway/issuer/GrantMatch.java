package io.quorate.gateway.issuer;

import static io.quorate.proto.error.QuorateException.invalidField;

import io.quorate.internal.v1.ExternalSession;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.IssuerRecord.Grant;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.TenantDirectory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The grants of an issuer that match a user's claims. Matching takes one hash lookup for each
 * grant, however many groups the user has. Pure.
 */
final class GrantMatch {
  /** The limit of {@code sub} (OpenID Connect Core, 2). */
  static final int MAX_NAME_LENGTH = 255;

  private static final int MAX_DISPLAY_CODE_POINTS = 64;

  private final IssuerRecord issuer;
  private final Claims claims;
  private final String username;
  private final String displayName;
  private final List<Grant> grants = new ArrayList<>();
  private final List<ExternalIdentity> identities = new ArrayList<>();

  /** The user's values of each claim that a grant names. */
  private final Map<String, Set<String>> values = new HashMap<>();

  /**
   * Matches the claims of a valid token.
   *
   * @throws ProviderRejection if the claims name no user
   */
  GrantMatch(IssuerRecord issuer, Claims claims, TenantDirectory tenants, long expiresAtSeconds) {
    this.issuer = issuer;
    this.claims = claims;
    String name = name(issuer.getUsernameClaim(), claims);
    this.username = issuer.getName() + ":" + name;
    this.displayName = displayName(name, claims);
    Map<Integer, List<Grant>> byTenant = new HashMap<>();
    for (Grant grant : issuer.getGrantsList()) {
      if (values.computeIfAbsent(grant.getClaim(), claims::texts).contains(grant.getValue())) {
        grants.add(grant);
        byTenant.computeIfAbsent(grant.getTenantId(), id -> new ArrayList<>()).add(grant);
      }
    }
    for (Map.Entry<Integer, List<Grant>> granted : byTenant.entrySet()) {
      Optional<TenantRecord> tenant = tenants.find(granted.getKey());
      if (tenant.isPresent() && tenant.get().getRemoveAtMs() == 0) {
        identities.add(
            new ExternalIdentity(
                tenant.get(),
                username,
                displayName,
                List.copyOf(granted.getValue()),
                expiresAtSeconds));
      }
    }
    identities.sort(Comparator.comparing(identity -> identity.tenant().getName()));
  }

  private static String name(String claim, Claims claims) {
    if (claims.isUnverified(claim)) {
      throw ProviderRejection.of(
          "the provider has not verified the claim " + claim + ", which names the user",
          "an operator can name users by another claim, such as sub or preferred_username");
    }
    String name =
        claims
            .value(claim)
            .filter(value -> value instanceof String || value instanceof Number)
            .map(Object::toString)
            .orElseThrow(() ->
                ProviderRejection.of(
                    "the claim " + claim + ", which names the user, is missing", sent(claims)));
    ProviderRejection.require(
        !name.isBlank()
            && name.length() <= MAX_NAME_LENGTH
            && name.chars().noneMatch(Character::isISOControl),
        "the claim %s must have 1 to %s printable characters".formatted(claim, MAX_NAME_LENGTH));
    return name;
  }

  /** A name for people to read (Core, 5.1); empty if it would only repeat the user's id. */
  private static String displayName(String id, Claims claims) {
    return Stream.of("preferred_username", "email", "name")
        .flatMap(claim -> claims.value(claim).stream())
        .filter(String.class::isInstance)
        .map(value -> ProviderRejection.printable((String) value).strip())
        .filter(name -> !name.isEmpty())
        .findFirst()
        .filter(name -> !name.equals(id))
        .map(name ->
            name.codePoints()
                .limit(MAX_DISPLAY_CODE_POINTS)
                .mapToObj(Character::toString)
                .collect(Collectors.joining()))
        .orElse("");
  }

  /** The names of the tenants in which the user has a role, sorted. */
  List<String> tenants() {
    return identities.stream().map(identity -> identity.tenant().getName()).toList();
  }

  /**
   * Returns the user in each tenant that a request accepts.
   *
   * @param wanted if empty, the user must have exactly one tenant, unless {@code isAny}
   * @throws io.quorate.proto.error.QuorateException INVALID_ARGUMENT when a tenant must be named
   * @throws ProviderRejection if the user has no role there
   */
  List<ExternalIdentity> choices(Optional<String> wanted, boolean isAny) {
    if (wanted.isEmpty() && !isAny && identities.size() > 1) {
      throw invalidField("tenant", "must be one of " + String.join(", ", tenants()));
    }
    List<ExternalIdentity> choices =
        identities.stream()
            .filter(identity -> wanted.map(identity.tenant().getName()::equals).orElse(true))
            .toList();
    if (choices.isEmpty()) {
      throw noAccess().about(username);
    }
    return choices;
  }

  /** What a session keeps: the claims that match a grant of any tenant. */
  ExternalSession session() {
    return ExternalSession.newBuilder()
        .setIssuer(issuer.getName())
        .setUrl(issuer.getUrl())
        .setDisplayName(displayName)
        .setAudience(issuer.getAudience())
        .addAllClaims(
            grants.stream()
                .map(grant ->
                    ExternalSession.Claim.newBuilder()
                        .setName(grant.getClaim())
                        .setValue(grant.getValue())
                        .build())
                .distinct()
                .toList())
        .build();
  }

  private ProviderRejection noAccess() {
    String hints = values.keySet().stream().sorted().map(this::hint).collect(Collectors.joining());
    if (!identities.isEmpty()) {
      return ProviderRejection.of(
          "no grant gives the account access to that tenant" + hints,
          "it has access to " + String.join(", ", tenants()));
    }
    return ProviderRejection.of(
        grants.isEmpty()
            ? "no grant gives the account access" + hints
            : "the account's grants are for deleted tenants",
        "ask an operator; the account has " + new TreeMap<>(values) + ", and " + sent(claims));
  }

  private String hint(String claim) {
    if (claims.isUnverified(claim)) {
      return ", and the provider has not verified the claim " + claim;
    }
    return claims.isLeftOut(claim)
        ? ", and the provider has left out the claim " + claim + ", which may be too long"
        : "";
  }

  private static String sent(Claims claims) {
    return "the provider has sent the claims " + String.join(", ", claims.names());
  }
}
