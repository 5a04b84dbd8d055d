package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the token in a file that a platform rotates, such as a pod's service account token.
 *
 * <p>A file without a current token is a mistake at first. Once it has worked, its rotation is only
 * late, so the error is UNAVAILABLE, which watches and live maps outlast. Thread-safe.
 */
final class IssuerTokenFile {
  /** The gateway's limit for a token. */
  private static final int MAX_BYTES = 64 << 10;

  /** How far the gateway's clock may be ahead when it rejects a token as expired. */
  private static final long CLOCK_SKEW_SECONDS = 5;

  private static final Pattern JWT = Pattern.compile("[\\w-]+\\.([\\w-]+)\\.[\\w-]+");

  private final Path file;
  private final String tenant;
  private volatile boolean hasWorked;

  IssuerTokenFile(Path file, String tenant) {
    this.file = file;
    this.tenant = tenant;
  }

  Tokens exchange(Auth auth) {
    String token = read();
    try {
      Tokens tokens = auth.exchangeIssuerToken(token, tenant);
      hasWorked = true;
      return tokens;
    } catch (QuorateException e) {
      throw e.code() == ErrorCode.UNAUTHENTICATED ? rejected(token, e) : e;
    }
  }

  private String read() {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_BYTES + 1);
    } catch (NoSuchFileException e) {
      throw unusable("does not exist", e);
    } catch (AccessDeniedException e) {
      throw unusable("can't be read: permission denied", e);
    } catch (IOException e) {
      throw unusable("can't be read: " + e.getMessage(), e);
    }
    if (bytes.length > MAX_BYTES) {
      throw unusable("is larger than 64 KiB", null);
    }
    String token = new String(bytes, UTF_8).strip();
    if (token.isEmpty()) {
      throw unusable("is empty", null);
    }
    return token;
  }

  /** The gateway gives one message for all rejections, but the token's holder can read it. */
  private QuorateException rejected(String token, QuorateException rejection) {
    JsonNode claims = claims(token);
    if (!claims.isObject()) {
      return unusable("does not hold a JWT", rejection.getCause());
    }
    long expirySeconds = Math.max(0, claims.path("exp").asLong(Long.MAX_VALUE));
    if (expirySeconds <= Instant.now().getEpochSecond() + CLOCK_SKEW_SECONDS) {
      return unusable(
          "holds a token that expired at " + Instant.ofEpochSecond(expirySeconds),
          rejection.getCause());
    }
    return ErrorCode.UNAUTHENTICATED.error(
        "the token in %s (iss %s, aud %s, sub %s) was rejected for the tenant %s: %s"
            .formatted(
                file,
                claims.get("iss"),
                claims.get("aud"),
                claims.get("sub"),
                tenant,
                rejection.detail()),
        rejection.getCause());
  }

  /** The unverified claims; a missing node for anything but a JWT. */
  private static JsonNode claims(String token) {
    Matcher parts = JWT.matcher(token);
    boolean isBase64 = parts.matches() && parts.group(1).length() % 4 != 1;
    return isBase64
        ? FailedAttempt.parse(Base64.getUrlDecoder().decode(parts.group(1)))
        : Json.MAPPER.missingNode();
  }

  private QuorateException unusable(String fault, @Nullable Throwable cause) {
    ErrorCode code = hasWorked ? ErrorCode.UNAVAILABLE : ErrorCode.UNAUTHENTICATED;
    return code.error("the issuer's token file " + file + " " + fault, cause);
  }
}
