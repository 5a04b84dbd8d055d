package io.quorate.gateway.auth;

import io.quorate.gateway.audit.SignInJournal;
import io.quorate.gateway.auth.SessionTokens.Session;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.ApiKeyRecord;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TokenBasis;
import io.quorate.internal.v1.UseApiKeyRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.RoleNames;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges API keys for access tokens. There is no session to renew: the client presents the key
 * again. A sign-in costs two reads, and at most every ten minutes a write of the key's last use.
 * One per event loop.
 */
record ApiKeySignIn(
    CatalogClient catalog,
    CatalogSource catalogs,
    SignInThrottle throttle,
    SignInJournal journal,
    Clock clock) {
  private static final Logger log = LoggerFactory.getLogger(ApiKeySignIn.class);
  private static final long NOTED_EVERY_MS = 600_000;

  /** The last time that RFC 3339 can express. */
  private static final long NEVER_SECONDS = Instant.parse("9999-12-31T23:59:59Z").getEpochSecond();

  /**
   * Verifies an API key and returns the identity to issue access tokens for.
   *
   * @return fails with UNAUTHENTICATED, whatever is wrong with the key or its user
   */
  Future<Session> byKey(String text, RequestOrigin origin) {
    ApiKey key;
    SignInThrottle.Attempt attempt;
    try {
      key = ApiKey.parse(text.strip()).orElseThrow(ApiKeySignIn::refusal);
      attempt = throttle.beginById(key.tenantId(), key.id(), origin.address());
    } catch (QuorateException refused) {
      return Future.failedFuture(refused);
    }
    return counted(attempt, tenantOf(key).compose(tenant -> session(key, tenant, origin)))
        .onFailure(refusal -> journal.refused(origin.actor("", ""), refusal));
  }

  private static Future<Session> counted(SignInThrottle.Attempt attempt, Future<Session> signIn) {
    return signIn.transform(ended -> {
      if (ended.succeeded() || Problems.codeOf(ended.cause()) == ErrorCode.UNAUTHENTICATED) {
        attempt.verified(ended.succeeded());
      }
      return signIn;
    });
  }

  private Future<String> tenantOf(ApiKey key) {
    return catalogs
        .tenant(key.tenantId())
        .map(TenantRecord::getName)
        .map(Future::succeededFuture)
        .orElseGet(() -> Future.failedFuture(refusal()));
  }

  private Future<Session> session(ApiKey key, String tenant, RequestOrigin origin) {
    return catalog
        .apiKey(key.tenantId(), key.id())
        .map(found ->
            found
                .filter(record -> key.has(record.getSecretHash()))
                .filter(record -> !hasExpired(record))
                .orElseThrow(ApiKeySignIn::refusal))
        .compose(record ->
            enabledUser(tenant, record.getUsername())
                .map(user -> session(tenant, record, user))
                .onSuccess(session -> note(tenant, record, origin)));
  }

  private Future<UserRecord> enabledUser(String tenant, String username) {
    return catalog
        .user(tenant, username)
        .map(user -> user.filter(known -> !known.getDisabled()).orElseThrow(ApiKeySignIn::refusal));
  }

  private boolean hasExpired(ApiKeyRecord record) {
    return record.getExpiresAtMs() != 0 && record.getExpiresAtMs() <= clock.millis();
  }

  /** Builds a session with those of the key's roles that its user still has. */
  private Session session(String tenant, ApiKeyRecord key, UserRecord user) {
    List<String> roles = RoleNames.ofKey(key.getRolesList(), user.getRolesList());
    long endsAtSeconds = key.getExpiresAtMs() == 0 ? NEVER_SECONDS : key.getExpiresAtMs() / 1_000;
    return new Session(
        tenant,
        key.getTenantId(),
        key.getUsername(),
        roles,
        key.getKeyId(),
        key.getGeneration(),
        endsAtSeconds,
        TokenBasis.getDefaultInstance());
  }

  /** Records the key's last use in the background; after a failure, the next use retries. */
  private void note(String tenant, ApiKeyRecord key, RequestOrigin origin) {
    // The recorded use is in the future if a clock was set back.
    if (Math.abs(clock.millis() - key.getLastUsedAtMs()) < NOTED_EVERY_MS) {
      return;
    }
    IdentityChange use =
        IdentityChange.newBuilder()
            .setTenant(tenant)
            .setUseApiKey(UseApiKeyRequest.newBuilder().setKeyId(key.getKeyId()))
            .build();
    catalog
        .signIn(origin.actor(tenant, key.getUsername()), use)
        .onFailure(failure ->
            log.warn(
                "last use of API key not recorded key={} error={}",
                key.getKeyId(),
                failure.getMessage()));
  }

  static QuorateException refusal() {
    return ErrorCode.UNAUTHENTICATED.error("the API key is not valid");
  }
}
