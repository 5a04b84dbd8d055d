package io.quorate.gateway.issuer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.model.secret.RandomBytes;
import io.quorate.proto.bytes.Sha256;
import java.util.Base64;

/** Proof Key for Code Exchange (RFC 7636), with the method S256. Thread-safe. */
final class Pkce {
  private static final int VERIFIER_BYTES = 32;

  private Pkce() {}

  static String newVerifier() {
    return RandomBytes.hex(VERIFIER_BYTES);
  }

  /** The challenge of a verifier. */
  static String hash(String text) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(Sha256.of(text.getBytes(UTF_8)));
  }
}
