package io.quorate.gateway.auth;

import com.google.protobuf.ByteString;
import io.quorate.model.secret.RandomBytes;
import io.quorate.proto.bytes.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An API key in plaintext: {@code qk_<tenant>k<id>_<secret>}, one word that a double click selects
 * and secret scanners can find. The catalog stores a plain SHA-256 of the secret: passwords need a
 * slow hash because they can be guessed, and 256 random bits can't.
 *
 * @param id starts with the tenant id and "k", so it never looks like a hexadecimal session id
 */
public record ApiKey(int tenantId, String id, String secret) {
  static final int MAX_LENGTH = 128;

  private static final Pattern ID = Pattern.compile("([1-9][0-9]{0,8})k[0-9a-f]{16}");
  private static final Pattern FORM = Pattern.compile("qk_(" + ID + ")_([0-9a-f]{64})");

  /** Generates a random key. */
  public static ApiKey generate(int tenantId) {
    return new ApiKey(tenantId, tenantId + "k" + RandomBytes.hex(8), RandomBytes.hex(32));
  }

  /** Parses a key; empty if the text is malformed. */
  static Optional<ApiKey> parse(String text) {
    Matcher matcher = FORM.matcher(text);
    return matcher.matches()
        ? Optional.of(
            new ApiKey(Integer.parseInt(matcher.group(2)), matcher.group(1), matcher.group(3)))
        : Optional.empty();
  }

  /** The full key, which is shown to its owner once. */
  public String text() {
    return "qk_" + id + "_" + secret;
  }

  public ByteString secretHash() {
    return ByteString.copyFrom(Sha256.of(secret.getBytes(StandardCharsets.US_ASCII)));
  }

  boolean has(ByteString hash) {
    return MessageDigest.isEqual(secretHash().toByteArray(), hash.toByteArray());
  }

  @Override
  public String toString() {
    return "ApiKey[" + id + "]";
  }
}
