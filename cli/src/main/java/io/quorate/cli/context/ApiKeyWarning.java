package io.quorate.cli.context;

import io.quorate.cli.Shell;
import io.quorate.cli.output.RecordFormatter;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.ApiKeyLabel;
import io.quorate.proto.error.QuorateException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Warns of API keys that expire soon. */
public final class ApiKeyWarning {
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);

  private ApiKeyWarning() {}

  /** Prints a warning if a key is within its warning period, or has expired. */
  public static void print(Shell shell, ApiKeyLabel key) {
    Instant now = Instant.now();
    Instant expiresAt = key.expiresAt();
    if (expiresAt != null && expiresAt.isBefore(now.plus(ApiKeyLabel.WARNING_PERIOD))) {
      shell.say(
          "warning: the API key %s %s at %s; an owner can replace it with `quorate api-key create`"
              .formatted(
                  RecordFormatter.text(key.name().getBytes(StandardCharsets.UTF_8)),
                  expiresAt.isAfter(now) ? "expires" : "expired",
                  expiresAt));
    }
  }

  /** Checks the client's credential if it is an API key. That takes one request. */
  static void check(Shell shell, QuorateClient client, @Nullable String credential) {
    if (credential != null && credential.startsWith("qk_")) {
      lookUp(client).ifPresent(key -> print(shell, key));
    }
  }

  private static Optional<ApiKeyLabel> lookUp(QuorateClient client) {
    try {
      return client.withTimeout(LOOKUP_TIMEOUT).auth().apiKey();
    } catch (QuorateException e) {
      // Commands must work without the catalog, and with gateways that lack this route. Their own
      // requests report any failure that matters.
      return Optional.empty();
    }
  }
}
