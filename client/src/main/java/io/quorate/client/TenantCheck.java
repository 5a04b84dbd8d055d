package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Supplies only tokens of one tenant. A token selects its tenant, and an API key does not show that
 * name, so the gateway is asked before each token's first use. Thread-safe.
 */
final class TenantCheck implements TokenSource {
  private final Transport unchecked;
  private final TokenSource source;
  private final String tenant;
  private volatile @Nullable String checkedToken;

  TenantCheck(Transport unchecked, String tenant) {
    this.unchecked = unchecked;
    this.source = unchecked.credentials();
    this.tenant = tenant;
  }

  @Override
  public CompletableFuture<Tokens> current() {
    return source.current().thenCompose(this::checked);
  }

  @Override
  public CompletableFuture<Tokens> renew(Tokens stale) {
    return source.renew(stale).thenCompose(this::checked);
  }

  private CompletableFuture<Tokens> checked(Tokens tokens) {
    if (tokens.accessToken().equals(checkedToken)) {
      return CompletableFuture.completedFuture(tokens);
    }
    return unchecked
        .send(HttpCall.get("/v1/auth/whoami"), ResponseDecoder.ofBody(Json::object))
        .thenApply(identity -> {
          String actual = identity.path("tenant").asText();
          if (!actual.equals(tenant)) {
            throw ErrorCode.PERMISSION_DENIED.error(
                "the token is for tenant %s, not for %s; use a token of that tenant"
                    .formatted(actual, tenant));
          }
          checkedToken = tokens.accessToken();
          return tokens;
        });
  }

  @Override
  public boolean canRenew(Tokens tokens) {
    return source.canRenew(tokens);
  }

  @Override
  public Optional<String> sessionToken() {
    return source.sessionToken();
  }

  @Override
  public void save(Tokens tokens) {
    source.save(tokens);
  }

  @Override
  public void clear() {
    source.clear();
  }
}
