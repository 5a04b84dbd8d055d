package io.quorate.junit;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.Identities;
import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.Tokens;
import io.quorate.client.admin.NewTenant;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The process {@code quorate test-server} of this JVM, which ends with the JVM. Thread-safe.
 *
 * <p>The program is named by the system property {@code quorate.command}, or else by the
 * environment variable {@code QUORATE_COMMAND}. The default is {@code quorate} on the {@code PATH}.
 */
public final class QuorateServer {
  private static final String USER = "test";

  /** Longer than a client's default, because builds overload their machines. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static @Nullable QuorateServer shared;
  private static @Nullable String startFailure;

  private final QuorateClient operator;
  private final AtomicLong tenants = new AtomicLong();

  private QuorateServer(JsonNode address) {
    operator =
        connect(
            URI.create(address.required("url").asText()),
            address.required("operator_token").asText());
  }

  /**
   * Returns the server, which the first call starts.
   *
   * @throws IllegalStateException if it can't be started; later calls then fail at once
   */
  public static synchronized QuorateServer shared() {
    if (startFailure != null) {
      throw new IllegalStateException(startFailure);
    }
    if (shared == null) {
      try {
        shared = new QuorateServer(ServerLauncher.start(ServerLauncher.program()));
      } catch (IllegalStateException e) {
        startFailure = e.getMessage();
        throw e;
      } catch (InterruptedException e) {
        // One test's timeout must not fail the others, so the next call tries again.
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while the test server was starting", e);
      }
    }
    return shared;
  }

  /** The gateway's URL. */
  public URI url() {
    return operator.server();
  }

  /** A client of the cluster's administrator, for example to set a tenant's quota. */
  public QuorateClient operator() {
    return operator;
  }

  /** Creates an empty tenant, which exists until it is closed or the JVM ends. */
  public TestTenant newTenant() {
    String name = "test-" + tenants.incrementAndGet();
    operator.admin().createTenant(new NewTenant(name, null, List.of(), null, null, null));
    Identities identities = operator.identities(name);
    identities.createServiceAccount(USER, List.of("owner"));
    String token =
        Objects.requireNonNull(identities.createApiKey(USER, USER, List.of(), "never").apiKey());
    return new TestTenant(
        name, token, connect(url(), token), () -> operator.admin().deleteTenant(name, "0s"));
  }

  private static QuorateClient connect(URI url, String token) {
    return QuorateClient.builder(url)
        .tokens(TokenStore.of(Tokens.of(token)))
        .timeout(TIMEOUT)
        .build();
  }
}
