package io.quorate.client;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sessions in further tenants: in those that a single sign-on grants, and in the copies that an
 * owner has restored from backups.
 *
 * <pre>{@code
 * Tokens tokens = client.tenantSessions().start("search");
 * QuorateClient search = QuorateClient.builder(client.server()).tokens(TokenStore.of(tokens)).build();
 * }</pre>
 */
public final class TenantSessions {
  private final Transport transport;

  TenantSessions(Transport transport) {
    this.transport = transport;
  }

  private record Started(String accessToken, @Nullable String refreshToken, long expiresIn) {}

  /** The tenants of a session of single sign-on, with its own; empty for any other sign-in. */
  public List<String> tenants() {
    return new Auth(transport).whoami().tenants();
  }

  /**
   * Returns tokens for another tenant. This client stays in its own. A session of single sign-on
   * gets a session with the same end. Any other client gets only an access token for a copy, which
   * expires with its current one.
   */
  public Tokens start(String tenant) {
    Map<String, String> request = new HashMap<>(Map.of("tenant", tenant));
    transport.credentials().sessionToken().ifPresent(token -> request.put("refresh_token", token));
    // A lost response leaves at most a session that nobody can use.
    HttpCall call =
        new HttpCall("POST", "/v1/auth/switch", HttpCall.Effect.NONE).json(Json.body(request));
    Started started =
        transport.await(call, ResponseDecoder.ofBody(body -> Json.read(body, Started.class)));
    return new Tokens(
        started.accessToken(),
        started.refreshToken(),
        Instant.now().plusSeconds(started.expiresIn()));
  }
}
