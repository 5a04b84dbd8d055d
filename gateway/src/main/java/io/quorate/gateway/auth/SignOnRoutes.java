package io.quorate.gateway.auth;

import io.quorate.gateway.auth.SessionTokens.Session;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.http.JsonResponse;
import io.quorate.gateway.http.RequestReader;
import io.quorate.gateway.issuer.CodeFlow;
import io.quorate.gateway.issuer.DeviceFlow;
import io.quorate.gateway.issuer.SingleSignOn;
import io.quorate.gateway.issuer.SingleSignOn.SignedOn;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.UserRecord;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.function.Supplier;

/** Routes of single sign-on. One per event loop. */
final class SignOnRoutes {
  private final SingleSignOn providers;
  private final SignIn signIn;
  private final SessionTokens tokens;
  private final UnverifiedLimit waitingCodes = new UnverifiedLimit();

  /** A new session, and the names of all tenants of its user. */
  record Started(Session session, List<String> tenants) {}

  SignOnRoutes(SingleSignOn providers, SignIn signIn, SessionTokens tokens) {
    this.providers = providers;
    this.signIn = signIn;
    this.tokens = tokens;
  }

  void mount(Router router) {
    router.get("/v1/auth/sso").handler(this::listProviders);
    router.post("/v1/auth/sso/start").handler(this::startCode);
    router
        .post("/v1/auth/sso/finish")
        .handler(context -> AuthRoutes.send(context, finishCode(context).map(this::response)));
    router.post("/v1/auth/sso/device/start").handler(this::startDevice);
    router.post("/v1/auth/sso/device/finish").handler(this::finishDevice);
  }

  private void listProviders(RoutingContext context) {
    RequestReader.requireNoInput(context);
    JsonArray names = new JsonArray(providers.issuers().map(IssuerRecord::getName).toList());
    AuthRoutes.send(context, Future.succeededFuture(JsonObject.of("issuers", names)));
  }

  private void startCode(RoutingContext context) {
    CodeFlow.Start request = RequestReader.read(CodeFlow.Start.class, context);
    start(context, () -> providers.codeFlow().start(request));
  }

  private void startDevice(RoutingContext context) {
    DeviceFlow.Start request = RequestReader.read(DeviceFlow.Start.class, context);
    start(context, () -> providers.deviceFlow().start(request));
  }

  private void start(RoutingContext context, Supplier<Future<JsonObject>> flow) {
    RequestOrigin origin = RequestOrigin.of(context);
    AuthRoutes.send(
        context,
        waitingCodes
            .run(origin.address(), flow)
            .onFailure(failure -> signIn.journal().refused(origin.actor("", ""), failure)));
  }

  /** Starts the session of the user in the provider's response. */
  Future<Started> finishCode(RoutingContext context) {
    CodeFlow.Finish response = RequestReader.read(CodeFlow.Finish.class, context);
    RequestOrigin origin = RequestOrigin.of(context);
    return waitingCodes.run(
        origin.address(), () -> session(providers.codeFlow().finish(response), origin));
  }

  /** A pending poll is not an attempt to sign in, so it is neither counted nor audited. */
  private void finishDevice(RoutingContext context) {
    DeviceFlow.Finish request = RequestReader.read(DeviceFlow.Finish.class, context);
    RequestOrigin origin = RequestOrigin.of(context);
    Future<DeviceFlow.Poll> poll =
        waitingCodes.run(origin.address(), () -> providers.deviceFlow().finish(request));
    poll.onComplete(ended -> {
      if (ended.result() instanceof DeviceFlow.Pending pending) {
        JsonResponse.send(context, 202, JsonObject.of("status", pending.status()).toBuffer());
      } else {
        Future<SignedOn> user = poll.map(approved -> ((DeviceFlow.Approved) approved).user());
        AuthRoutes.send(context, session(user, origin).map(this::response));
      }
    });
  }

  private Future<Started> session(Future<SignedOn> verified, RequestOrigin origin) {
    Future<SignedOn> chosen = verified.compose(this::whereEnabled);
    return signIn
        .byProvider(() -> chosen, origin)
        .compose(session -> chosen.map(user -> new Started(session, user.tenants())));
  }

  /** A user who is disabled in one tenant can still enter the others by {@code any_tenant}. */
  private Future<SignedOn> whereEnabled(SignedOn user) {
    if (user.choices().size() == 1) {
      return Future.succeededFuture(user);
    }
    return signIn
        .catalog()
        .user(user.identity().tenant().getName(), user.identity().username())
        .compose(stored ->
            stored.filter(UserRecord::getDisabled).isPresent()
                ? whereEnabled(user.withoutFirst())
                : Future.succeededFuture(user));
  }

  private JsonObject response(Started started) {
    return tokens
        .sessionResponse(started.session())
        .put("tenants", new JsonArray(started.tenants()));
  }
}
