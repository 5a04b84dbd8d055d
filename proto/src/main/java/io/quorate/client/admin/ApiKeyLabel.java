package io.quorate.client.admin;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What any user of a tenant may know about one of its API keys.
 *
 * @param expiresAt null if the key never expires, or is not the caller's
 */
public record ApiKeyLabel(String name, @Nullable Instant expiresAt) {
  /** How long before a key's expiry the warnings begin. */
  public static final Duration WARNING_PERIOD = Duration.ofDays(14);
}
