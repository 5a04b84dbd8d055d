package io.quorate.gateway.etcd.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.auth.TokenVerifier;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The roles of users who have no token to carry them. They are read again every few seconds while
 * they are in use. If the catalog is unavailable the last ones apply, so that a client with a
 * certificate does not depend on it. One per event loop.
 */
final class UserCache {
  private static final Logger log = LoggerFactory.getLogger(UserCache.class);

  private static final int MAX_USERS = 10_000;
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Older roles are used only after an attempt to read them again. */
  private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long STALE_WAIT_MS = 1_000;

  private final CatalogClient catalog;
  private final TenantIndex tenants;
  private final TokenVerifier verifier;
  private final Cache<Name, User> users =
      Caffeine.newBuilder().maximumSize(MAX_USERS).executor(Runnable::run).build();

  private record Name(int tenantId, String username) {}

  UserCache(CatalogClient catalog, TenantIndex tenants, TokenVerifier verifier) {
    this.catalog = catalog;
    this.tenants = tenants;
    this.verifier = verifier;
  }

  User of(int tenantId, String username) {
    return users.get(new Name(tenantId, username), User::new);
  }

  /** One user, who need not exist. */
  final class User {
    private final Name name;
    private Future<?> reading = Future.succeededFuture();
    private Future<?> usable = Future.succeededFuture();
    private boolean isKnown;
    private long triedNanos;

    /** Null if the user does not exist or is disabled. */
    private @Nullable List<String> roles;

    private @Nullable Principal principal;
    private @Nullable CatalogView principalsView;

    private User(Name name) {
      this.name = name;
    }

    /** Completes when {@link #principal} is recent enough; fails if the user was never read. */
    Future<?> refresh() {
      long ageNanos = System.nanoTime() - triedNanos;
      if (reading.isComplete() && (!isKnown || ageNanos >= REFRESH_NANOS)) {
        boolean wasKnown = isKnown;
        reading = read();
        if (!wasKnown) {
          usable = reading;
        } else if (ageNanos >= STALE_NANOS) {
          usable = reading.timeout(STALE_WAIT_MS, TimeUnit.MILLISECONDS).otherwiseEmpty();
        }
      }
      return usable;
    }

    private Future<?> read() {
      String tenant = tenants.find(name.tenantId()).map(TenantRecord::getName).orElse("");
      return catalog
          .user(tenant, name.username())
          .onComplete(tried -> triedNanos = System.nanoTime())
          .onFailure(
              failure -> log.debug("user not read, keeping its roles tenant={}", tenant, failure))
          .map(
              found -> {
                isKnown = true;
                principal = null;
                roles =
                    found
                        .filter(
                            user -> user.getTenantId() == name.tenantId() && !user.getDisabled())
                        .<List<String>>map(UserRecord::getRolesList)
                        .orElse(null);
                return found;
              });
    }

    /** The user with its last known roles; empty if it does not exist or is disabled. */
    @SuppressWarnings("ReferenceEquality") // a view is the same object until it changes
    Optional<Principal> principal() {
      List<String> held = roles;
      CatalogView view = tenants.view();
      if (held != null && (principal == null || view != principalsView)) {
        principalsView = view;
        principal =
            tenants
                .find(name.tenantId())
                .map(
                    tenant ->
                        verifier.principal(
                            name.tenantId(), tenant.getName(), name.username(), held))
                .orElse(null);
      }
      return Optional.ofNullable(principal);
    }
  }
}
