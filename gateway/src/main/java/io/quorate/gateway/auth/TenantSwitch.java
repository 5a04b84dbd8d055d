package io.quorate.gateway.auth;

import io.quorate.client.admin.Schema;
import io.quorate.gateway.auth.SessionTokens.Renewal;
import io.quorate.gateway.auth.SessionTokens.Session;
import io.quorate.gateway.auth.SignIn.Credentials;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.http.RequestReader;
import io.quorate.gateway.problem.Problems;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.access.Principal;
import io.quorate.model.access.TokenVerifier;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Switches a signed-in user to another tenant, and lists the tenants that allow it. One per event
 * loop.
 */
record TenantSwitch(CatalogClient catalog, SessionTokens tokens) {
  private static final Logger log = LoggerFactory.getLogger(TenantSwitch.class);

  record Request(
      @Schema(maxLength = Credentials.MAX_TENANT_LENGTH) String tenant,
      @Schema(maxLength = TokenVerifier.MAX_LENGTH) @Nullable String refreshToken) {
    @Override
    public String toString() {
      return "Request[" + tenant + "]";
    }
  }

  void mount(Router router, Access access) {
    router
        .post("/v1/auth/switch")
        .handler(
            context -> AuthRoutes.send(context, serve(context, access.caller(context.request()))));
  }

  /** An access token is for one tenant and a short time, so it can't start a session by itself. */
  private Future<JsonObject> serve(RoutingContext context, Principal caller) {
    Request request = RequestReader.read(Request.class, context);
    String refreshToken = request.refreshToken();
    if (refreshToken == null || !ExternalAccess.isUser(caller.subject())) {
      return inCopy(caller, request.tenant()).map(tokens::accessResponse);
    }
    return start(
            caller, tokens.readRefresh(refreshToken), request.tenant(), RequestOrigin.of(context))
        .map(tokens::sessionResponse);
  }

  /**
   * Starts a session in another tenant. The caller's session continues.
   *
   * @param renewal shows that the caller holds the session, and not only one of its access tokens
   */
  Future<Session> start(Principal caller, Renewal renewal, String tenant, RequestOrigin origin) {
    FormatLevel.ACCESS_CONTROL.require(tokens.verifier().view(), "switching tenants");
    if (!renewal.sessionId().equals(caller.sessionId())) {
      throw SessionTokens.refusal();
    }
    IdentityChange.Builder change =
        IdentityChange.newBuilder().setTenant(caller.tenant()).setTenantId(caller.tenantId());
    change
        .getSwitchSessionBuilder()
        .setUsername(caller.subject())
        .setSessionId(caller.sessionId())
        .setGeneration(renewal.generation())
        .setTenant(tenant)
        .setNewSessionId(SignIn.newSessionId());
    return catalog
        .signIn(origin.actor(caller), change.build())
        .recover(Problems.on(ErrorCode.NOT_FOUND, Future.failedFuture(SessionTokens.refusal())))
        .map(started -> Session.of(tenant, started.getSession()));
  }

  /**
   * Access to a copy that the caller has restored, without a session of its own. It expires and is
   * revoked with the caller's token.
   */
  private Future<Session> inCopy(Principal caller, String name) {
    TenantRecord copy =
        tokens.verifier().view().getTenantsList().stream()
            .filter(tenant -> tenant.getName().equals(name) && tenant.getRemoveAtMs() == 0)
            .filter(tenant -> isCopyOf(caller, tenant))
            .findFirst()
            .orElseThrow(TenantSwitch::noCopy);
    return catalog
        .user(name, caller.subject())
        .map(user -> {
          if (user.map(UserRecord::getDisabled).orElse(!ExternalAccess.isUser(caller.subject()))) {
            throw noCopy();
          }
          return new Session(
              name,
              copy.getTenantId(),
              caller.subject(),
              user.<List<String>>map(UserRecord::getRolesList).orElse(List.of(Role.OWNER.id())),
              caller.sessionId(),
              caller.generation(),
              caller.expiresAtSeconds(),
              caller.basis().toBuilder()
                  .addIds(ExternalAccess.userId(copy.getTenantId(), caller.subject()))
                  .build());
        });
  }

  private static boolean isCopyOf(Principal caller, TenantRecord tenant) {
    return tenant.getRestoredBy() == caller.tenantId()
        && tenant.getRestoredFor().equals(caller.subject())
        && caller.roles().contains(Role.OWNER);
  }

  private static QuorateException noCopy() {
    return ErrorCode.PERMISSION_DENIED.error(
        "no copy with this name is yours, and other tenants need the refresh token of a single sign-on");
  }

  /**
   * Adds {@code tenants} and {@code display_name} to the description of a user of single sign-on.
   * Only these need the catalog's leader, so they are omitted while the catalog has no leader.
   */
  Future<JsonObject> withTenants(Principal caller, JsonObject description) {
    if (!ExternalAccess.isUser(caller.subject())) {
      return Future.succeededFuture(description);
    }
    String name = CatalogKeys.session(caller.tenantId(), caller.subject(), caller.sessionId());
    return catalog
        .poll(name, SessionRecord.parser())
        .onFailure(
            failure -> log.debug("tenants of a session not listed error={}", failure.getMessage()))
        .otherwise(Optional.empty())
        .map(session -> session.map(known -> describe(known, description)).orElse(description));
  }

  private JsonObject describe(SessionRecord session, JsonObject description) {
    String name = session.getExternal().getDisplayName();
    if (!name.isEmpty()) {
      description.put("display_name", name);
    }
    return description.put("tenants", new JsonArray(tenants(session)));
  }

  private List<String> tenants(SessionRecord session) {
    CatalogView view = tokens.verifier().view();
    Set<Integer> granted = new HashSet<>();
    Set<Integer> owned = new HashSet<>();
    view.getIssuersList().stream()
        .filter(issuer -> issuer.getName().equals(session.getExternal().getIssuer()))
        .flatMap(issuer -> ExternalAccess.grants(issuer, session.getExternal()))
        .forEach(grant -> {
          granted.add(grant.getTenantId());
          if (grant.getRolesList().contains(Role.OWNER.id())) {
            owned.add(grant.getTenantId());
          }
        });
    return view.getTenantsList().stream()
        .filter(tenant -> tenant.getRemoveAtMs() == 0)
        .filter(tenant ->
            granted.contains(tenant.getTenantId())
                || (owned.contains(tenant.getRestoredBy())
                    && tenant.getRestoredFor().equals(session.getUsername())))
        .map(TenantRecord::getName)
        .sorted()
        .toList();
  }
}
