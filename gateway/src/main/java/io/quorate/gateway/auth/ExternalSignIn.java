package io.quorate.gateway.auth;

import io.quorate.gateway.audit.SignInJournal;
import io.quorate.gateway.auth.SessionTokens.Session;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.issuer.ExternalIdentity;
import io.quorate.gateway.issuer.TokenExchange;
import io.quorate.model.access.TokenClaims;
import io.vertx.core.Future;
import java.time.Clock;
import java.util.Optional;

/**
 * Exchanges tokens of an external issuer for access tokens. There is no user and no session: the
 * client presents the issuer's token again. One per event loop.
 */
record ExternalSignIn(TokenExchange exchange, SignInJournal journal, Clock clock) {
  /**
   * Verifies an external token and returns the identity to issue an access token for.
   *
   * @param tenant the tenant to sign in to; if empty, the token must grant exactly one
   */
  Future<Session> byToken(
      String token, Optional<String> tenant, RequestOrigin origin, ExchangeCheck check) {
    return exchange
        .identify(token, tenant)
        .compose(check::requireEnabled)
        .onFailure(refusal -> journal.refused(origin.actor(tenant.orElse(""), ""), refusal))
        .compose(known ->
            journal
                .accepted(
                    origin.actor(known.tenant().getName(), known.username()).toBuilder()
                        .setDisplayName(known.displayName())
                        .build())
                .map(noted -> session(known, check)));
  }

  private Session session(ExternalIdentity known, ExchangeCheck check) {
    long endsAtSeconds = clock.millis() / 1_000 + TokenClaims.ACCESS_SECONDS;
    return new Session(
        known.tenant().getName(),
        known.tenant().getTenantId(),
        known.username(),
        known.roles(),
        SignIn.newSessionId(),
        1,
        Math.min(endsAtSeconds, known.expiresAtSeconds()),
        check.basisOf(known));
  }
}
