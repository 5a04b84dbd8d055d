package io.quorate.gateway.auth;

import com.github.benmanes.caffeine.cache.Cache;
import io.quorate.gateway.audit.SignInJournal;
import io.quorate.gateway.auth.CachedCredential.AgeFrom;
import io.quorate.gateway.auth.SessionTokens.Session;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.access.Principal;
import io.quorate.model.access.TokenClaims;
import io.quorate.model.access.TokenVerifier;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts API keys as bearer tokens, and passes other tokens on. A verified key is cached, and read
 * again every minute while it is in use. The revocation list applies to it as to an access token,
 * so it can be trusted for a token's lifetime while the catalog is unavailable. One per event loop.
 */
public final class BearerApiKeys implements Authenticator {
  private static final Logger log = LoggerFactory.getLogger(BearerApiKeys.class);
  private static final String SCHEME = "Bearer ";
  private static final long READ_EVERY_MS = 60_000;
  private static final long TRUSTED_MS = TokenClaims.ACCESS_SECONDS * 1_000L;

  private final TokenVerifier tokens;
  private final CatalogSource catalogs;
  private final BiFunction<String, RequestOrigin, Future<Session>> signIn;
  private final Clock clock;
  private final UnverifiedLimit waiting = new UnverifiedLimit();
  private final Map<Client, Future<?>> inFlight = new HashMap<>();
  private final Cache<String, Verified> verified = CachedCredential.newCache();

  /** Clients at other addresses have other limits, so they don't share a verification. */
  private record Client(String key, String address) {}

  public BearerApiKeys(
      TokenVerifier tokens,
      CatalogSource catalogs,
      CatalogClient catalog,
      SignInThrottle throttle,
      SignInJournal journal,
      Clock clock) {
    this(
        tokens,
        catalogs,
        new ApiKeySignIn(catalog, catalogs, throttle, journal, clock)::byKey,
        clock);
  }

  BearerApiKeys(
      TokenVerifier tokens,
      CatalogSource catalogs,
      BiFunction<String, RequestOrigin, Future<Session>> signIn,
      Clock clock) {
    this.tokens = tokens;
    this.catalogs = catalogs;
    this.signIn = signIn;
    this.clock = clock;
  }

  @Override
  public Future<?> prepare(@Nullable String authorization, Supplier<RequestOrigin> origin) {
    String key = keyOf(authorization);
    Verified known = key == null ? null : verified.getIfPresent(key);
    // The margin keeps a key from becoming untrusted before its request is authenticated.
    if (key == null || (known != null && known.isTrusted(TRUSTED_MS - READ_EVERY_MS))) {
      return Future.succeededFuture();
    }
    RequestOrigin from = origin.get();
    return waiting.run(from.address(), () -> verify(key, from));
  }

  @Override
  public Principal authenticate(@Nullable String authorization) {
    String key = keyOf(authorization);
    if (key == null) {
      return tokens.verify(authorization);
    }
    Verified known = verified.getIfPresent(key);
    if (known == null) {
      throw ApiKeySignIn.refusal();
    }
    if (!known.isTrusted(TRUSTED_MS)) {
      throw ErrorCode.UNAUTHENTICATED.error(
          "the API key has expired, or its rights may have changed; send the request again");
    }
    known.refresh(key);
    return known.principal().orElseThrow();
  }

  private static @Nullable String keyOf(@Nullable String authorization) {
    if (authorization == null
        || authorization.length() > ApiKey.MAX_LENGTH
        || !authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      return null;
    }
    String token = authorization.substring(SCHEME.length()).strip();
    return token.startsWith("qk_") ? token : null;
  }

  /** Updates the cache. An invalid key is no failure, because public routes ignore it. */
  private Future<?> verify(String key, RequestOrigin origin) {
    Client client = new Client(key, origin.address());
    long startMs = clock.millis();
    Future<?> read =
        inFlight.computeIfAbsent(
            client,
            first ->
                signIn
                    .apply(key, origin)
                    .transform(result -> {
                      if (result.succeeded()) {
                        verified.put(key, new Verified(result.result(), origin, startMs));
                      } else if (Problems.codeOf(result.cause()) == ErrorCode.UNAUTHENTICATED) {
                        verified.invalidate(key);
                      } else {
                        return Future.failedFuture(result.cause());
                      }
                      return Future.succeededFuture();
                    }));
    return read.andThen(ended -> inFlight.remove(client, read));
  }

  /** The result of one verification. The next successful one replaces it. */
  private final class Verified extends CachedCredential<Session> {
    private final RequestOrigin origin;
    private final long readAtMs;

    Verified(Session session, RequestOrigin origin, long readAtMs) {
      super(session, readAtMs, AgeFrom.START, clock::millis, catalogs::current);
      this.origin = origin;
      this.readAtMs = readAtMs;
    }

    boolean isTrusted(long maxAgeMs) {
      long nowMs = clock.millis();
      return Math.abs(nowMs - readAtMs) < maxAgeMs
          && nowMs / 1_000 < value().endsAtSeconds()
          && !tokens.isRevoked(value().id(), value().generation());
    }

    void refresh(String key) {
      if (ageMs() >= READ_EVERY_MS) {
        var _ = read(() -> verify(key, origin).onFailure(this::warn));
      }
    }

    private void warn(Throwable failure) {
      log.warn(
          "API key not read again, keeping its roles key={} error={}",
          value().id(),
          failure.getMessage());
    }

    @Override
    protected Optional<Principal> principalIn(CatalogView view) {
      Session key = value();
      return Optional.of(
          tokens
              .principal(key.tenantId(), key.tenant(), key.username(), key.roles())
              .inSession(key.id(), key.generation(), key.endsAtSeconds()));
    }
  }
}
