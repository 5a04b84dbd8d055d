package io.quorate.gateway.issuer;

import io.quorate.model.access.SignedToken;
import io.quorate.model.access.SignedToken.Algorithm;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The signing keys of one issuer, found by OpenID Connect discovery. They are fetched again when
 * they are an hour old or none of them signed a token. A pause follows each fetch, so that forged
 * tokens can't flood the issuer. While fetching fails, the known keys serve for some hours. One per
 * event loop.
 */
final class IssuerKeys {
  private static final Logger log = LoggerFactory.getLogger(IssuerKeys.class);

  static final long MAX_AGE_MS = 3_600_000;
  static final long MAX_OUTAGE_AGE_MS = 6 * MAX_AGE_MS;
  static final long PAUSE_MS = 5_000;

  private final IssuerDocuments documents;
  private final Clock clock;
  private final String issuer;
  private KeySet keys = new KeySet(List.of());
  private JsonObject configuration = new JsonObject();
  private long fetchedAtMs = Long.MIN_VALUE / 2;
  private long triedAtMs = Long.MIN_VALUE / 2;

  /** The latest fetch, which may be in flight. */
  private Future<Void> latest = Future.succeededFuture();

  /** Why the last completed fetch has failed; null if it has succeeded. */
  private @Nullable ProviderRejection outage;

  IssuerKeys(IssuerDocuments documents, Clock clock, String issuer) {
    this.documents = documents;
    this.clock = clock;
    this.issuer = issuer;
  }

  /**
   * Verifies a token's signature.
   *
   * @param isFromIssuer whether the gateway has got the token from the issuer itself. Such a token
   *     is not forged and can't be presented again, so it need not wait for the pause to end.
   * @return fails with a {@link ProviderRejection}, which is retryable if the key may yet be found
   */
  Future<Void> verify(SignedToken token, boolean isFromIssuer) {
    Object algorithm = token.header().get("alg");
    if (token.header().containsKey("crit")
        || Arrays.stream(Algorithm.values()).noneMatch(known -> known.name().equals(algorithm))) {
      return Future.failedFuture(notSigned(token));
    }
    if (isYoungerThan(MAX_OUTAGE_AGE_MS) && keys.hasSigned(token)) {
      return renewIfOld().compose(renewed -> isSigned(token));
    }
    if (isFromIssuer || !isPausing()) {
      return refresh().compose(fetched -> isSigned(token));
    }
    if (isYoungerThan(MAX_OUTAGE_AGE_MS) && keys.hasKeyIdOf(token)) {
      return Future.failedFuture(notSigned(token));
    }
    return Future.failedFuture(
        outage != null
            ? outage
            : ProviderRejection.unavailable("the token's key is not known yet", header(token)));
  }

  /** The issuer's discovery document; fails with ISSUER_UNAVAILABLE. */
  Future<JsonObject> configuration() {
    Future<Void> ready =
        isYoungerThan(MAX_OUTAGE_AGE_MS) ? renewIfOld() : isPausing() ? latest : refresh();
    return ready.map(fetched -> configuration);
  }

  /** Never fails. Once a fetch has failed, requests don't wait for the further attempts. */
  private Future<Void> renewIfOld() {
    if (isYoungerThan(MAX_AGE_MS) || isPausing()) {
      return Future.succeededFuture();
    }
    boolean waits = outage == null;
    Future<Void> renewed = refresh().otherwiseEmpty();
    return waits ? renewed : Future.succeededFuture();
  }

  // The absolute values end both waits when the clock is set back.
  private boolean isYoungerThan(long ageMs) {
    return Math.abs(clock.millis() - fetchedAtMs) < ageMs;
  }

  private boolean isPausing() {
    return latest.isComplete() && Math.abs(clock.millis() - triedAtMs) < PAUSE_MS;
  }

  private Future<Void> isSigned(SignedToken token) {
    return keys.hasSigned(token) ? Future.succeededFuture() : Future.failedFuture(notSigned(token));
  }

  private static ProviderRejection notSigned(SignedToken token) {
    return ProviderRejection.of(
        "the provider has not signed the token with RS256 or ES256 and a key that it publishes",
        header(token));
  }

  private static String header(SignedToken token) {
    return "alg is " + token.header().get("alg") + ", and kid is " + token.header().get("kid");
  }

  /** Starts a fetch, or joins the one in flight. */
  private Future<Void> refresh() {
    if (latest.isComplete()) {
      latest =
          documents
              .discovery()
              .compose(this::fetchKeys)
              .andThen(ended -> triedAtMs = clock.millis())
              .recover(this::failed);
    }
    return latest;
  }

  private Future<Void> fetchKeys(JsonObject discovered) {
    if (!issuer.equals(discovered.getValue("issuer"))) {
      return Future.failedFuture(
          new IOException(
              "its OpenID configuration names another issuer: "
                  + TokenChecks.differs("issuer", discovered.getMap(), issuer)));
    }
    if (!(discovered.getValue("jwks_uri") instanceof String url)) {
      return Future.failedFuture(new IOException("its OpenID configuration has no jwks_uri"));
    }
    return documents
        .keySet(url)
        .compose(set -> {
          keys = KeySet.parse(issuer, set);
          configuration = discovered;
          fetchedAtMs = clock.millis();
          outage = null;
          return Future.succeededFuture();
        });
  }

  private Future<Void> failed(Throwable failure) {
    ProviderRejection cause =
        ProviderRejection.unavailable(
            "the public keys of the token's issuer can't be fetched", failure.toString());
    log.warn("fetching issuer keys failed issuer={} error={}", issuer, cause.facts());
    outage = cause;
    return Future.failedFuture(cause);
  }
}
