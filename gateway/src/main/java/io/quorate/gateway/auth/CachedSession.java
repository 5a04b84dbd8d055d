package io.quorate.gateway.auth;

import io.quorate.gateway.auth.CachedCredential.AgeFrom;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.access.SignedToken;
import io.quorate.model.access.TokenVerifier;
import io.quorate.model.catalog.SigningPeriods;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.time.Clock;
import java.util.Comparator;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gateway's copy of a sliding session, which it extends while the session is used. Each change of
 * a session comes with a revocation in the catalog's view, and the copy is then read again. While
 * the catalog is unavailable, a copy that is in use and not revoked stays valid until its end. On
 * its event loop only.
 */
final class CachedSession extends CachedCredential<SessionRecord> implements Caller {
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
  private long checkedAtMs;
  private boolean hasEnded;

  CachedSession(Source source, Name name) {
    super(
        SessionRecord.getDefaultInstance(),
        0,
        AgeFrom.END,
        source.clock()::millis,
        source.catalogs()::current);
    this.source = source;
    this.name = name;
  }

  /** Reads the session unless this generation of it is known. This does not count as a use. */
  Future<?> load(int generation) {
    return hasEnded || value().getGeneration() >= Math.max(1, generation)
        ? Future.succeededFuture()
        : read(() -> fetch(false));
  }

  /** Whether a token has the signature of this session's key. */
  boolean hasSigned(SignedToken token) {
    return !hasEnded
        && token.isSignedBy(
            TokenVerifier.publicKey(
                SigningKeyRecord.newBuilder()
                    .setPublicKey(value().getSliding().getPublicKey())
                    .build()),
            SignedToken.Algorithm.RS256);
  }

  @Override
  public Future<?> refresh() {
    if (hasEnded || principal().isEmpty()) {
      return Future.succeededFuture();
    }
    long ageMs = ageMs();
    if (isOutdated()) {
      return read(() -> fetch(true));
    }
    checkedAtMs = source.clock().millis();
    if (ageMs >= READ_EVERY_MS
        || (source.needsExtension(value()) && (!hasFailed() || ageMs >= RETRY_MS))) {
      var _ = read(() -> fetch(true));
    }
    return Future.succeededFuture();
  }

  private boolean isOutdated() {
    return Math.abs(source.clock().millis() - checkedAtMs) >= UNCHECKED_MS
        || value().getEndsAtMs() <= source.clock().millis()
        || source.verifier().isRevoked(name.id(), value().getGeneration());
  }

  /** An open stream keeps its last roles during the one read that follows a change of roles. */
  @Override
  public Principal current() {
    if (hasEnded || source.verifier().isRevoked(name.id(), Integer.MAX_VALUE - 1)) {
      throw SessionTokens.refusal();
    }
    var _ = refresh();
    if (hasFailed() && isOutdated()) {
      throw ErrorCode.UNAVAILABLE.error("the session can't be read from the catalog; retry later");
    }
    return principal().orElseThrow(SessionTokens::refusal);
  }

  @Override
  protected Optional<Principal> principalIn(CatalogView view) {
    return source
        .tenant(name.tenantId())
        .filter(tenant -> !isKeyRevoked(view))
        .map(tenant ->
            source
                .verifier()
                .principal(name.tenantId(), tenant, name.username(), value().getRolesList()));
  }

  /** A rotation that revokes older keys has taken effect when it has left none of them. */
  private boolean isKeyRevoked(CatalogView view) {
    return view.getSigningKeysList().stream()
        .min(Comparator.comparingLong(SigningPeriods::beginMs))
        .filter(oldest ->
            oldest.getRevokesOlder()
                && SigningPeriods.beginMs(oldest) > value().getSliding().getSignsFromMs())
        .isPresent();
  }

  private Future<?> fetch(boolean isUsed) {
    return source
        .catalog()
        .session(name.tenantId(), name.username(), name.id())
        .compose(found -> {
          adopt(found);
          return isUsed && !hasEnded && source.needsExtension(value())
              ? extend()
              : Future.succeededFuture();
        })
        .andThen(this::logFirstFailure);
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
        .onSuccess(this::adopt)
        .mapEmpty();
  }

  private void adopt(Optional<SessionRecord> found) {
    hasEnded =
        found.isEmpty()
            || !found.get().hasSliding()
            || !found.get().getSessionId().equals(name.id());
    update(found.orElse(value()));
    checkedAtMs = source.clock().millis();
  }

  private void logFirstFailure(AsyncResult<?> read) {
    if (read.failed() && !hasFailed() && value().hasSliding()) {
      log.warn(
          "session of the etcd port not read or extended session={} error={}",
          name.id(),
          read.cause().getMessage());
    }
  }
}
