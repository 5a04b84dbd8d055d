package io.quorate.gateway.issuer;

import io.quorate.model.access.SignedToken;
import io.quorate.model.access.SignedToken.Algorithm;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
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
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The signing keys of a JSON Web Key Set (RFC 7517). Immutable. */
record KeySet(List<Key> keys) {
  private static final Logger log = LoggerFactory.getLogger(KeySet.class);
  private static final int MAX_KEYS = 100;
  private static final int MIN_RSA_BITS = 2_048;

  /** A key, its {@code kid} if it has one, and the only algorithm that it is used with. */
  record Key(@Nullable String id, Algorithm algorithm, PublicKey key) {}

  boolean hasKeyIdOf(SignedToken token) {
    Object keyId = token.header().get("kid");
    return keyId != null && keys.stream().anyMatch(key -> keyId.equals(key.id()));
  }

  /** Without a key id, exactly one key must fit the token (OpenID Connect Core, 10.1). */
  boolean hasSigned(SignedToken token) {
    Object keyId = token.header().get("kid");
    List<Key> candidates =
        keys.stream()
            .filter(key -> key.algorithm().name().equals(token.header().get("alg")))
            .filter(key -> keyId == null || keyId.equals(key.id()))
            .toList();
    return (keyId != null || candidates.size() == 1)
        && candidates.stream().anyMatch(key -> token.isSignedBy(key.key(), key.algorithm()));
  }

  /** A malformed key is skipped; the others remain usable. */
  static KeySet parse(String issuer, JsonObject set) {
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
          log.warn(
              "ignoring malformed key issuer={} kid={} error={}",
              issuer,
              ProviderRejection.printable(String.valueOf(id)),
              e.toString());
        }
      }
    }
    return new KeySet(List.copyOf(found));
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
