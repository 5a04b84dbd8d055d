package io.quorate.gateway.auth;

import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a request by bearer token or the UI's session cookie, and authorizes it. One per
 * event loop.
 *
 * @param catalogCheck throws if the catalog is too old to authorize by
 */
public record Access(Authenticator authenticator, Runnable catalogCheck) {
  public Access(Authenticator authenticator) {
    this(authenticator, () -> {});
  }

  /**
   * An access that rejects all callers while the check fails, except staff who view the cluster.
   */
  public static Access checking(Authenticator tokens, Runnable catalogCheck) {
    return new Access(
        new Authenticator() {
          @Override
          public Principal authenticate(@Nullable String authorization) {
            Principal caller = tokens.authenticate(authorization);
            if (!caller.isStaff()) {
              catalogCheck.run();
            }
            return caller;
          }

          @Override
          public Future<?> prepare(@Nullable String authorization, Supplier<RequestOrigin> origin) {
            return tokens.prepare(authorization, origin);
          }
        },
        catalogCheck);
  }

  /**
   * The verified caller.
   *
   * @throws QuorateException UNAUTHENTICATED, or PERMISSION_DENIED for a cookie that another site's
   *     page may have sent along
   */
  public Principal caller(HttpServerRequest request) {
    String authorization = request.getHeader(HttpHeaders.AUTHORIZATION);
    if (authorization != null) {
      return authenticator.authenticate(authorization);
    }
    Optional<String> cookie = SessionCookie.tokenOf(request);
    return authenticator.authenticate(cookie.map(token -> "Bearer " + token).orElse(null));
  }

  /**
   * The verified caller, who has this permission.
   *
   * @throws QuorateException as {@link #caller} and {@link #authorize}
   */
  public Principal require(HttpServerRequest request, Permission permission) {
    Principal principal = caller(request);
    if (principal.isStaff() && permission != Permission.CLUSTER_VIEW) {
      catalogCheck.run();
    }
    authorize(principal, permission);
    return principal;
  }

  /**
   * Checks that the caller has the permission.
   *
   * @throws QuorateException PERMISSION_DENIED when none of the caller's roles grants it
   */
  public static void authorize(Principal principal, Permission permission) {
    Authorizer.require(principal, permission);
  }
}
