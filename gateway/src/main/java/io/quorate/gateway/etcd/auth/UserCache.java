package io.quorate.gateway.etcd.auth;

import com.github.benmanes.caffeine.cache.Cache;
import io.quorate.gateway.auth.CachedCredential;
import io.quorate.gateway.auth.CachedCredential.AgeFrom;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.access.TokenVerifier;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The roles of users who have no token to carry them. They are read again every few seconds while
 * they are in use. If the catalog is unavailable the last ones apply, so that a client with a
 * certificate does not depend on it. One per event loop.
 */
final class UserCache {
  private static final Logger log = LoggerFactory.getLogger(UserCache.class);

  private static final long REFRESH_MS = 2_000;

  /** Older roles are used only after an attempt to read them again. */
  private static final long STALE_MS = 5_000;

  private static final long STALE_WAIT_MS = 1_000;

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

  /** The roles of one user. They are absent if it does not exist or is disabled. */
  final class User extends CachedCredential<Optional<List<String>>> {
    private final Name name;
    private Future<?> usable = Future.succeededFuture();
    private boolean isKnown;

    private User(Name name) {
      super(Optional.empty(), 0, AgeFrom.END, nowMs, tenants::view);
      this.name = name;
    }

    /** Completes when {@link #principal} is recent enough; fails if the user was never read. */
    Future<?> refresh() {
      long ageMs = ageMs();
      if (!isKnown) {
        usable = read(this::fetch);
      } else if (ageMs >= REFRESH_MS && !isReading()) {
        Future<?> reading = read(this::fetch);
        if (ageMs >= STALE_MS) {
          usable = reading.timeout(STALE_WAIT_MS, TimeUnit.MILLISECONDS).otherwiseEmpty();
        }
      }
      return usable;
    }

    private Future<?> fetch() {
      String tenant = tenants.find(name.tenantId()).map(TenantRecord::getName).orElse("");
      return catalog
          .user(tenant, name.username())
          .onFailure(
              failure -> log.debug("user not read, keeping its roles tenant={}", tenant, failure))
          .map(found -> {
            isKnown = true;
            update(
                found
                    .filter(user -> user.getTenantId() == name.tenantId() && !user.getDisabled())
                    .map(UserRecord::getRolesList));
            return found;
          });
    }

    @Override
    protected Optional<Principal> principalIn(CatalogView view) {
      Optional<String> tenant = tenants.find(name.tenantId()).map(TenantRecord::getName);
      return value()
          .flatMap(roles ->
              tenant.map(
                  named -> verifier.principal(name.tenantId(), named, name.username(), roles)));
    }
  }
}
