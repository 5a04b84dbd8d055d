package io.quorate.gateway.issuer;

import io.quorate.proto.auth.SignedToken;
import io.quorate.proto.auth.SignedToken.Algorithm;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The signing keys of one issuer, found by OpenID Connect discovery. They are fetched again when
 * they are an hour old or none of them signed a token, but at most twice a minute, whatever tokens
 * arrive and even if fetching fails. One per event loop.
 */
final class IssuerKeys {
  private static final Logger log = LoggerFactory.getLogger(IssuerKeys.class);

  static final long MAX_AGE_MS = 3_600_000;
  static final long PAUSE_MS = 30_000;
  private static final int MAX_KEYS = 100;
  private static final int MIN_RSA_BITS = 2_048;

  private final GuardedFetch fetch;
  private final Clock clock;
  private final String issuer;
  private List<Key> keys = List.of();
  private JsonObject configuration = new JsonObject();
  private long fetchedAtMs = Long.MIN_VALUE / 2;
  private long triedAtMs = Long.MIN_VALUE / 2;
  private @Nullable Future<Void> inFlight;

  /** A key, its {@code kid} if it has one, and the only algorithm that it is used with. */
  private record Key(@Nullable String id, Algorithm algorithm, PublicKey key) {}

  IssuerKeys(GuardedFetch fetch, Clock clock, String issuer) {
    this.fetch = fetch;
    this.clock = clock;
    this.issuer = issuer;
  }

  /** Whether the issuer signed a token; fails with ISSUER_UNAVAILABLE without its keys. */
  Future<Boolean> signed(SignedToken token) {
    return current(() -> isSigned(token)).map(fetched -> isSigned(token));
  }

  /** The issuer's discovery document; fails with ISSUER_UNAVAILABLE. */
  Future<JsonObject> configuration() {
    return current(() -> true).map(fetched -> configuration);
  }

  /** Fetches the keys, unless fresh ones suffice or the last attempt was recent. */
  private Future<Void> current(BooleanSupplier suffice) {
    long nowMs = clock.millis();
    // The absolute values end both waits when the clock is set back.
    boolean isFresh = Math.abs(nowMs - fetchedAtMs) < MAX_AGE_MS;
    if (isFresh && suffice.getAsBoolean()) {
      return Future.succeededFuture();
    }
    Future<Void> running = inFlight;
    if (running == null && Math.abs(nowMs - triedAtMs) >= PAUSE_MS) {
      triedAtMs = nowMs;
      running = refresh();
      inFlight = running.isComplete() ? null : running;
    }
    if (running == null) {
      return isFresh ? Future.succeededFuture() : Future.failedFuture(unavailable());
    }
    return running;
  }

  /** Without a key id, exactly one key must fit the token (OpenID Connect Core, 10.1). */
  private boolean isSigned(SignedToken token) {
    Object keyId = token.header().get("kid");
    List<Key> candidates =
        keys.stream()
            .filter(key -> key.algorithm().name().equals(token.header().get("alg")))
            .filter(key -> keyId == null || keyId.equals(key.id()))
            .toList();
    return (keyId != null || candidates.size() == 1)
        && candidates.stream().anyMatch(key -> token.isSignedBy(key.key(), key.algorithm()));
  }

  private Future<Void> refresh() {
    String separator = issuer.endsWith("/") ? "" : "/";
    return fetch
        .get(issuer + separator + ".well-known/openid-configuration")
        .compose(
            found ->
                issuer.equals(found.getValue("issuer"))
                        && found.getValue("jwks_uri") instanceof String url
                    ? fetch.get(url).andThen(fetched -> configuration = found)
                    : Future.failedFuture(
                        new IOException(
                            "its OpenID configuration names another issuer or has no jwks_uri")))
        .<Void>map(
            set -> {
              keys = keysOf(set);
              fetchedAtMs = clock.millis();
              return null;
            })
        .onComplete(ended -> inFlight = null)
        .recover(
            failure -> {
              log.warn(
                  "fetching issuer keys failed issuer={} error={}", issuer, failure.toString());
              return Future.failedFuture(unavailable());
            });
  }

  private static QuorateException unavailable() {
    return ErrorCode.ISSUER_UNAVAILABLE.error(
        "the public keys of the token's issuer can't be fetched; retry later. If this stays, an operator must check auth.issuer_hosts and the gateway's log");
  }

  /** Parses a JSON Web Key Set. A malformed key is skipped; the others remain usable. */
  private List<Key> keysOf(JsonObject set) {
    List<Key> found = new ArrayList<>();
    JsonArray all = set.getJsonArray("keys", new JsonArray());
    for (int i = 0; i < Math.min(MAX_KEYS, all.size()); i++) {
      if (all.getValue(i) instanceof JsonObject key && !"enc".equals(key.getValue("use"))) {
        String id = key.getValue("kid") instanceof String text ? text : null;
        try {
          if (isFor(key, "RSA", Algorithm.RS256)) {
            found.add(new Key(id, Algorithm.RS256, rsa(key)));
          } else if (isFor(key, "EC", Algorithm.ES256) && "P-256".equals(key.getValue("crv"))) {
            found.add(new Key(id, Algorithm.ES256, ec(key)));
          }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
          log.warn("ignoring malformed key issuer={} kid={} error={}", issuer, id, e.toString());
        }
      }
    }
    return List.copyOf(found);
  }

  private static boolean isFor(JsonObject key, String type, Algorithm algorithm) {
    return type.equals(key.getValue("kty"))
        && algorithm.name().equals(key.getValue("alg", algorithm.name()));
  }

  private static PublicKey rsa(JsonObject key) throws GeneralSecurityException {
    BigInteger modulus = number(key, "n");
    if (modulus.bitLength() < MIN_RSA_BITS) {
      throw new IllegalArgumentException("only " + modulus.bitLength() + " bits");
    }
    return KeyFactory.getInstance("RSA")
        .generatePublic(new RSAPublicKeySpec(modulus, number(key, "e")));
  }

  private static PublicKey ec(JsonObject key) throws GeneralSecurityException {
    AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
    curve.init(new ECGenParameterSpec("secp256r1"));
    return KeyFactory.getInstance("EC")
        .generatePublic(
            new ECPublicKeySpec(
                new ECPoint(number(key, "x"), number(key, "y")),
                curve.getParameterSpec(ECParameterSpec.class)));
  }

  private static BigInteger number(JsonObject key, String member) {
    if (key.getValue(member) instanceof String text) {
      return new BigInteger(1, Base64.getUrlDecoder().decode(text));
    }
    throw new IllegalArgumentException("no " + member);
  }
}
