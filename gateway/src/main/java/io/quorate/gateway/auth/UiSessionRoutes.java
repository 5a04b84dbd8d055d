package io.quorate.gateway.auth;

import io.quorate.client.admin.Schema;
import io.quorate.gateway.auth.SessionTokens.Issued;
import io.quorate.gateway.auth.SessionTokens.Session;
import io.quorate.gateway.auth.SignIn.Credentials;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.http.RequestReader;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes for the admin UI's session: an ordinary session whose access token is in a cookie. One per
 * event loop.
 */
record UiSessionRoutes(
    SignIn signIn,
    SessionTokens tokens,
    Access access,
    SignOnRoutes signOn,
    CatalogSource catalogs) {
  private static final Logger log = LoggerFactory.getLogger(UiSessionRoutes.class);

  void mount(Router router) {
    router.post("/ui/session").handler(this::start);
    router.post("/ui/session/refresh").handler(this::prolong);
    router.post("/ui/session/sso").handler(this::startByProvider);
    router.post("/ui/session/switch").handler(this::switchTenant);
    router.get("/ui/session").handler(this::show);
    router.delete("/ui/session").handler(this::end);
  }

  /** A sign-in, which first changes the password if it has a new one. */
  private record Start(
      @Schema(maxLength = Credentials.MAX_TENANT_LENGTH) String tenant,
      String username,
      @Schema(maxLength = Credentials.MAX_PASSWORD_LENGTH) String password,
      @Schema(maxLength = Credentials.MAX_PASSWORD_LENGTH) @Nullable String newPassword) {}

  private void start(RoutingContext context) {
    SessionCookie.requireUi(context.request());
    Start start = RequestReader.read(Start.class, context);
    Credentials claimed = new Credentials(start.tenant(), start.username(), start.password());
    RequestOrigin origin = RequestOrigin.of(context);
    String chosen = start.newPassword();
    answer(
        context,
        chosen == null
            ? signIn.byPassword(claimed, origin)
            : signIn.byNewPassword(claimed, chosen, origin));
  }

  private void startByProvider(RoutingContext context) {
    SessionCookie.requireUi(context.request());
    answer(context, signOn.finishCode(context).map(SignOnRoutes.Started::session));
  }

  /** Replaces the session by one in another tenant. */
  private void switchTenant(RoutingContext context) {
    SessionCookie.requireUi(context.request());
    Principal caller = access.authenticator().authenticate("Bearer " + cookie(context));
    String tenant = RequestReader.read(TenantSwitch.Request.class, context).tenant();
    RequestOrigin origin = RequestOrigin.of(context);
    answer(
        context,
        signIn
            .switches()
            .start(caller, tokens.readUiAccess(cookie(context)), tenant, origin)
            .compose(session -> logout(caller, origin).map(session)));
  }

  private static String cookie(RoutingContext context) {
    return SessionCookie.tokenOf(context.request())
        .orElseThrow(
            () -> ErrorCode.UNAUTHENTICATED.error("the request has no session cookie; sign in"));
  }

  private void prolong(RoutingContext context) {
    RequestReader.requireNoInput(context);
    answer(context, signIn.byUiToken(cookie(context), RequestOrigin.of(context)));
  }

  private void answer(RoutingContext context, Future<Session> signedIn) {
    AuthRoutes.send(context, signedIn.map(session -> cookieResponse(context.request(), session)));
  }

  private JsonObject cookieResponse(HttpServerRequest request, Session session) {
    Issued issued = tokens.uiAccess(session);
    SessionCookie.set(request, issued.token(), issued.expiresInSeconds());
    return new JsonObject()
        .put("subject", session.username())
        .put("tenant", session.tenant())
        .put("cluster", clusterName())
        .put("roles", new JsonArray(session.roles()))
        .put("expires_in", issued.expiresInSeconds())
        .put("session_expires_at", Instant.ofEpochSecond(session.endsAtSeconds()).toString());
  }

  private String clusterName() {
    return catalogs.current().getCluster().getName();
  }

  /**
   * Reports whether the caller is signed in. Called on each page load, so neither case is an error.
   */
  private void show(RoutingContext context) {
    RequestReader.requireNoInput(context);
    SessionCookie.requireUi(context.request());
    AuthRoutes.send(
        context,
        caller(context)
            .map(caller ->
                signIn
                    .switches()
                    .withTenants(
                        caller,
                        AuthRoutes.describe(caller)
                            .put("signed_in", true)
                            .put("cluster", clusterName())))
            .orElseGet(() -> Future.succeededFuture(new JsonObject().put("signed_in", false))));
  }

  /**
   * Logs out. The cookie is always cleared, which is all that the UI can do; the session is revoked
   * too, unless the cluster is unreachable.
   */
  private void end(RoutingContext context) {
    RequestReader.requireNoInput(context);
    SessionCookie.requireUi(context.request());
    Optional<Principal> caller = caller(context);
    SessionCookie.clear(context.request());
    caller
        .map(known -> logout(known, RequestOrigin.of(context)))
        .orElseGet(Future::succeededFuture)
        .onComplete(ended -> context.response().setStatusCode(204).end());
  }

  /** Revokes a session whose cookie is replaced or cleared. Never fails. */
  private Future<Void> logout(Principal caller, RequestOrigin origin) {
    return signIn
        .logout(caller, false, origin)
        .onFailure(failure ->
            log.warn(
                "session not revoked at logout, it stays valid until it expires error={}",
                failure.getMessage()))
        .otherwiseEmpty();
  }

  private Optional<Principal> caller(RoutingContext context) {
    try {
      return Optional.of(access.caller(context.request()));
    } catch (QuorateException refused) {
      if (refused.code() != ErrorCode.UNAUTHENTICATED) {
        throw refused;
      }
      return Optional.empty();
    }
  }
}
