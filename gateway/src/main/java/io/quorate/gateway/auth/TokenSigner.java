package io.quorate.gateway.auth;

import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.model.access.SignedToken;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.SigningPeriods;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.SealedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.JWTOptions;
import io.vertx.ext.auth.PubSecKeyOptions;
import io.vertx.ext.auth.jwt.JWTAuth;
import io.vertx.ext.auth.jwt.JWTAuthOptions;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs tokens with the current signing key. After a rotation, the new key is published for a while
 * before it signs, so all verifiers know it. If this gateway can't decrypt a key, it falls back to
 * the previous one, whose tokens are equally valid.
 *
 * <p>Each signer has one private key, since Vert.x would choose among several at random. Not
 * thread-safe: one per event loop.
 */
final class TokenSigner {
  private static final Logger log = LoggerFactory.getLogger(TokenSigner.class);

  private final Vertx vertx;
  private final CatalogSource catalogs;
  private final MasterKeySource masterKeys;
  private @Nullable Signer last;
  private @Nullable String reported;

  TokenSigner(Vertx vertx, CatalogSource catalogs, MasterKeySource masterKeys) {
    this.vertx = vertx;
    this.catalogs = catalogs;
    this.masterKeys = masterKeys;
  }

  private record Signer(String keyId, JWTAuth jwt) {}

  /**
   * The claims as a signed token.
   *
   * @throws QuorateException UNAVAILABLE when there is no key
   */
  String sign(JsonObject claims, long nowMs) {
    Signer signer = signer(nowMs);
    JWTOptions options =
        new JWTOptions()
            .setAlgorithm(SignedToken.Algorithm.RS256.name())
            .setHeader(new JsonObject().put("kid", signer.keyId()));
    return signer.jwt().generateToken(claims, options);
  }

  /** The id of the key that signs at a time. */
  String keyId(long nowMs) {
    return signer(nowMs).keyId();
  }

  private Signer signer(long nowMs) {
    for (SigningKeyRecord key : byTurn(catalogs.current(), nowMs)) {
      Signer known = last;
      if (known != null && known.keyId().equals(key.getKeyId())) {
        return known;
      }
      try {
        Signer made = new Signer(key.getKeyId(), JWTAuth.create(vertx, options(privateKey(key))));
        last = made;
        return made;
      } catch (SealedException e) {
        if (!key.getKeyId().equals(reported)) {
          reported = key.getKeyId();
          log.error(
              "signing key can't be decrypted, falling back to an older one error={}",
              e.getMessage());
        }
      }
    }
    throw ErrorCode.UNAVAILABLE.error("no signing key is available yet; retry in a few seconds");
  }

  /** Converts a key from the catalog's DER to the PEM that Vert.x reads. */
  private static JWTAuthOptions options(byte[] der) {
    String pem =
        "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(der));
    return new JWTAuthOptions()
        .addPubSecKey(
            new PubSecKeyOptions().setAlgorithm(SignedToken.Algorithm.RS256.name()).setBuffer(pem));
  }

  /**
   * Orders the keys by preference: the newest active key, then older ones, then those that are not
   * active yet.
   */
  private static List<SigningKeyRecord> byTurn(CatalogView catalog, long nowMs) {
    return catalog.getSigningKeysList().stream()
        .filter(key -> !key.getPrivateKey().isEmpty() || !key.getSealedPrivateKey().isEmpty())
        .sorted(
            Comparator.comparing((SigningKeyRecord key) -> SigningPeriods.beginMs(key) > nowMs)
                .thenComparing(Comparator.comparingLong(SigningPeriods::beginMs).reversed()))
        .toList();
  }

  private byte[] privateKey(SigningKeyRecord key) {
    if (key.getSealedPrivateKey().isEmpty()) {
      return key.getPrivateKey().toByteArray();
    }
    String record = CatalogKeys.signingKey(key.getKeyId());
    return masterKeys
        .keys()
        .orElseThrow(() ->
            ErrorCode.UNAVAILABLE.error(
                "the signing keys are encrypted and this gateway has no master key; set"
                    + " cluster.master_key_file"))
        .open(record, key.getSealedPrivateKey().toByteArray());
  }
}
