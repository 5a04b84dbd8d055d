package io.quorate.gateway.etcd;

import io.opentelemetry.api.trace.Span;
import io.quorate.etcd.v3.AuthenticateRequest;
import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.auth.SecretSignIn;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.etcd.auth.Callers;
import io.quorate.gateway.etcd.auth.TenantIndex;
import io.quorate.gateway.etcd.rpc.CallTransport;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.etcd.rpc.Responses;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.kv.DeletionJob;
import io.quorate.gateway.kv.TxnRoute;
import io.quorate.gateway.lease.LeaseOperations;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.gateway.problem.CorrelationId;
import io.quorate.gateway.quota.DelayingAdmission;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.trace.Traces;
import io.quorate.gateway.watch.WatchHub;
import io.quorate.model.audit.RangeDeletionJournal;
import io.quorate.proto.vertx.NettyChannels;
import io.quorate.runtime.grpc.GrpcRequests;
import io.quorate.runtime.guard.GuardedConnection;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.common.GrpcStatus;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Routes the requests of the etcd port: gRPC, the JSON gateway and the probes. One per event loop.
 */
public final class EtcdPort implements Handler<HttpServerRequest> {
  private static final String AUTHENTICATE = "/etcdserverpb.Auth/Authenticate";

  /** Patroni and APISIX choose one of these by the version; older clients use the others. */
  private static final Pattern JSON_ROOT = Pattern.compile("/v3(?:beta|alpha)?/(.*)");

  private final Parts parts;
  private final EtcdProbes probes;
  private final Callers callers;
  private final UserService users;
  private final CallAdmission admission;

  private final Map<String, Endpoint<?>> byGrpcPath = new HashMap<>();
  private final Map<String, Endpoint<?>> byJsonPath = new HashMap<>();
  private final Set<Responses> streams = new HashSet<>();
  private boolean isClosed;

  /**
   * What the port shares with the native API on its event loop.
   *
   * @param requests the buffer budget of request bodies
   * @param isReady whether the gateway is ready
   */
  public record Parts(
      DataPlane plane,
      TxnRoute transactions,
      LeaseOperations leases,
      WatchHub watches,
      RangeDeletionJournal journal,
      DeletionJob deletionJobs,
      BufferBudget requests,
      DelayingAdmission limits,
      CatalogSource catalogs,
      CatalogClient catalog,
      AuditTrail trail,
      SecretSignIn signIn,
      GatewayMetrics metrics,
      Traces traces,
      BooleanSupplier isReady) {}

  public EtcdPort(EtcdConfig config, Parts parts, Clock clock) {
    DataPlane plane = parts.plane();
    TenantIndex tenants = new TenantIndex(parts.catalogs());
    this.parts = parts;
    TenantStore store = new TenantStore(plane);
    this.callers =
        new Callers(
            tenants,
            parts.catalog(),
            parts.signIn().tokens(),
            parts.metrics(),
            config.anonymousTenant(),
            clock);
    this.probes = new EtcdProbes(callers, store, parts.isReady());
    this.users = new UserService(parts.catalog(), parts.signIn(), callers);
    this.admission =
        new CallAdmission(
            plane, store, callers, parts.limits(), parts.requests(), parts.watches().budget());
    Ranges ranges = new Ranges(store, plane);
    KeyService kv =
        new KeyService(
            store, ranges, plane, parts.transactions(), parts.journal(), parts.deletionJobs());
    LeaseService leases = new LeaseService(store, parts.leases(), plane);
    List<Endpoint<?>> all = new ArrayList<>();
    kv.bind(all);
    leases.bind(all);
    new WatchStream.Shared(store, parts.watches(), parts.limits(), config.progressMs()).bind(all);
    RenumberedKeys renumbered = new RenumberedKeys(ranges, parts.catalogs());
    new QueueService(kv, ranges, leases, parts.watches(), renumbered).bind(all);
    new ClusterService(store, tenants, config).bind(all);
    new SnapshotService(ranges, parts.trail(), clock).bind(all);
    users.bind(all);
    new RoleService(parts.catalog(), users).bind(all);
    for (Endpoint<?> endpoint : all) {
      byGrpcPath.put(endpoint.grpcPath(), endpoint);
      endpoint.jsonPaths().forEach(path -> byJsonPath.put(path, endpoint));
    }
  }

  /**
   * Signs a new connection in if it has a valid certificate. An API server opens connections to all
   * of its endpoints, and some of them get no request for minutes.
   */
  public void opened(HttpConnection connection) {
    if (!connection.isSsl() || !NettyChannels.isHttp2(connection)) {
      return;
    }
    // A client without a valid certificate learns the reason from its first request.
    callers
        .identify(connection)
        .onSuccess(caller -> {
          if (NettyChannels.of(connection).isOpen()
              && parts.limits().connect(caller.tenantId(), connection)) {
            GuardedConnection.of(connection).identified();
          }
        });
  }

  @Override
  public void handle(HttpServerRequest request) {
    Exchange exchange = new Exchange(request, CorrelationId.next());
    exchange.preventCaching();
    String path = Objects.requireNonNullElse(request.path(), "");
    if (GrpcRequests.isCall(request)) {
      boolean isSignIn = path.equals(AUTHENTICATE);
      if (!isSignIn) {
        HeaderTables.shrinkFor(request);
      }
      serve(exchange, byGrpcPath.get(path), isSignIn);
    } else if (!probes.serve(exchange, path)) {
      Matcher route = JSON_ROOT.matcher(path);
      String name =
          route.matches() && request.method().equals(HttpMethod.POST) ? route.group(1) : "";
      serve(exchange, byJsonPath.get(name), name.equals("auth/authenticate"));
    }
  }

  private void serve(Exchange exchange, @Nullable Endpoint<?> endpoint, boolean isSignIn) {
    boolean isStream = endpoint != null && !endpoint.shape().hasOneResponse();
    CallTransport transport =
        new CallTransport(exchange, isStream, parts.plane().dispatcher().timer());
    Responses responses = transport.responses();
    measure(transport, endpoint == null ? RouteClass.AUTH : endpoint.kind());
    if (EtcdProbes.GRPC_CHECK.equals(exchange.request().path())) {
      probes.check(transport);
    } else if (isSignIn) {
      // Go's client signs in to resume a stream, and gives its watches up after "no leader".
      responses.mapErrors(
          error -> EtcdError.NO_LEADER.matches(error) ? EtcdError.resumable(error, false) : error);
      transport.receiveSmall(
          AuthenticateRequest.getDefaultInstance(),
          request -> users.authenticate(transport, request).onSuccess(responses::end),
          () -> responses.fail(EtcdError.USER_EMPTY.exception()));
    } else if (endpoint == null) {
      GrpcStatus status = responses.takesParts() ? GrpcStatus.UNIMPLEMENTED : GrpcStatus.NOT_FOUND;
      responses.fail(
          EtcdException.own(status, "this port serves etcd's v3 API, which has no such method"));
    } else if (isClosed && endpoint.shape() != Endpoint.Shape.UNARY) {
      responses.fail(EtcdError.STOPPED.exception());
    } else {
      if (endpoint.shape() != Endpoint.Shape.UNARY) {
        streams.add(responses);
        responses.whenOver(() -> streams.remove(responses));
      }
      admission.serve(transport, endpoint);
    }
  }

  private void measure(CallTransport transport, RouteClass kind) {
    long begunNanos = System.nanoTime();
    Span span = parts.traces().begin(transport.request(), kind);
    Responses responses = transport.responses();
    responses.whenOver(() -> {
      parts.metrics().request(kind, responses.status(), System.nanoTime() - begunNanos);
      if (span != null) {
        Traces.end(span, responses.status());
      }
    });
  }

  /** Ends the streams and the waits for locks, which would block a shutdown. */
  public Future<?> close() {
    isClosed = true;
    return stopStreams(connection -> true);
  }

  /** Ends those on some connections; completes when they have sent their last messages. */
  public Future<?> stopStreams(Predicate<HttpConnection> isLeaving) {
    return Future.join(
        streams.stream().filter(stream -> isLeaving.test(stream.connection())).toList().stream()
            .map(stream -> stream.stop(EtcdError.STOPPED.exception()))
            .toList());
  }
}
