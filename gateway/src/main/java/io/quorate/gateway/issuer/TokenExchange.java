package io.quorate.gateway.issuer;

import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.proto.auth.SignedToken;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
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
  private static final int MAX_LENGTH = 8_000;

  private final CatalogSource catalogs;
  private final Clock clock;
  private final GuardedFetch fetch;
  private final Map<String, IssuerKeys> keys = new HashMap<>();

  public TokenExchange(Vertx vertx, CatalogSource catalogs, Clock clock, IssuerAccess access) {
    this.catalogs = catalogs;
    this.clock = clock;
    this.fetch = new GuardedFetch(vertx, access);
  }

  /**
   * Verifies an external token and returns its user.
   *
   * @param tenant the tenant to sign in to; if empty, the token must grant exactly one
   * @return fails with UNAUTHENTICATED for any token that grants no access, whatever the reason
   */
  public Future<ExternalIdentity> identify(String text, Optional<String> tenant) {
    CatalogView catalog = catalogs.current();
    SignedToken token = SignedToken.parse(text, MAX_LENGTH).orElse(null);
    List<IssuerRecord> issuers =
        token == null || token.header().containsKey("crit")
            ? List.of()
            : catalog.getIssuersList().stream()
                .filter(issuer -> issuer.getUrl().equals(token.claims().get("iss")))
                .toList();
    if (token == null || issuers.isEmpty()) {
      return Future.failedFuture(refusal());
    }
    return keysOf(issuers.get(0))
        .signed(token)
        .map(
            isSigned ->
                issuers.stream()
                    .filter(issuer -> isSigned)
                    .flatMap(
                        issuer ->
                            ExternalIdentity.of(
                                issuer, token.claims(), catalogs, tenant, clock.millis() / 1_000)
                                .stream())
                    .findFirst()
                    .orElseThrow(TokenExchange::refusal));
  }

  IssuerKeys keysOf(IssuerRecord issuer) {
    List<IssuerRecord> all = catalogs.current().getIssuersList();
    keys.keySet().removeIf(url -> all.stream().noneMatch(other -> other.getUrl().equals(url)));
    return keys.computeIfAbsent(issuer.getUrl(), url -> new IssuerKeys(fetch, clock, url));
  }

  private static QuorateException refusal() {
    return ErrorCode.UNAUTHENTICATED.error(
        "invalid subject_token: it is expired or not signed by a configured issuer, or no"
            + " grant matches its claims");
  }
}
