package io.quorate.gateway.issuer;

import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.ExternalSession;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Single sign-on by OpenID Connect: the issuers that offer it, and its two flows. The gateway keeps
 * no state between the steps of a flow, so any gateway can finish a sign-in. One per event loop.
 */
public final class SingleSignOn {
  private final Vertx vertx;
  private final CatalogSource catalogs;
  private final TokenExchange exchange;
  private final GuardedFetch fetch;
  private final Optional<Path> secrets;
  private final RejectionLog rejections;
  private final IdTokens idTokens;

  /**
   * A verified user, and what its session must keep.
   *
   * @param choices the user in each tenant that the request accepts, by name; never empty
   * @param tenants the names of all tenants in which a grant gives the user a role, sorted
   */
  public record SignedOn(
      List<ExternalIdentity> choices, ExternalSession session, List<String> tenants) {
    /** The user in the tenant to sign in to. */
    public ExternalIdentity identity() {
      return choices.get(0);
    }

    /** Gives up the first of several choices. */
    public SignedOn withoutFirst() {
      String first = identity().tenant().getName();
      return new SignedOn(
          choices.subList(1, choices.size()),
          session,
          tenants.stream().filter(name -> !name.equals(first)).toList());
    }
  }

  public SingleSignOn(
      Vertx vertx,
      CatalogSource catalogs,
      TokenExchange exchange,
      IssuerAccess access,
      Clock clock) {
    this.vertx = vertx;
    this.catalogs = catalogs;
    this.exchange = exchange;
    this.fetch = new GuardedFetch(vertx, access);
    this.secrets = access.secrets();
    this.rejections = new RejectionLog(clock);
    this.idTokens = new IdTokens(catalogs, exchange, rejections, clock);
  }

  /** The issuers through which people can sign in. */
  public Stream<IssuerRecord> issuers() {
    return catalogs.current().getIssuersList().stream().filter(IssuerRecord::getSingleSignOn);
  }

  public CodeFlow codeFlow() {
    return new CodeFlow(this, idTokens);
  }

  public DeviceFlow deviceFlow() {
    return new DeviceFlow(this, idTokens);
  }

  /** Runs a step of a flow with the named issuer's provider, and logs its rejection. */
  <T> Future<T> with(String name, Function<ProviderClient, Future<T>> step) {
    return rejections.around(
        name,
        () -> {
          IssuerRecord issuer = issuer(name);
          return exchange
              .keysOf(issuer)
              .configuration()
              .map(discovered -> new ProviderClient(vertx, fetch, secrets, issuer, discovered))
              .compose(step);
        });
  }

  private IssuerRecord issuer(String name) {
    IssuerRecord issuer =
        issuers()
            .filter(known -> known.getName().equals(name))
            .findFirst()
            .orElseThrow(() ->
                QuorateException.invalid(
                    "issuer", "invalid issuer: none with this name offers single sign-on"));
    FormatLevel.SELF_SERVICE.require(catalogs.current(), "single sign-on");
    return issuer;
  }
}
