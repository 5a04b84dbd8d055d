package io.quorate.gateway.auth;

import static io.quorate.proto.error.QuorateException.invalidField;

import io.quorate.client.admin.AccessToken;
import io.quorate.client.admin.GrantInfo;
import io.quorate.client.admin.KeyGrant;
import io.quorate.client.admin.Schema;
import io.quorate.gateway.audit.SignInJournal;
import io.quorate.gateway.auth.SessionTokens.Issued;
import io.quorate.gateway.auth.SessionTokens.Session;
import io.quorate.gateway.auth.SignIn.Credentials;
import io.quorate.gateway.catalog.AuthorityCalls;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.catalog.DisplayNameReader;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.http.JsonResponse;
import io.quorate.gateway.http.RawQuery;
import io.quorate.gateway.http.RequestReader;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.issuer.SingleSignOn;
import io.quorate.gateway.issuer.TokenExchange;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.LoginOutcome;
import io.quorate.gateway.problem.ProblemException;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.routing.DataLineage;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.KeyRanges;
import io.quorate.model.access.Principal;
import io.quorate.model.access.TokenVerifier;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyRange;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Routes for login, token refresh, logout and whoami. Only the public keys may be cached. One per
 * event loop.
 */
public final class AuthRoutes implements RouteModule {
  /** RFC 8693. */
  private static final String TOKEN_EXCHANGE = "urn:ietf:params:oauth:grant-type:token-exchange";

  private static final String ACCESS_TOKEN_TYPE = "urn:ietf:params:oauth:token-type:access_token";

  private final Vertx vertx;
  private final CatalogSource catalogs;
  private final Access access;
  private final SessionTokens tokens;
  private final SignIn signIn;
  private final ApiKeySignIn apiKeys;
  private final ExternalSignIn external;
  private final SignOnRoutes signOn;
  private final UnverifiedLimit waitingKeys = new UnverifiedLimit();
  private final UnverifiedLimit waitingTokens = new UnverifiedLimit();

  /**
   * The routes of one event loop.
   *
   * @param passwords shared by all event loops
   * @param throttle shared by all event loops
   */
  public AuthRoutes(
      Vertx vertx,
      CatalogSource catalogs,
      CatalogClient client,
      PasswordVerifier passwords,
      SignInThrottle throttle,
      AuthConfig config,
      Access access,
      Clock clock,
      GatewayMetrics metrics) {
    this.vertx = vertx;
    this.catalogs = catalogs;
    this.access = access;
    this.tokens =
        new SessionTokens(
            new TokenVerifier(catalogs::current, () -> clock.millis() / 1_000, check -> {}),
            new TokenSigner(vertx, catalogs, config.masterKeys()),
            clock,
            config.lifetimes());
    SignInJournal journal = new SignInJournal(vertx, catalogs, client);
    this.signIn = new SignIn(client, passwords, throttle, tokens, journal, clock, metrics);
    this.apiKeys = new ApiKeySignIn(client, catalogs, throttle, journal, clock);
    TokenExchange exchange = new TokenExchange(vertx, catalogs, clock, config.issuers());
    this.signOn =
        new SignOnRoutes(
            new SingleSignOn(vertx, catalogs, exchange, config.issuers(), clock), signIn, tokens);
    this.external = new ExternalSignIn(exchange, journal, clock);
  }

  @Override
  public void mount(Router router) {
    router.post("/v1/auth/login").handler(this::login);
    router.post("/v1/auth/token").handler(this::token).failureHandler(TokenRequest::failed);
    router.post("/v1/auth/password").handler(this::changePassword);
    router.post("/v1/auth/logout").handler(this::logout);
    router.get("/v1/auth/whoami").handler(this::whoami);
    router.get("/v1/auth/display-name").handler(this::displayName);
    router.get("/v1/auth/api-key").handler(new ApiKeyLabelRoute(access, signIn.catalog())::handle);
    router.get("/.well-known/jwks.json").handler(this::jwks);
    signOn.mount(router);
    signIn.switches().mount(router, access);
    new UiSessionRoutes(signIn, tokens, access, signOn, catalogs).mount(router);
  }

  /**
   * Issues a token that lets a staff member read all keys of a tenant, and nothing else. It is
   * revoked with the session that requested it.
   */
  public AccessToken readToken(TenantRecord tenant, Principal staff) {
    Issued issued =
        tokens.access(
            new Session(
                tenant.getName(),
                tenant.getTenantId(),
                Principal.SYSTEM_TENANT + "/" + staff.subject(),
                List.of(Role.READER.id()),
                staff.sessionId(),
                staff.generation(),
                Long.MAX_VALUE,
                staff.basis()));
    return new AccessToken(issued.token(), issued.expiresInSeconds());
  }

  /**
   * Creates the sign-in of the etcd port.
   *
   * @param idleMs how long its tokens stay valid without being used
   */
  public SecretSignIn secretSignIn(int idleMs) {
    return new SecretSignIn(vertx, signIn, apiKeys, idleMs);
  }

  /** Creates the route of machines, whose joins start sessions. */
  public RouteModule machineRoute(NodeClient nodes) {
    return new MachineRoute(new AuthorityCalls(catalogs, nodes), signIn);
  }

  /** A request to change a password, authenticated by the old or a one-time password. */
  private record PasswordChange(
      @Schema(maxLength = Credentials.MAX_TENANT_LENGTH) String tenant,
      String username,
      @Schema(maxLength = Credentials.MAX_PASSWORD_LENGTH) String password,
      @Schema(maxLength = Credentials.MAX_PASSWORD_LENGTH) String newPassword) {}

  private record LogoutRequest(boolean everywhere) {}

  private void login(RoutingContext context) {
    Credentials claimed = RequestReader.read(Credentials.class, context);
    answer(context, signIn.byPassword(claimed, RequestOrigin.of(context)));
  }

  private void changePassword(RoutingContext context) {
    PasswordChange change = RequestReader.read(PasswordChange.class, context);
    Credentials claimed = new Credentials(change.tenant(), change.username(), change.password());
    answer(context, signIn.byNewPassword(claimed, change.newPassword(), RequestOrigin.of(context)));
  }

  private void token(RoutingContext context) {
    TokenRequest request = TokenRequest.read(context);
    RequestOrigin origin = RequestOrigin.of(context);
    switch (request.grantType()) {
      case "refresh_token" -> {
        String token = required("refresh_token", request.refreshToken());
        answer(context, signIn.byRefreshToken(token, origin));
      }
      case "api_key" -> answerKey(context, required("api_key", request.apiKey()));
      case "client_credentials" ->
          answerKey(context, required("client_secret", request.secret(context.request())));
      case TOKEN_EXCHANGE -> {
        String token = required("subject_token", request.subjectToken()).strip();
        Optional<String> tenant = Optional.ofNullable(request.tenant());
        Future<Session> exchanged =
            waitingTokens.run(
                origin.address(),
                () -> external.byToken(token, tenant, origin, signIn.exchangeCheck()));
        send(
            context,
            accessOnly(exchanged).map(json -> json.put("issued_token_type", ACCESS_TOKEN_TYPE)));
      }
      default ->
          throw new ProblemException(
              ErrorCode.INVALID_ARGUMENT,
              "'grant_type' must be 'refresh_token', 'api_key', 'client_credentials' or '"
                  + TOKEN_EXCHANGE
                  + "'",
              JsonObject.of("error", "unsupported_grant_type"));
    }
  }

  private void answerKey(RoutingContext context, String key) {
    RequestOrigin origin = RequestOrigin.of(context);
    send(context, accessOnly(waitingKeys.run(origin.address(), () -> apiKeys.byKey(key, origin))));
  }

  private static String required(String name, @Nullable String value) {
    if (value == null) {
      throw invalidField(name, "is missing");
    }
    return value;
  }

  private void answer(RoutingContext context, Future<Session> signedIn) {
    send(context, signedIn.map(tokens::sessionResponse));
  }

  /** No refresh token: the client presents its API key or external token again. */
  private Future<JsonObject> accessOnly(Future<Session> signedIn) {
    signedIn.onComplete(ended -> signIn.count(LoginOutcome.ACCEPTED, ended));
    return signedIn.map(tokens::accessResponse);
  }

  private void logout(RoutingContext context) {
    Principal caller = access.caller(context.request());
    boolean everywhere = RequestReader.read(LogoutRequest.class, context).everywhere();
    signIn
        .logout(caller, everywhere, RequestOrigin.of(context))
        .onComplete(ended -> context.response().setStatusCode(204).end(), context::fail);
  }

  private void whoami(RoutingContext context) {
    RequestReader.requireNoInput(context);
    Principal caller = access.caller(context.request());
    String dataId = new DataLineage(catalogs.tenants(), caller.tenantId()).id();
    JsonObject identity = describe(caller).put("data_id", dataId);
    if (!caller.customRoles().isEmpty()) {
      JsonArray grants = new JsonArray();
      addGrants(grants, true, caller.data().read());
      addGrants(grants, false, caller.data().write());
      identity.put("grants", grants);
    }
    send(context, signIn.switches().withTenants(caller, identity));
  }

  private void displayName(RoutingContext context) {
    Principal caller = access.caller(context.request());
    String user =
        required("user", RawQuery.parse(context.request().uri(), Set.of("user")).text("user"));
    send(
        context,
        new DisplayNameReader(signIn.catalog(), caller.tenantId())
            .poll(user)
            .map(found ->
                found.map(name -> JsonObject.of("display_name", name)).orElseGet(JsonObject::new)));
  }

  private static void addGrants(JsonArray grants, boolean isRead, KeyRanges keys) {
    for (KeyRange range : keys.ranges()) {
      KeyGrant grant = KeyGrant.of(new GrantInfo(isRead, !isRead, range.start(), range.end()));
      grants.add(new JsonObject(ApiJson.encode(grant).toStringUtf8()));
    }
  }

  static JsonObject describe(Principal caller) {
    return new JsonObject()
        .put("subject", caller.subject())
        .put("tenant", caller.tenant())
        .put("roles", new JsonArray(List.copyOf(caller.roleNames())))
        .put("expires_at", Instant.ofEpochSecond(caller.expiresAtSeconds()).toString());
  }

  private void jwks(RoutingContext context) {
    context
        .response()
        .putHeader(HttpHeaders.CONTENT_TYPE, "application/json")
        .putHeader(HttpHeaders.CACHE_CONTROL, "public, max-age=300")
        .end(Jwks.of(catalogs.current()).toBuffer());
  }

  static void send(RoutingContext context, Future<JsonObject> response) {
    response.onComplete(
        json -> JsonResponse.send(context, 200, json.toBuffer()),
        failure -> {
          ThrottledException.setRetryAfter(failure, context.response());
          context.fail(failure);
        });
  }
}
