package io.quorate.gateway.server;

import static io.quorate.gateway.metrics.RouteClass.BATCH;
import static io.quorate.gateway.metrics.RouteClass.ELECTION;
import static io.quorate.gateway.metrics.RouteClass.KV_READ;
import static io.quorate.gateway.metrics.RouteClass.KV_WRITE;
import static io.quorate.gateway.metrics.RouteClass.LEASE;
import static io.quorate.gateway.metrics.RouteClass.LOCK;
import static io.quorate.gateway.metrics.RouteClass.OTHER;
import static io.quorate.gateway.metrics.RouteClass.SCAN;
import static io.quorate.gateway.metrics.RouteClass.TXN;
import static io.quorate.gateway.metrics.RouteClass.WATCH;
import static io.vertx.core.http.HttpMethod.DELETE;
import static io.vertx.core.http.HttpMethod.GET;
import static io.vertx.core.http.HttpMethod.POST;
import static io.vertx.core.http.HttpMethod.PUT;

import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.bulk.BulkRoute;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.changes.ChangesRoute;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.GrpcMethods;
import io.quorate.gateway.delivery.DeliveryMonitor;
import io.quorate.gateway.etcd.EtcdConfig;
import io.quorate.gateway.etcd.EtcdPort;
import io.quorate.gateway.fair.LoopScheduler;
import io.quorate.gateway.fair.OperationSlots;
import io.quorate.gateway.fair.SharedLimit;
import io.quorate.gateway.http.Bodies;
import io.quorate.gateway.http.BoundedBody;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RequestReader;
import io.quorate.gateway.kv.BatchRoute;
import io.quorate.gateway.kv.CompactRoute;
import io.quorate.gateway.kv.DeletionJob;
import io.quorate.gateway.kv.GrpcHistory;
import io.quorate.gateway.kv.GrpcKv;
import io.quorate.gateway.kv.HistoryRoute;
import io.quorate.gateway.kv.KeyPolls;
import io.quorate.gateway.kv.KeyUpdates;
import io.quorate.gateway.kv.KvRoutes;
import io.quorate.gateway.kv.PrefixDeletion;
import io.quorate.gateway.kv.TxnRoute;
import io.quorate.gateway.lease.GrpcLeases;
import io.quorate.gateway.lease.LeaseOperations;
import io.quorate.gateway.lease.LeaseRoutes;
import io.quorate.gateway.lock.GrpcElections;
import io.quorate.gateway.lock.GrpcLocks;
import io.quorate.gateway.lock.QueueRoutes;
import io.quorate.gateway.lock.Queues;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.quota.DelayingAdmission;
import io.quorate.gateway.quota.RateLimitAdmission;
import io.quorate.gateway.quota.TenantMeters;
import io.quorate.gateway.scan.GrpcScan;
import io.quorate.gateway.scan.ScanRoute;
import io.quorate.gateway.watch.GrpcWatch;
import io.quorate.gateway.watch.WatchHub;
import io.quorate.gateway.watch.WatchRoute;
import io.quorate.model.audit.RangeDeletionJournal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.queue.QueueName;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** All HTTP routes and gRPC services for data on one event loop, with their dependencies. */
final class DataServices {
  private final GatewayConfig.Limits limits;
  private final DataPlane plane;
  private final LeaseOperations leases;
  private final WatchHub watches;
  private final KeyPolls polls;
  private final Queues queues;
  private final CatalogClient catalog;
  private final RangeDeletionJournal deletions;
  private final TxnRoute transactions;
  private final DeletionJob deletionJobs;
  private final BufferBudget requestBudget;
  private final HealthProbes health;
  private final GrpcHealth grpcHealth;
  private final GrpcReflection reflection = new GrpcReflection();

  DataServices(
      Vertx vertx,
      GatewayConfig.Limits limits,
      Dispatcher dispatcher,
      Access access,
      TenantMeters meters,
      SharedLimit watchLimit,
      GatewayMetrics metrics,
      CatalogClient catalog,
      RangeDeletionJournal deletions,
      HealthProbes health) {
    SecureRandom random = new SecureRandom();
    long bufferedBytes = limits.bufferedBytes();
    this.limits = limits;
    this.health = health;
    this.grpcHealth = new GrpcHealth(dispatcher.timer(), health::ready);
    this.requestBudget = new BufferBudget(bufferedBytes);
    this.leases = new LeaseOperations(dispatcher, random::nextLong);
    this.plane =
        new DataPlane(
            dispatcher,
            access,
            new Bodies(vertx, requestBudget, limits.bodyTimeoutMs()),
            new BufferBudget(bufferedBytes),
            leases::requireRights,
            meters,
            new LoopScheduler(dispatcher.timer()),
            new OperationSlots(
                dispatcher.timer(), requestBudget, limits.batch().tenantOperations()),
            limits.requestTimeoutMs());
    this.catalog = catalog;
    this.deletions = deletions;
    this.deletionJobs = new DeletionJob(dispatcher, catalog, limits.prefixDeleteTimeoutMs());
    this.transactions = new TxnRoute(plane, deletions);
    this.watches =
        new WatchHub(
            dispatcher,
            plane.loop(),
            new BufferBudget(bufferedBytes),
            watchLimit,
            meters::mayReceive,
            limits.requestTimeoutMs(),
            limits.idleTimeoutMs(),
            metrics);
    new DeliveryMonitor(dispatcher, watches, metrics).start();
    this.polls = new KeyPolls(plane, watches, metrics, limits.idleTimeoutMs());
    this.queues =
        new Queues(plane, leases, watches, random::nextLong, metrics, limits.idleTimeoutMs());
  }

  /** The data routes in matching order, most frequently used first. */
  List<DataRoute> routes() {
    KvRoutes keys = new KvRoutes(plane, polls);
    BulkRoute bulk = new BulkRoute(plane);
    LeaseRoutes lease = new LeaseRoutes(leases, plane);
    QueueRoutes locks = new QueueRoutes(plane, queues, QueueName.Kind.LOCK, "/v1/locks/");
    QueueRoutes elections =
        new QueueRoutes(plane, queues, QueueName.Kind.ELECTION, "/v1/elections/");
    Consumer<Exchange> probe = exchange -> health.handle(exchange.request(), false);
    return List.of(
        DataRoute.of(KvRoutes.ROOT, KV_READ, KV_WRITE)
            .on(GET, keys::get)
            .on(PUT, keys::put)
            .on(POST, new KeyUpdates(plane)::handle)
            .on(DELETE, withoutBody(keys::delete)),
        DataRoute.of("/v1/kv", SCAN, KV_WRITE)
            .on(GET, new ScanRoute(plane)::handle)
            .on(DELETE, withoutBody(new PrefixDeletion(plane, deletions, deletionJobs)::handle)),
        DataRoute.of("/v1/history", SCAN).on(GET, new HistoryRoute(plane)::handle),
        DataRoute.of("/v1/changes", SCAN).on(GET, new ChangesRoute(plane)::handle),
        DataRoute.of("/v1/batch", BATCH).on(POST, new BatchRoute(plane)::handle),
        DataRoute.of("/v1/bulk", BATCH).on(GET, bulk::advise).on(POST, bulk::write),
        DataRoute.of("/v1/txn", TXN).on(POST, transactions::handle),
        DataRoute.of("/v1/compact", KV_WRITE)
            .on(
                POST,
                new CompactRoute(plane, catalog, deletions, limits.prefixDeleteTimeoutMs())
                    ::handle),
        DataRoute.of("/v1/watch", WATCH).on(GET, new WatchRoute(plane, watches)::handle),
        DataRoute.of(LeaseRoutes.ROOT, LEASE).on(GET, lease::list).on(POST, lease::grant),
        DataRoute.of(LeaseRoutes.ROOT + '/', LEASE)
            .on(GET, lease::show)
            .on(PUT, withoutBody(lease::keepAlive))
            .on(DELETE, withoutBody(lease::revoke)),
        DataRoute.of(locks.root(), LOCK)
            .on(GET, locks::showLock)
            .on(POST, withoutBody(locks::acquire))
            .on(DELETE, withoutBody(locks::leave)),
        DataRoute.of(elections.root(), ELECTION)
            .on(GET, elections::showElection)
            .on(POST, elections::campaign)
            .on(PUT, elections::proclaim)
            .on(DELETE, withoutBody(elections::leave)),
        DataRoute.of("/v1/locks", SCAN).on(GET, locks::list),
        DataRoute.of("/v1/elections", SCAN).on(GET, elections::list),
        DataRoute.of("/livez", OTHER).on(GET, probe),
        DataRoute.of("/readyz", OTHER).on(GET, probe));
  }

  /** Runs a write that takes no body, unless the request has one. */
  private Consumer<Exchange> withoutBody(Consumer<Exchange> write) {
    return exchange -> {
      if (!Bodies.mayFollow(exchange.request())) {
        write.accept(exchange);
        return;
      }
      var _ = plane.require(exchange, Permission.DATA_WRITE);
      plane.read(
          exchange,
          BoundedBody.MAX_BYTES,
          body -> {
            RequestReader.requireNoBody(body);
            write.accept(exchange);
          });
    };
  }

  GrpcMethods grpc() {
    GrpcMethods methods = new GrpcMethods(plane, requestBudget);
    new GrpcKv(plane, transactions).bind(methods);
    GrpcScan.bind(methods);
    new GrpcHistory(plane).bind(methods);
    new GrpcWatch(watches).bind(methods);
    new GrpcLocks(queues).bind(methods);
    new GrpcElections(queues).bind(methods);
    new GrpcLeases(leases).bind(methods);
    grpcHealth.bind(methods);
    reflection.bind(methods);
    return methods;
  }

  /** Creates the etcd port on the same data plane. */
  EtcdPort etcd(
      EtcdConfig config,
      GatewayVerticle.Shared shared,
      GatewayModules.Parts parts,
      RateLimitAdmission admission) {
    GatewayMetrics metrics = shared.modules().metrics();
    return new EtcdPort(
        config,
        new EtcdPort.Parts(
            plane,
            transactions,
            leases,
            watches,
            deletions,
            deletionJobs,
            requestBudget,
            new DelayingAdmission(shared.meters(), admission, metrics, plane.dispatcher().timer()),
            parts.catalog(),
            parts.client(),
            new AuditTrail(parts.vertx(), parts.client()),
            shared.modules().secretSignIn(parts, plane.access()),
            metrics,
            shared.traces(),
            shared.health()::ready),
        Clock.systemUTC());
  }

  /** Ends the watches on some connections. */
  void endWatches(Set<HttpConnection> connections) {
    watches.endOn(connections);
  }

  /** Ends watches, long polls and pending lock and election calls, which would block shutdown. */
  void close() {
    queues.close();
    polls.close();
    watches.close();
    grpcHealth.close();
    reflection.close();
  }
}
