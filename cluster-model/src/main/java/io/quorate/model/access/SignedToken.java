package io.quorate.model.access;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;
import java.io.IOException;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * A signed JSON Web Token in compact form (RFC 7515), parsed but not yet verified.
 *
 * <p>JWT libraries choose key and algorithm by the token's header, and accept several encodings of
 * one token. Here the caller chooses both (RFC 8725), segments must be canonical base64url, and
 * duplicate JSON members are rejected, since parsers differ in which one wins. A {@link
 * SignatureCheck} then verifies the signature. Immutable.
 */
public record SignedToken(
    Map<String, Object> header, Map<String, Object> claims, String text, int signatureBytes) {
  private static final int ES256_BYTES = 64;

  private static final JsonFactory STRICT =
      JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  /** Signature algorithms, by their names in headers. */
  public enum Algorithm {
    RS256,
    ES256
  }

  /**
   * Parses a token.
   *
   * @return empty if it is longer than {@code maxLength}, or malformed
   */
  public static Optional<SignedToken> parse(String text, int maxLength) {
    String[] segments = text.length() > maxLength ? new String[0] : text.split("\\.", -1);
    if (segments.length != 3) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new SignedToken(json(segments[0]), json(segments[1]), text, bytes(segments[2]).length));
    } catch (IllegalArgumentException | DecodeException | IOException malformed) {
      return Optional.empty(); // untrusted input: rejecting it is enough
    }
  }

  private static Map<String, Object> json(String segment) throws IOException {
    JsonParser parser = STRICT.createParser(bytes(segment));
    if (JacksonCodec.fromParser(parser, Object.class) instanceof JsonObject object) {
      return object.getMap();
    }
    throw new DecodeException("not a JSON object");
  }

  private static byte[] bytes(String segment) {
    byte[] bytes = Base64.getUrlDecoder().decode(segment);
    if (!Base64.getUrlEncoder().withoutPadding().encodeToString(bytes).equals(segment)) {
      throw new IllegalArgumentException("not canonical base64url");
    }
    return bytes;
  }

  /** Whether the token names this algorithm, and was signed with it by the key's owner. */
  public boolean isSignedBy(PublicKey key, Algorithm algorithm) {
    return algorithm.name().equals(header.get("alg"))
        && signatureBytes == signatureBytesOf(key)
        && new SignatureCheck(key, algorithm).passes(text);
  }

  /** vertx-auth-jwt would also accept a shortened signature, and one in DER. */
  private static int signatureBytesOf(PublicKey key) {
    return key instanceof RSAPublicKey rsa ? (rsa.getModulus().bitLength() + 7) / 8 : ES256_BYTES;
  }

  /** Omits the token, which is a credential. */
  @Override
  public String toString() {
    return "SignedToken" + header;
  }
}
