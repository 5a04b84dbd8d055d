package io.quorate.gateway.issuer;

import io.quorate.gateway.issuer.SingleSignOn.SignedOn;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.model.access.SignedToken;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Identifies a user by the response of a provider's token endpoint: verifies the ID token, and adds
 * the claims of UserInfo. The code is used up by then, so no failure is retryable. One per event
 * loop.
 */
record IdTokens(
    CatalogSource catalogs, TokenExchange exchange, RejectionLog rejections, Clock clock) {

  /**
   * What the client expects of a sign-in.
   *
   * @param nonce empty in the device flow, which has none
   */
  record Expected(Optional<String> nonce, Optional<String> tenant, boolean anyTenant) {}

  Future<SignedOn> identify(ProviderClient provider, JsonObject response, Expected expected) {
    SignedToken token =
        SignedToken.parse(String.valueOf(response.getValue("id_token")), TokenChecks.MAX_LENGTH)
            .orElseThrow(() -> ProviderRejection.of("the provider has sent no valid ID token", ""));
    return exchange
        .keysOf(provider.issuer())
        .verify(token, true)
        .recover(failure ->
            Future.failedFuture(
                failure instanceof ProviderRejection cause
                        && cause.code() == ErrorCode.ISSUER_UNAVAILABLE
                    ? cause.shownAs(
                        "single sign-on failed: " + cause.reason() + "; sign in again later")
                    : failure))
        .compose(signed -> identify(provider, token.claims(), response, expected));
  }

  private Future<SignedOn> identify(
      ProviderClient provider, Map<String, Object> token, JsonObject response, Expected expected) {
    IssuerRecord issuer = provider.issuer();
    long expiry =
        TokenChecks.require(issuer, token, clock.millis() / 1_000, TokenChecks.CLOCK_SKEW_SECONDS);
    ProviderRejection.require(
        expected.nonce().map(nonce -> nonce.equals(token.get("nonce"))).orElse(true)
            && issuer.getAudience().equals(token.getOrDefault("azp", issuer.getAudience())),
        "the ID token belongs to another sign-in");
    return userInfo(provider, token, response)
        .compose(
            userInfo ->
                Future.succeededFuture(
                    match(issuer, new Claims(token, userInfo), expiry, expected)),
            failure -> {
              rejections.write(
                  "using only the ID token's claims",
                  ProviderRejection.unavailable("UserInfo can't be read", failure.toString())
                      .at(issuer.getName()));
              try {
                return Future.succeededFuture(match(issuer, new Claims(token), expiry, expected));
              } catch (ProviderRejection cause) {
                return Future.failedFuture(
                    ProviderRejection.of(
                            cause.reason() + ", and UserInfo can't be read", cause.facts())
                        .about(cause.username()));
              }
            });
  }

  private SignedOn match(IssuerRecord issuer, Claims claims, long expiry, Expected expected) {
    GrantMatch match = new GrantMatch(issuer, claims, catalogs.tenants(), expiry);
    return new SignedOn(
        match.choices(expected.tenant(), expected.anyTenant()), match.session(), match.tenants());
  }

  /** Requests UserInfo (OpenID Connect Core, 5.3) if the token lacks a claim that matters here. */
  private Future<Map<String, Object>> userInfo(
      ProviderClient provider, Map<String, Object> token, JsonObject response) {
    IssuerRecord issuer = provider.issuer();
    Claims known = new Claims(token);
    boolean isComplete =
        Stream.concat(
                Stream.of(issuer.getUsernameClaim()),
                issuer.getGrantsList().stream().map(IssuerRecord.Grant::getClaim).distinct())
            .allMatch(name -> known.value(name).isPresent());
    if (isComplete
        || !(provider.configuration().getValue("userinfo_endpoint") instanceof String url)) {
      return Future.succeededFuture(Map.of());
    }
    if (!(response.getValue("access_token") instanceof String accessToken)) {
      return Future.failedFuture(new IOException("the provider has sent no access token"));
    }
    return provider
        .fetch()
        .get(url, accessToken, jwt -> signedUserInfo(issuer, jwt))
        .compose(info ->
            info.getValue("sub") instanceof String subject && subject.equals(token.get("sub"))
                ? Future.succeededFuture(info.getMap())
                : Future.failedFuture(new IOException("its sub differs from the ID token's")));
  }

  /** Verifies a signed response of UserInfo (Core, 5.3.2), which has no expiry. */
  private Future<JsonObject> signedUserInfo(IssuerRecord issuer, String jwt) {
    SignedToken info = SignedToken.parse(jwt, GuardedFetch.MAX_BYTES).orElse(null);
    if (info == null) {
      return Future.failedFuture(
          new IOException("it is not a signed JWT; turn its encryption off at the provider"));
    }
    if (!issuer.getUrl().equals(info.claims().get("iss"))
        || !TokenChecks.isFor(issuer, info.claims())) {
      return Future.failedFuture(new IOException("its iss or aud differs from the ID token's"));
    }
    return exchange.keysOf(issuer).verify(info, true).map(signed -> new JsonObject(info.claims()));
  }
}
