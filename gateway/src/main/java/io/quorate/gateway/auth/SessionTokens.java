package io.quorate.gateway.auth;

import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.TokenBasis;
import io.quorate.model.access.CustomRoles;
import io.quorate.model.access.Principal;
import io.quorate.model.access.SignedToken;
import io.quorate.model.access.TokenClaims;
import io.quorate.model.access.TokenVerifier;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Clock;
import java.util.List;

/**
 * Issues access and refresh tokens, and parses the tokens that renew a session. A token names its
 * session and generation; the catalog decides whether they are still current. One per event loop.
 */
record SessionTokens(
    TokenVerifier verifier, TokenSigner signer, Clock clock, AuthConfig.TokenLifetimes lifetimes) {
  /** Claim of the tokens whose session decides how long the etcd port accepts them. */
  static final String SLIDING = "sliding";

  private static final String REFRESH_AUDIENCE = "quorate-refresh";

  /** Claim of UI access tokens only. They may renew their session, as no script can read them. */
  private static final String SESSION_END = "session_exp";

  /**
   * The identity and session that tokens are issued for.
   *
   * @param id the session id or API key id
   * @param endsAtSeconds the latest expiry of any token
   * @param basis empty for a session that does not depend on an issuer
   */
  record Session(
      String tenant,
      int tenantId,
      String username,
      List<String> roles,
      String id,
      int generation,
      long endsAtSeconds,
      TokenBasis basis) {

    static Session of(String tenant, SessionRecord record) {
      return new Session(
          tenant,
          record.getTenantId(),
          record.getUsername(),
          record.getRolesList(),
          record.getSessionId(),
          record.getGeneration(),
          record.getEndsAtMs() / 1_000,
          record.getBasis());
    }
  }

  /** The claims of a token that renews a session. */
  record Renewal(String tenant, String username, String sessionId, int generation) {}

  /** A token with the seconds that it has left. */
  record Issued(String token, long expiresInSeconds) {}

  Issued access(Session session) {
    return access(session, rolesOf(session));
  }

  private Issued access(Session session, JsonObject claims) {
    return issue(session, TokenClaims.AUDIENCE, lifetimes.accessMs() / 1_000, claims);
  }

  /** OAuth's response with an access token. */
  JsonObject accessResponse(Session session) {
    Issued accessToken = access(session);
    return new JsonObject()
        .put("access_token", accessToken.token())
        .put("token_type", "Bearer")
        .put("expires_in", accessToken.expiresInSeconds());
  }

  /** OAuth's response with an access token and a refresh token. */
  JsonObject sessionResponse(Session session) {
    Issued refreshToken = refresh(session);
    return accessResponse(session)
        .put("refresh_token", refreshToken.token())
        .put("refresh_expires_in", refreshToken.expiresInSeconds());
  }

  /** An access token that can also renew the UI's session. */
  Issued uiAccess(Session session) {
    return access(session, rolesOf(session).put(SESSION_END, session.endsAtSeconds()));
  }

  /** An access token that the etcd port accepts for as long as its sliding session lasts. */
  Issued sliding(Session session) {
    return access(session, rolesOf(session).put(SLIDING, true));
  }

  Issued refresh(Session session) {
    return issue(session, REFRESH_AUDIENCE, Integer.MAX_VALUE, new JsonObject());
  }

  /**
   * @throws QuorateException UNAUTHENTICATED
   */
  Renewal readRefresh(String token) {
    return readRenewal(token, REFRESH_AUDIENCE, "exp");
  }

  /**
   * @throws QuorateException UNAUTHENTICATED
   */
  Renewal readUiAccess(String token) {
    return readRenewal(token, TokenClaims.AUDIENCE, SESSION_END);
  }

  private Renewal readRenewal(String text, String audience, String endClaim) {
    SignedToken token = verifier.signed(text).orElseThrow(SessionTokens::refusal);
    String issuer = TokenClaims.issuerOf(verifier.clusterId());
    if (!issuer.equals(token.claims().get("iss"))
        || !audience.equals(token.claims().get("aud"))
        || !(token.claims().get("sub") instanceof String username)
        || !(token.claims().get(TokenClaims.TENANT) instanceof String tenant)
        || !(token.claims().get(TokenClaims.SESSION) instanceof String sessionId)
        || !(token.claims().get(TokenClaims.GENERATION) instanceof Integer generation)
        || !(token.claims().get("exp") instanceof Number exp)
        || !(token.claims().get(endClaim) instanceof Number end)
        || exp.longValue() <= nowSeconds()
        || end.longValue() <= nowSeconds()) {
      throw refusal();
    }
    return new Renewal(tenant, username, sessionId, generation);
  }

  private Issued issue(Session session, String audience, int lifetimeSeconds, JsonObject claims) {
    long now = nowSeconds();
    long exp = Math.min(now + lifetimeSeconds, session.endsAtSeconds());
    claims
        .put("iss", TokenClaims.issuerOf(verifier.clusterId()))
        .put("aud", audience)
        .put("sub", session.username())
        .put(TokenClaims.TENANT, session.tenant())
        .put(TokenClaims.TENANT_ID, session.tenantId())
        .put(TokenClaims.SESSION, session.id())
        .put(TokenClaims.GENERATION, session.generation())
        .put("iat", now)
        .put("exp", exp);
    return new Issued(signer.sign(claims, clock.millis()), exp - now);
  }

  /** The roles and their basis. Roles of the wrong kind of tenant would invalidate the token. */
  private static JsonObject rolesOf(Session session) {
    boolean system = session.tenantId() == Principal.SYSTEM_TENANT_ID;
    JsonArray roles = new JsonArray();
    for (String id : session.roles()) {
      boolean isBuiltIn = Role.ofId(id, system).isPresent();
      if (isBuiltIn || (!system && CustomRoles.isName(id))) {
        roles.add(id);
      }
    }
    JsonObject claims = new JsonObject().put(TokenClaims.ROLES, roles);
    if (session.basis().getIdsCount() > 0) {
      claims
          .put(TokenClaims.BASIS, new JsonArray(List.copyOf(session.basis().getIdsList())))
          .put(TokenClaims.BASIS_GENERATION, session.basis().getGeneration());
    }
    return claims;
  }

  private long nowSeconds() {
    return clock.millis() / 1_000;
  }

  static QuorateException refusal() {
    return ErrorCode.UNAUTHENTICATED.error("the session has ended; sign in again");
  }
}
