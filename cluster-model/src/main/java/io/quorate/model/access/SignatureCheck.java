package io.quorate.model.access;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.quorate.model.access.SignedToken.Algorithm;
import io.vertx.ext.auth.JWTOptions;
import io.vertx.ext.auth.PubSecKeyOptions;
import io.vertx.ext.auth.authentication.TokenCredentials;
import io.vertx.ext.auth.jwt.JWTAuth;
import io.vertx.ext.auth.jwt.JWTAuthOptions;
import java.security.PublicKey;
import java.util.Base64;

/**
 * Verifies signatures with vertx-auth-jwt. Each of its instances has one key and one algorithm, so
 * that a token's header can select no other. An instance locks its key, so each thread has its own.
 */
record SignatureCheck(PublicKey key, Algorithm algorithm) {
  private static final int MAX_KEYS_PER_THREAD = 256;

  private static final ThreadLocal<LoadingCache<SignatureCheck, JWTAuth>> VERIFIERS =
      ThreadLocal.withInitial(() ->
          Caffeine.newBuilder()
              .maximumSize(MAX_KEYS_PER_THREAD)
              .executor(Runnable::run)
              .build(SignatureCheck::newVerifier));

  /** Whether the key's owner has signed a token. The caller checks its claims and times. */
  boolean passes(String token) {
    JWTAuth verifier = VERIFIERS.get().get(this);
    try {
      // The library completes this future before it returns.
      return verifier.authenticate(new TokenCredentials(token)).succeeded();
    } catch (ClassCastException | NullPointerException invalidTime) {
      return false; // It reads the times even if it ignores them, and requires numbers.
    }
  }

  /** The library needs a Vert.x instance only to read a key store. */
  private JWTAuth newVerifier() {
    String pem =
        "-----BEGIN PUBLIC KEY-----\n%s\n-----END PUBLIC KEY-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(key.getEncoded()));
    return JWTAuth.create(
        null,
        new JWTAuthOptions()
            .setJWTOptions(new JWTOptions().setIgnoreExpiration(true))
            .addPubSecKey(new PubSecKeyOptions().setAlgorithm(algorithm.name()).setBuffer(pem)));
  }
}
