package io.quorate.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The tokens of a login: a short-lived access token for every request, and a refresh token.
 *
 * @param refreshToken null when there is none, as with a token from the environment
 * @param expiresAt when the access token expires; null if unknown
 */
public record Tokens(
    String accessToken, @Nullable String refreshToken, @Nullable Instant expiresAt) {
  /** A token is refreshed this long before its expiry, so that it does not expire in transit. */
  private static final long RENEW_BEFORE_SECONDS = 20;

  /** Wraps an access token that was obtained elsewhere. It can't be refreshed. */
  public static Tokens of(String accessToken) {
    return new Tokens(accessToken, null, null);
  }

  boolean renewable() {
    return refreshToken != null;
  }

  boolean expiring(Instant now) {
    return expiresAt != null && now.isAfter(expiresAt.minusSeconds(RENEW_BEFORE_SECONDS));
  }

  /** Omits the tokens, to keep them out of logs. */
  @Override
  public String toString() {
    return "Tokens[expiresAt=" + expiresAt + "]";
  }
}
