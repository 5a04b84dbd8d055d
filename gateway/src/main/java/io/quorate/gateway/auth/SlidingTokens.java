package io.quorate.gateway.auth;

import com.github.benmanes.caffeine.cache.Cache;
import io.quorate.model.access.SignedToken;
import io.quorate.model.access.TokenClaims;
import io.quorate.model.access.TokenVerifier;
import io.vertx.core.Future;
import java.util.Optional;

/**
 * Verifies the tokens of sliding sessions. Such a token is an access token, so that every server
 * accepts it until it expires. Here its expiry and its roles are ignored: it is valid while its
 * session lasts, and has the session's current roles. One per event loop.
 */
public final class SlidingTokens {

  /** Longer than a session id and a user name together. Forged ones become keys of caches. */
  private static final int MAX_NAME_CHARS = 200;

  private final CachedSession.Source source;
  private final SignInThrottle throttle;
  private final UnverifiedLimit unverified = new UnverifiedLimit();
  private final Cache<TokenVerifier.CacheKey, Caller> verified = CachedCredential.newCache();
  private final Cache<CachedSession.Name, CachedSession> sessions = CachedCredential.newCache();

  SlidingTokens(CachedSession.Source source, SignInThrottle throttle) {
    this.source = source;
    this.throttle = throttle;
  }

  CachedSession.Source source() {
    return source;
  }

  /**
   * Identifies the holder of a token. The result is complete at once for a token that is known.
   *
   * @param plain verifies the token if it is an ordinary access token
   * @throws QuorateException if the token is rejected without a lookup
   */
  public Future<Caller> identify(String text, String address, Caller plain) {
    TokenVerifier.CacheKey key = new TokenVerifier.CacheKey(text);
    Caller known = verified.getIfPresent(key);
    if (known != null) {
      return Future.succeededFuture(known);
    }
    Optional<SignedToken> token =
        SignedToken.parse(text, TokenVerifier.MAX_LENGTH)
            .filter(parsed -> parsed.claims().containsKey(SessionTokens.SLIDING));
    if (token.isEmpty()) {
      var _ = plain.current();
      verified.put(key, plain);
      return Future.succeededFuture(plain);
    }
    return verify(token.get(), source.verifier().signed(text).isPresent(), address)
        .onSuccess(caller -> verified.put(key, caller));
  }

  private Future<Caller> verify(SignedToken token, boolean hasCurrentKey, String address) {
    if (!(token.claims().get(TokenClaims.TENANT_ID) instanceof Integer tenantId)
        || !(token.claims().get("sub") instanceof String username)
        || !(token.claims().get(TokenClaims.SESSION) instanceof String id)
        || !(token.claims().get(TokenClaims.GENERATION) instanceof Integer generation)
        || id.length() + username.length() > MAX_NAME_CHARS
        || source.tenant(tenantId).isEmpty()) {
      throw SessionTokens.refusal();
    }
    CachedSession.Name name = new CachedSession.Name(tenantId, username, id);
    if (hasCurrentKey) {
      CachedSession session = session(name);
      return session.load(generation).map(session);
    }
    // The key is retired or the token is forged. Only the session can tell, which costs a lookup.
    SignInThrottle.Attempt attempt = throttle.beginById(tenantId, id, address);
    CachedSession session = session(name);
    return unverified
        .run(address, () -> session.load(0).mapEmpty())
        .<Caller>map(loaded -> {
          boolean isGenuine = session.hasSigned(token);
          attempt.verified(isGenuine);
          if (!isGenuine) {
            throw SessionTokens.refusal();
          }
          return session;
        });
  }

  private CachedSession session(CachedSession.Name name) {
    return sessions.get(name, first -> new CachedSession(source, first));
  }
}
