package io.quorate.gateway.auth;

import io.quorate.proto.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.Optional;

/**
 * Authenticates a request by bearer token or the UI's session cookie, and authorizes it. One per
 * event loop.
 */
public record Access(Authenticator authenticator) {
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
    authorize(principal, permission);
    return principal;
  }

  /**
   * Checks that the caller has the permission.
   *
   * @throws QuorateException PERMISSION_DENIED when none of the caller's roles grants it
   */
  public static void authorize(Principal principal, Permission permission) {
    if (!principal.has(permission)) {
      throw ErrorCode.PERMISSION_DENIED.error(
          "your roles do not allow this; it needs a role such as " + permission.roleNames());
    }
  }
}
