package io.quorate.gateway.auth;

import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.auth.SignedToken;
import io.quorate.proto.auth.TokenVerifier;
import io.quorate.proto.catalog.SigningPeriods;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.time.Clock;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gateway's copy of a sliding session, which it extends while the session is used. Each change of
 * a session comes with a revocation in the catalog's view, and the copy is then read again. While
 * the catalog is unavailable, a copy that is in use and not revoked stays valid until its end. On
 * its event loop only.
 */
final class CachedSession implements Caller {
  private static final Logger log = LoggerFactory.getLogger(CachedSession.class);
  private static final long READ_EVERY_MS = 60_000;

  /** A copy that was not used for this long may have missed a revocation that has expired. */
  private static final long UNCHECKED_MS = 10 * READ_EVERY_MS;

  private static final long RETRY_MS = 1_000;

  /**
   * What the sessions of an event loop share.
   *
   * @param idleMs how long a session lasts after its last use, at least
   */
  record Source(
      CatalogClient catalog,
      CatalogSource catalogs,
      TokenVerifier verifier,
      Clock clock,
      int idleMs) {
    /** With twice the idle time, a session in use costs one write in each idle time. */
    long lifetimeMs() {
      return 2L * idleMs;
    }

    boolean needsExtension(SessionRecord session) {
      long nowMs = clock.millis();
      // A session can't be extended beyond the expiry of its API key, so the attempts are spaced.
      return session.getEndsAtMs() <= nowMs
          || (session.getEndsAtMs() - nowMs < idleMs
              && Math.abs(nowMs - session.getRenewedAtMs())
                  > (session.getEndsAtMs() - session.getRenewedAtMs()) / 2);
    }

    /** The name of a tenant; empty if it is deleted. */
    Optional<String> tenant(int tenantId) {
      return catalogs
          .tenant(tenantId)
          .filter(tenant -> tenant.getRemoveAtMs() == 0)
          .map(TenantRecord::getName);
    }
  }

  record Name(int tenantId, String username, String id) {}

  private final Source source;
  private final Name name;
  private Future<?> reading = Future.succeededFuture();
  private long triedAtMs;
  private long checkedAtMs;
  private boolean hasFailed;
  private boolean hasEnded;
  private SessionRecord record = SessionRecord.getDefaultInstance();
  private Optional<Principal> principal = Optional.empty();
  private @Nullable CatalogView principalsView;

  CachedSession(Source source, Name name) {
    this.source = source;
    this.name = name;
  }

  /** Reads the session unless this generation of it is known. This does not count as a use. */
  Future<?> load(int generation) {
    return hasEnded || record.getGeneration() >= Math.max(1, generation)
        ? Future.succeededFuture()
        : read(false);
  }

  /** Whether a token has the signature of this session's key. */
  boolean hasSigned(SignedToken token) {
    return !hasEnded
        && token.isSignedBy(
            TokenVerifier.publicKey(
                SigningKeyRecord.newBuilder()
                    .setPublicKey(record.getSliding().getPublicKey())
                    .build()),
            SignedToken.Algorithm.RS256);
  }

  @Override
  public Future<?> refresh() {
    if (hasEnded || principal().isEmpty()) {
      return Future.succeededFuture();
    }
    long ageMs = Math.abs(source.clock().millis() - triedAtMs);
    if (isOutdated()) {
      return read(true);
    }
    checkedAtMs = source.clock().millis();
    if (ageMs >= READ_EVERY_MS
        || (source.needsExtension(record) && (!hasFailed || ageMs >= RETRY_MS))) {
      var unused = read(true);
    }
    return Future.succeededFuture();
  }

  private boolean isOutdated() {
    return Math.abs(source.clock().millis() - checkedAtMs) >= UNCHECKED_MS
        || record.getEndsAtMs() <= source.clock().millis()
        || source.verifier().isRevoked(name.id(), record.getGeneration());
  }

  /** An open stream keeps its last roles during the one read that follows a change of roles. */
  @Override
  public Principal current() {
    if (hasEnded || source.verifier().isRevoked(name.id(), Integer.MAX_VALUE - 1)) {
      throw SessionTokens.refusal();
    }
    var unused = refresh();
    if (hasFailed && isOutdated()) {
      throw ErrorCode.UNAVAILABLE.error("the session can't be read from the catalog; retry later");
    }
    return principal().orElseThrow(SessionTokens::refusal);
  }

  @SuppressWarnings("ReferenceEquality") // a view is the same object until it changes
  private Optional<Principal> principal() {
    CatalogView view = source.catalogs().current();
    if (view != principalsView) {
      principalsView = view;
      principal =
          source
              .tenant(name.tenantId())
              .filter(tenant -> !isKeyRevoked(view))
              .map(
                  tenant ->
                      source
                          .verifier()
                          .principal(
                              name.tenantId(), tenant, name.username(), record.getRolesList()));
    }
    return principal;
  }

  /** A rotation that revokes older keys has taken effect when it has left none of them. */
  private boolean isKeyRevoked(CatalogView view) {
    return view.getSigningKeysList().stream()
        .min(Comparator.comparingLong(SigningPeriods::beginMs))
        .filter(
            oldest ->
                oldest.getRevokesOlder()
                    && SigningPeriods.beginMs(oldest) > record.getSliding().getSignsFromMs())
        .isPresent();
  }

  private Future<?> read(boolean isUsed) {
    if (reading.isComplete()) {
      reading =
          source
              .catalog()
              .session(name.tenantId(), name.username(), name.id())
              .compose(
                  found -> {
                    update(found);
                    return isUsed && !hasEnded && source.needsExtension(record)
                        ? extend()
                        : Future.succeededFuture();
                  })
              .andThen(this::tried);
    }
    return reading;
  }

  private Future<Void> extend() {
    String tenant = source.tenant(name.tenantId()).orElseThrow(SessionTokens::refusal);
    IdentityChange.Builder change =
        IdentityChange.newBuilder().setTenant(tenant).setTenantId(name.tenantId());
    change
        .getExtendSessionBuilder()
        .setUsername(name.username())
        .setSessionId(name.id())
        .setLifetimeMs(source.lifetimeMs());
    return source
        .catalog()
        .signIn(
            Actor.newBuilder().setTenant(tenant).setSubject(name.username()).build(),
            change.build())
        .map(changed -> Optional.of(changed.getSession()))
        .recover(Problems.on(ErrorCode.UNAUTHENTICATED, Future.succeededFuture(Optional.empty())))
        .onSuccess(this::update)
        .mapEmpty();
  }

  private void update(Optional<SessionRecord> found) {
    hasEnded =
        found.isEmpty()
            || !found.get().hasSliding()
            || !found.get().getSessionId().equals(name.id());
    record = found.orElse(record);
    checkedAtMs = source.clock().millis();
    principalsView = null;
  }

  private void tried(AsyncResult<?> read) {
    triedAtMs = source.clock().millis();
    if (read.failed() && !hasFailed && record.hasSliding()) {
      log.warn(
          "session of the etcd port not read or extended session={} error={}",
          name.id(),
          read.cause().getMessage());
    }
    hasFailed = read.failed();
  }
}
