package io.quorate.gateway.etcd.auth;

import com.github.benmanes.caffeine.cache.Cache;
import io.quorate.gateway.auth.CachedCredential;
import io.quorate.gateway.auth.CachedCredential.AgeFrom;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.access.Principal;
import io.quorate.model.access.TokenVerifier;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The roles of users who have no token to carry them. They are read again at once when the
 * revocation list names the user, which every change of a user causes. Any other change of the
 * catalog, such as its recovery, causes a read within seconds. If the catalog is unavailable, a
 * copy that is in use and not revoked stays valid. One per event loop.
 */
final class UserCache {
  private static final Logger log = LoggerFactory.getLogger(UserCache.class);

  private static final long REFRESH_MS = 2_000;

  /** The longest time without a read while a user is in use. */
  private static final long MAX_AGE_MS = 60_000;

  /** Roles that may have changed so long ago are used only after an attempt to read them again. */
  private static final long STALE_MS = 5_000;

  private static final long STALE_WAIT_MS = 1_000;

  /** A copy that was not used for this long may have missed a revocation that has expired. */
  private static final long UNCHECKED_MS = 600_000;

  private final CatalogClient catalog;
  private final TenantIndex tenants;
  private final TokenVerifier verifier;
  private final LongSupplier nowMs;
  private final Cache<Name, User> users = CachedCredential.newCache();

  private record Name(int tenantId, String username) {}

  UserCache(
      CatalogClient catalog, TenantIndex tenants, TokenVerifier verifier, LongSupplier nowMs) {
    this.catalog = catalog;
    this.tenants = tenants;
    this.verifier = verifier;
    this.nowMs = nowMs;
  }

  User of(int tenantId, String username) {
    return users.get(new Name(tenantId, username), User::new);
  }

  /** The record of one user. It is absent if it does not exist or is disabled. */
  final class User extends CachedCredential<Optional<UserRecord>> {
    private final Name name;
    private Future<?> usable = Future.succeededFuture();
    private final String revocationId;
    private boolean isKnown;
    private long checkedAtMs;

    /** When the copy was last known to be current. */
    private long currentAtMs;

    /** The revision of the catalog before the last successful read. */
    private long revision;

    /** The cluster's access generation before the last successful read. */
    private int generation;

    private User(Name name) {
      super(Optional.empty(), 0, AgeFrom.END, nowMs, tenants::view);
      this.name = name;
      this.revocationId = ExternalAccess.userId(name.tenantId(), name.username());
    }

    /**
     * Completes when {@link #principal} is recent enough; fails if an outdated copy can't be read.
     */
    Future<?> refresh() {
      long ageMs = ageMs();
      if (isOutdated()) {
        return read(this::fetch);
      }
      checkedAtMs = nowMs.getAsLong();
      // Neither the creation of a user nor a leader of an earlier release changes the catalog's
      // view.
      if (value().isPresent()
          && !hasFailed()
          && ageMs < MAX_AGE_MS
          && revision == tenants.view().getRevision()
          && FormatLevel.SAFE_DEFAULTS.isActiveIn(tenants.view())) {
        currentAtMs = checkedAtMs;
      } else if (ageMs >= REFRESH_MS && !isReading()) {
        Future<?> reading = read(this::fetch);
        if (Math.min(ageMs, checkedAtMs - currentAtMs) >= STALE_MS) {
          usable = reading.timeout(STALE_WAIT_MS, TimeUnit.MILLISECONDS).otherwiseEmpty();
        }
      }
      return usable;
    }

    private boolean isOutdated() {
      return !isKnown
          || nowMs.getAsLong() - checkedAtMs >= UNCHECKED_MS
          || verifier.isRevoked(revocationId, generation);
    }

    /**
     * The holder of a certificate whose validity begins at this time. An open stream keeps its last
     * roles during the one read that follows a revocation.
     */
    Principal current(long validFromMs) {
      if (hasFailed() && isOutdated()) {
        throw ErrorCode.UNAVAILABLE.error("the user can't be read from the catalog; retry later");
      }
      long acceptedFromMs = value().map(UserRecord::getCertificatesFromMs).orElse(0L);
      if (validFromMs < acceptedFromMs) {
        throw ErrorCode.UNAUTHENTICATED.error(
            "the client certificate may be that of a deleted user of this name; issue one whose validity begins at %s or later, as quorate etcd client does"
                .formatted(Instant.ofEpochMilli(acceptedFromMs)));
      }
      return principal()
          .orElseThrow(
              () -> ErrorCode.PERMISSION_DENIED.error("the certificate's user does not exist"));
    }

    private Future<?> fetch() {
      CatalogView before = tenants.view();
      String tenant = tenants.find(name.tenantId()).map(TenantRecord::getName).orElse("");
      return catalog
          .user(tenant, name.username())
          .onFailure(
              failure -> log.debug("user not read, keeping its roles tenant={}", tenant, failure))
          .map(found -> {
            isKnown = true;
            generation = before.getCluster().getAccessGeneration();
            revision = before.getRevision();
            checkedAtMs = nowMs.getAsLong();
            update(
                found.filter(user -> user.getTenantId() == name.tenantId() && !user.getDisabled()));
            return found;
          });
    }

    @Override
    protected Optional<Principal> principalIn(CatalogView view) {
      Optional<String> tenant = tenants.find(name.tenantId()).map(TenantRecord::getName);
      return value()
          .map(UserRecord::getRolesList)
          .flatMap(roles ->
              tenant.map(
                  named -> verifier.principal(name.tenantId(), named, name.username(), roles)));
    }
  }
}
