package io.quorate.model.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.TokenBasis;
import io.quorate.model.access.SignedToken.Algorithm;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the cluster's own bearer tokens with the catalog's signing keys, on gateways and storage
 * nodes. Verified tokens are cached: RS256 costs about 40 µs, more than all the rest of a request
 * at a gateway.
 *
 * <p>The cache key is the whole header value. A digest would be too slow for a cache hit (2 µs of
 * SHA-256) and gain nothing. Only validly signed tokens are cached, so an attacker can neither fill
 * the cache nor cause hash collisions. A timing attack on the comparison would need to match the
 * 32-bit hash of an unknown 342-character signature. And tokens are in this process's memory anyway
 * while their requests run.
 *
 * <p>A hit is trusted only for the signature, which can't change; expiry is checked each time. A
 * change of the signing keys clears the cache, so a retired key invalidates its tokens at once. A
 * revocation evicts the revoked tokens, and a change of a custom role evicts the tokens that have
 * it. Not thread-safe: one per event loop.
 */
public final class TokenVerifier {
  /** Longer than any token that a cluster signs, short enough to reject floods cheaply. */
  public static final int MAX_LENGTH = 4_096;

  /** At some 1.5 KB each, 15 MB per event loop at most. */
  private static final int MAX_CACHED = 10_000;

  private static final Duration MAX_AGE = Duration.ofSeconds(60);
  private static final String SCHEME = "Bearer ";

  /** Any other JWT header member could influence how the token is verified. */
  private static final Set<String> HEADER_MEMBERS = Set.of("alg", "typ", "kid");

  private final Supplier<CatalogView> catalogs;
  private final LongSupplier nowSeconds;
  private final Consumer<Check> checked;
  private final Cache<CacheKey, Principal> verified =
      Caffeine.newBuilder()
          .maximumSize(MAX_CACHED)
          .expireAfterWrite(MAX_AGE)
          .executor(Runnable::run) // cache maintenance runs on this event loop too
          .build();

  private CatalogView catalog = CatalogView.getDefaultInstance();
  private Map<String, RSAPublicKey> keys = Map.of();
  private CustomRoles customRoles = CustomRoles.NONE;
  private Revocations revocations = new Revocations(List.of());

  /** The result of a check, for metrics. An expired cached token counts as cached and rejected. */
  public enum Check {
    CACHED,
    VERIFIED,
    REJECTED
  }

  /** A cache key. Only the end of the signature is hashed, since hashing a whole token is slow. */
  public record CacheKey(String text) {
    private static final int HASHED_CHARACTERS = 16;

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof CacheKey header && text.equals(header.text);
    }

    @Override
    public int hashCode() {
      return text.substring(Math.max(0, text.length() - HASHED_CHARACTERS)).hashCode();
    }
  }

  /**
   * A verifier with an empty cache.
   *
   * @param catalogs supplies the newest view, as the same object until it changes; throws before
   *     the first view arrives
   * @param checked called for each {@link #verify}
   */
  public TokenVerifier(
      Supplier<CatalogView> catalogs, LongSupplier nowSeconds, Consumer<Check> checked) {
    this.catalogs = catalogs;
    this.nowSeconds = nowSeconds;
    this.checked = checked;
  }

  /**
   * Verifies the access token of an Authorization header.
   *
   * @throws QuorateException UNAUTHENTICATED, with a detail that helps a legitimate caller and
   *     reveals nothing about keys or users; UNAVAILABLE when there are no keys to verify with
   */
  public Principal verify(@Nullable String authorization) {
    if (authorization == null) {
      throw rejection("a bearer token is needed");
    }
    refresh();
    CacheKey header = new CacheKey(authorization);
    Principal known = verified.getIfPresent(header);
    if (known != null) {
      checked.accept(Check.CACHED);
      if (known.expiresAtSeconds() > nowSeconds.getAsLong()) {
        return known;
      }
    }
    try {
      Principal caller = read(tokenOf(authorization));
      verified.put(header, caller);
      checked.accept(Check.VERIFIED);
      return caller;
    } catch (QuorateException rejected) {
      checked.accept(Check.REJECTED);
      throw rejected;
    }
  }

  /**
   * Returns a caller that was verified in another way than by a token, with the current grants of
   * its roles. It does not expire.
   */
  public Principal principal(
      int tenantId, String tenant, String subject, Collection<String> roleNames) {
    refresh();
    Set<Role> roles = new HashSet<>();
    Set<String> custom = new HashSet<>();
    boolean isStaff = tenantId == Principal.SYSTEM_TENANT_ID;
    roleNames.forEach(
        name -> Role.ofId(name, isStaff).ifPresentOrElse(roles::add, () -> custom.add(name)));
    DataRights data = DataRights.of(roles, customRoles.grants(tenantId, custom));
    TokenBasis basis = TokenBasis.getDefaultInstance();
    return new Principal(
        subject, tenantId, tenant, roles, custom, data, Long.MAX_VALUE, "", "", 1, basis);
  }

  /** Whether the newest catalog lists a generation of a session as revoked. */
  public boolean isRevoked(String sessionId, int generation) {
    refresh();
    return revocations.revokes(sessionId, generation);
  }

  /** Parses a token without checking its claims; empty unless a key of the cluster signed it. */
  public Optional<SignedToken> signed(String text) {
    refresh();
    return SignedToken.parse(text, MAX_LENGTH).filter(this::isOurs);
  }

  /** The newest catalog. */
  public CatalogView view() {
    refresh();
    return catalog;
  }

  /** The id of the cluster that the signing keys belong to. */
  public String clusterId() {
    refresh();
    return catalog.getCluster().getClusterId();
  }

  private boolean isOurs(SignedToken token) {
    Map<String, Object> header = token.header();
    RSAPublicKey key = header.get("kid") instanceof String keyId ? keys.get(keyId) : null;
    return key != null
        && HEADER_MEMBERS.containsAll(header.keySet())
        && "JWT".equals(header.getOrDefault("typ", "JWT"))
        && token.isSignedBy(key, Algorithm.RS256);
  }

  private Principal read(String text) {
    if (text.startsWith("qk_")) {
      throw rejection(
          "this port does not take an API key as a token; exchange it at POST /v1/auth/token");
    }
    SignedToken token =
        signed(text)
            .orElseThrow(
                () -> rejection("invalid token: it is malformed or not signed by this cluster"));
    long now = nowSeconds.getAsLong();
    if (token.claims().get("exp") instanceof Number exp && exp.longValue() <= now) {
      throw rejection("the token has expired");
    }
    String keyId = String.valueOf(token.header().get("kid"));
    Principal caller =
        TokenClaims.read(token.claims(), keyId, clusterId(), customRoles, now)
            .orElseThrow(() ->
                rejection(
                    "invalid token: its claims are not those of a valid access token for this cluster"));
    if (revocations.revokes(caller)) {
      throw rejection("the session has ended, or its rights were changed: renew the token");
    }
    return caller;
  }

  /** RFC 9110: the scheme in any case, one or more spaces, the token. */
  private static String tokenOf(String authorization) {
    if (!authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      throw rejection("the Authorization header must be 'Bearer <access token>'");
    }
    return authorization.substring(SCHEME.length()).stripLeading();
  }

  @SuppressWarnings("ReferenceEquality") // a view is the same object until it changes
  private void refresh() {
    CatalogView newest = catalogs.get();
    if (newest != catalog) {
      if (!newest.getSigningKeysList().equals(catalog.getSigningKeysList())
          || !newest.getCluster().getClusterId().equals(catalog.getCluster().getClusterId())) {
        Map<String, RSAPublicKey> present = new HashMap<>();
        newest.getSigningKeysList().forEach(key -> present.put(key.getKeyId(), publicKey(key)));
        keys = present;
        verified.invalidateAll();
      }
      if (!newest.getRolesList().equals(catalog.getRolesList())) {
        CustomRoles previous = customRoles;
        customRoles = previous.next(newest.getRolesList());
        verified.asMap().values().removeIf(caller -> !customRoles.areSameFor(caller, previous));
      }
      if (!newest.getRevocationsList().equals(catalog.getRevocationsList())) {
        revocations = new Revocations(newest.getRevocationsList());
        verified.asMap().values().removeIf(revocations::revokes);
      }
      catalog = newest;
    }
    if (keys.isEmpty()) {
      throw ErrorCode.UNAVAILABLE.error("the cluster has no signing keys yet");
    }
  }

  /** The public half of a signing key. */
  public static RSAPublicKey publicKey(SigningKeyRecord record) {
    try {
      byte[] der = record.getPublicKey().toByteArray();
      return (RSAPublicKey)
          KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(der));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("signing key " + record.getKeyId() + " is no RSA key", e);
    }
  }

  private static QuorateException rejection(String detail) {
    return ErrorCode.UNAUTHENTICATED.error(detail);
  }
}
