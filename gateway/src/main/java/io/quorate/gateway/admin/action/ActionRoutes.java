package io.quorate.gateway.admin.action;

import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.AdminRoute;
import io.quorate.client.admin.Tagged;
import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.catalog.RevocationProgress;
import io.quorate.gateway.http.Bodies;
import io.quorate.gateway.http.BoundedBody;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.JsonResponse;
import io.quorate.gateway.http.RequestReader;
import io.quorate.gateway.problem.CorrelationId;
import io.quorate.gateway.trace.TracedRequest;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.model.access.Principal;
import io.quorate.proto.admin.AdminAction;
import io.quorate.proto.admin.AdminAction.Location;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.admin.Member;
import io.quorate.proto.auth.Permission;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mounts admin API routes from the declarations of their request records. The caller is authorized
 * before the request is parsed, actions outside the catalog are written to the audit log, and
 * responses are uncached JSON. One per event loop.
 *
 * @param onChange called after each action that is neither a read nor a dry run
 */
public record ActionRoutes(
    Router router,
    Access access,
    AuditTrail trail,
    RevocationProgress revocations,
    Runnable onChange) {
  private static final Logger log = LoggerFactory.getLogger(ActionRoutes.class);

  /** Parameters that a verb can follow, after a colon. */
  private static final Pattern WITH_VERBS = Pattern.compile("\\{(tenant|node|group|job|backup)}|:");

  /**
   * An authorized request and its caller.
   *
   * @param outcome takes further details for the audit line with the action's result
   */
  public record Call<Q extends AdminRequest<?>>(
      Q request, Principal caller, Actor actor, AuditEvent.Builder outcome) {
    public Call(Q request, Principal caller, Actor actor) {
      this(request, caller, actor, AuditEvent.newBuilder());
    }

    /** Makes a change of the catalog, or only checks it if this request is a dry run. */
    public Future<CatalogChanged> submit(CatalogClient client, CatalogChange.Builder change) {
      return request.dryRun() ? client.dryRun(actor, change) : client.change(actor, change);
    }

    /** Returns a handler that audits the failure of this request's plan, unless it is a dry run. */
    public Handler<Throwable> auditRejection(AuditTrail trail, String action, String target) {
      return reason -> {
        if (!request.dryRun()) {
          trail.rejected(actor, action, target, reason);
        }
      };
    }
  }

  /** Starts a change of the catalog with the conditions from a request's headers. */
  public static CatalogChange.Builder conditional(
      @Nullable String ifMatch, @Nullable String ifNoneMatch) {
    return CatalogChange.newBuilder()
        .setIfMatch(Objects.requireNonNullElse(ifMatch, ""))
        .setIfAbsent(ifNoneMatch != null);
  }

  /** Serves all requests of a type. */
  public <R, Q extends AdminRequest<R>> void serve(
      Class<Q> type, Function<Call<Q>, Future<R>> handler) {
    AdminRoute declared = AdminAction.of(type).route();
    serve(
        type,
        (call, context) -> IdleTimeouts.suspendDuring(handler.apply(call), context.request()),
        (context, response) -> send(context, declared, response));
  }

  private <R, Q extends AdminRequest<R>> void serve(
      Class<Q> type,
      BiFunction<Call<Q>, RoutingContext, Future<R>> handler,
      BiConsumer<RoutingContext, R> respond) {
    AdminAction<R> action = AdminAction.of(type);
    Permission permission = action.permission();
    Route route = route(action.method(), action.path());
    boolean isRead = action.method().equals("GET");
    route.handler(context -> {
      TracedRequest traced = TracedRequest.of(context.request());
      if (traced != null) {
        traced.nameAction(action.name());
      }
      Principal caller = access.require(context.request(), permission);
      Q request = RequestReader.read(type, action, context);
      Actor actor = RequestOrigin.of(context).actor(caller);
      Call<Q> call =
          new Call<>(request, caller, traced == null ? actor : traced.propagateTo(actor));
      Future<R> done =
          action.route().audit().isEmpty() || request.dryRun()
              ? handler.apply(call, context)
              : trail.recorded(
                  event(action, context, call.actor()),
                  call.outcome(),
                  () -> handler.apply(call, context));
      if (!isRead && !request.dryRun()) {
        done = done.onComplete(ended -> onChange.run());
        if (RevocationHeader.isOf(action)) {
          done =
              done.compose(response ->
                  RevocationHeader.add(context.response(), revocations, caller.isStaff())
                      .map(response));
        }
      }
      done.onComplete(
          response -> respond.accept(context, response), failure -> fail(context, failure));
    });
  }

  /**
   * Serves requests whose response is a file, which the handler writes. When that fails after the
   * first byte, the client sees a broken transfer.
   */
  public <Q extends AdminRequest<byte[]>> void serveFile(
      Class<Q> type, BiFunction<Call<Q>, HttpServerRequest, Future<byte[]>> handler) {
    serve(type, (call, context) -> handler.apply(call, context.request()), (context, sent) -> {});
  }

  /**
   * Serves requests whose body may be larger than {@link BoundedBody} reads. The caller is
   * authorized first, and the body counts against its tenant's share of a budget.
   */
  public <R, Q extends AdminRequest<R>> void serveBytes(
      Class<Q> type, Bodies bodies, int maxBytes, Function<Call<Q>, Future<R>> handler) {
    AdminAction<R> action = AdminAction.of(type);
    route(action.method(), action.path())
        .handler(context -> {
          Exchange exchange = new Exchange(context.request(), CorrelationId.of(context));
          exchange.letIn(access.require(context.request(), action.permission()).tenantId());
          bodies.read(exchange, maxBytes, body -> context.put(RequestReader.BYTES, body).next());
          context.request().resume();
        });
    serve(
        type,
        (call, context) -> {
          Future<R> done = handler.apply(call);
          bodies.retain(
              call.caller().tenantId(), context.<byte[]>get(RequestReader.BYTES).length, done);
          return done;
        },
        (context, response) -> send(context, action.route(), response));
  }

  private static void fail(RoutingContext context, Throwable failure) {
    if (context.response().headWritten()) {
      log.warn(
          "download aborted request={} error={}", CorrelationId.of(context), failure.toString());
      Exchange.abort(context.response());
    } else {
      context.fail(failure);
    }
  }

  /**
   * Creates the route. A custom verb after a colon needs a regular expression: Vert.x would parse
   * it as a parameter, or as part of the name before it.
   */
  private Route route(String method, String path) {
    HttpMethod of = HttpMethod.valueOf(method);
    return WITH_VERBS.matcher(path).find()
        ? router.routeWithRegex(of, path.replaceAll("\\{(\\w+)}", "(?<$1>[^/:]+)"))
        : router.route(of, path.replaceAll("\\{(\\w+)}", ":$1"));
  }

  /**
   * Builds the audit event. Its target is the first path parameter, such as {@code group/g1}. If
   * that is a tenant, the tenant's own audit log gets the line too. Further path parameters are
   * details.
   */
  private static AuditEvent event(AdminAction<?> action, RoutingContext context, Actor actor) {
    AuditEvent.Builder event =
        AuditEvent.newBuilder().setActor(actor).setAction(action.route().audit());
    List<Member> named = action.membersIn(Location.PATH);
    if (!named.isEmpty()) {
      String name = named.get(0).name();
      event.setTarget(name + "/" + context.pathParam(name));
      if (name.equals("tenant")) {
        event.setTenant(context.pathParam(name));
      }
      for (Member further : named.subList(1, named.size())) {
        event
            .addDetailsBuilder()
            .setName(further.name())
            .setValue(context.pathParam(further.name()));
      }
    }
    return event.build();
  }

  private static void send(RoutingContext context, AdminRoute route, @Nullable Object response) {
    if (response == null) {
      context
          .response()
          .setStatusCode(route.status())
          .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
          .end();
      return;
    }
    if (response instanceof Tagged tagged && tagged.etag() != null) {
      context.response().putHeader(HttpHeaders.ETAG, tagged.etag());
    }
    Object whole = response instanceof List<?> items ? Map.of("items", items) : response;
    JsonResponse.send(context, route.status(), json(whole));
  }

  public static Buffer json(Object response) {
    return Buffer.buffer(ApiJson.encode(response).toByteArray());
  }
}
