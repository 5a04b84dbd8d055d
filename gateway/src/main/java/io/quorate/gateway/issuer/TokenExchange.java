package io.quorate.gateway.issuer;

import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.model.access.SignedToken;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Token exchange (RFC 8693): identifies a user by a token of a configured external issuer. All
 * other requests accept only Quorate's own tokens. One per event loop.
 */
public final class TokenExchange {
  private static final String REJECTED =
      "invalid subject_token: it is expired or not signed by a configured issuer, or no"
          + " grant matches its claims";

  private final CatalogSource catalogs;
  private final Clock clock;
  private final GuardedFetch fetch;
  private final Map<String, IssuerDocuments> apiServers;
  private final RejectionLog rejections;
  private final Map<String, IssuerKeys> keys = new HashMap<>();

  public TokenExchange(Vertx vertx, CatalogSource catalogs, Clock clock, IssuerAccess access) {
    this.catalogs = catalogs;
    this.clock = clock;
    this.fetch = new GuardedFetch(vertx, access);
    this.apiServers =
        access
            .kubernetes()
            .map(cluster ->
                Map.<String, IssuerDocuments>of(
                    cluster.url(), IssuerDocuments.AtApiServer.of(vertx, cluster)))
            .orElse(Map.of());
    this.rejections = new RejectionLog(clock);
  }

  /**
   * Verifies an external token and returns its user.
   *
   * @param tenant the tenant to sign in to; if empty, the token must grant exactly one
   * @return fails with UNAUTHENTICATED and one message for any token that grants no access
   */
  public Future<ExternalIdentity> identify(String text, Optional<String> tenant) {
    Optional<SignedToken> token = SignedToken.parse(text, TokenChecks.MAX_LENGTH);
    List<IssuerRecord> issuers = token.map(this::issuersOf).orElse(List.of());
    return rejections
        .around(
            issuers.isEmpty() ? "" : issuers.get(0).getName(),
            () ->
                verify(
                    token.orElseThrow(() -> ProviderRejection.of("the token is not a JWT", "")),
                    issuers,
                    tenant))
        .recover(failure ->
            Future.failedFuture(
                failure instanceof ProviderRejection rejection
                        && rejection.code() == ErrorCode.UNAUTHENTICATED
                    ? rejection.shownAs(REJECTED)
                    : failure));
  }

  /** Issuers can share a URL. If none has the token's audience, a later check says so. */
  private List<IssuerRecord> issuersOf(SignedToken token) {
    List<IssuerRecord> named =
        catalogs.current().getIssuersList().stream()
            .filter(issuer -> issuer.getUrl().equals(token.claims().get("iss")))
            .toList();
    List<IssuerRecord> addressed =
        named.stream().filter(issuer -> TokenChecks.isFor(issuer, token.claims())).toList();
    return addressed.isEmpty() ? named : addressed;
  }

  private Future<ExternalIdentity> verify(
      SignedToken token, List<IssuerRecord> issuers, Optional<String> tenant) {
    if (issuers.isEmpty()) {
      throw ProviderRejection.of(
          "no issuer has the token's URL", "iss is \"" + token.claims().get("iss") + "\"");
    }
    return keysOf(issuers.get(0))
        .verify(token, false)
        .compose(signed -> firstIdentity(issuers, token, tenant));
  }

  /** Fails with the first issuer's rejection if all of them reject the token. */
  private Future<ExternalIdentity> firstIdentity(
      List<IssuerRecord> issuers, SignedToken token, Optional<String> tenant) {
    IssuerRecord issuer = issuers.get(0);
    try {
      // There is no grace, because the access token ends with this token.
      long expiry = TokenChecks.require(issuer, token.claims(), clock.millis() / 1_000, 0);
      return Future.succeededFuture(
          new GrantMatch(issuer, new Claims(token.claims()), catalogs.tenants(), expiry)
              .choices(tenant, false)
              .get(0));
    } catch (ProviderRejection rejection) {
      return issuers.size() == 1
          ? Future.failedFuture(rejection)
          : firstIdentity(issuers.subList(1, issuers.size()), token, tenant)
              .recover(later ->
                  Future.failedFuture(later instanceof ProviderRejection ? rejection : later));
    }
  }

  IssuerKeys keysOf(IssuerRecord issuer) {
    List<IssuerRecord> all = catalogs.current().getIssuersList();
    keys.keySet().removeIf(url -> all.stream().noneMatch(other -> other.getUrl().equals(url)));
    return keys.computeIfAbsent(issuer.getUrl(), url -> new IssuerKeys(documents(url), clock, url));
  }

  private IssuerDocuments documents(String url) {
    return apiServers.getOrDefault(url, new IssuerDocuments.AtIssuer(fetch, url));
  }
}
