package io.quorate.gateway.catalog;

import io.quorate.client.admin.RevocationRequests.UnconfirmedServers;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CatalogLease;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.model.catalog.CatalogAge;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the servers that may still accept rights which the catalog has ended. Every such change
 * alters the catalog's view, so these are the servers that have an older view and a lease on it.
 * One per event loop.
 */
public final class RevocationProgress {
  /** Longer than the interval of the gateways' reports. */
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long NODE_TIMEOUT_MS = 700;
  private static final long FIRST_PAUSE_MS = 10;
  private static final long MAX_PAUSE_MS = 200;
  private static final StatusRequest LEASES =
      StatusRequest.newBuilder().setLeasesOnly(true).build();
  private static final ListCatalogRequest REVISION =
      ListCatalogRequest.newBuilder().setPrefix(CatalogKeys.EPOCH).setViewRevision(true).build();

  private final NodeClient nodes;
  private final CatalogSource catalogs;
  private final CatalogCalls calls;
  private Supplier<CatalogLease.Builder> own =
      () ->
          CatalogLease.newBuilder()
              .setRevision(Long.MAX_VALUE)
              .setRemainingMs(CatalogAge.DEFAULT_MAX_MS);

  RevocationProgress(NodeClient nodes, CatalogSource catalogs, CatalogCalls calls) {
    this.nodes = nodes;
    this.catalogs = catalogs;
    this.calls = calls;
  }

  /** Sets the source of this gateway's lease, which is newer than its last report. */
  public void servedBy(Supplier<CatalogLease.Builder> gateway) {
    own = gateway;
  }

  /**
   * Waits up to two seconds for all servers, and returns those that remain.
   *
   * @param revision of the catalog; null for the current one
   * @param showsNames false for tenants, who must not learn the cluster's hosts
   */
  public Future<UnconfirmedServers> await(@Nullable Long revision, boolean showsNames) {
    FormatLevel.SAFE_DEFAULTS.require(catalogs.current(), "confirming a revocation");
    long untilNanos = System.nanoTime() + WAIT_NANOS;
    Future<Long> wanted =
        revision == null
            ? calls.read(Methods.CATALOG_LIST, REVISION).map(ListCatalogResponse::getViewRevision)
            : Future.succeededFuture(revision);
    return wanted.compose(at ->
        poll(at, untilNanos, FIRST_PAUSE_MS)
            .map(leases ->
                new UnconfirmedServers(
                    at,
                    leases.stream()
                        .map(lease -> showsNames ? name(lease) : "a " + kind(lease))
                        .toList(),
                    leases.stream().mapToLong(CatalogLease::getRemainingMs).max().orElse(0))));
  }

  private Future<List<CatalogLease>> poll(long revision, long untilNanos, long pauseMs) {
    List<String> nodeIds = Memberships.nodeIds(catalogs.current());
    // A node that fails to reply has confirmed nothing.
    List<Future<NodeStatus>> replies =
        nodeIds.stream()
            .map(nodeId ->
                nodes
                    .call(nodeId, Methods.NODE_STATUS, LEASES, NODE_TIMEOUT_MS)
                    .timeout(NODE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .otherwise(NodeStatus.getDefaultInstance()))
            .toList();
    return Future.all(replies)
        .map(
            all -> unconfirmed(revision, nodeIds, own.get().setIsGateway(true).build(), all.list()))
        .compose(leases ->
            leases.isEmpty() || System.nanoTime() - untilNanos > 0
                ? Future.succeededFuture(leases)
                : Objects.requireNonNull(Vertx.currentContext())
                    .owner()
                    .timer(pauseMs, TimeUnit.MILLISECONDS)
                    .compose(_ -> poll(revision, untilNanos, Math.min(2 * pauseMs, MAX_PAUSE_MS))));
  }

  /** Merges the nodes' reports. A node of which nothing is known may have a whole lease. */
  static List<CatalogLease> unconfirmed(
      long revision, List<String> nodeIds, CatalogLease own, Collection<NodeStatus> replies) {
    Map<String, CatalogLease> leases = new TreeMap<>(Map.of(key(own), own));
    replies.stream()
        .flatMap(reply -> reply.getCatalogLeasesList().stream())
        .forEach(lease -> leases.merge(key(lease), lease, RevocationProgress::newest));
    for (String nodeId : nodeIds) {
      CatalogLease whole =
          CatalogLease.newBuilder().setServer(nodeId).setRemainingMs(own.getRemainingMs()).build();
      leases.putIfAbsent(key(whole), whole);
    }
    return leases.values().stream()
        .filter(lease -> lease.getRevision() < revision && lease.getRemainingMs() > 0)
        .toList();
  }

  private static CatalogLease newest(CatalogLease one, CatalogLease other) {
    return one.toBuilder()
        .setRevision(Math.max(one.getRevision(), other.getRevision()))
        .setRemainingMs(Math.max(one.getRemainingMs(), other.getRemainingMs()))
        .build();
  }

  private static String key(CatalogLease lease) {
    return name(lease) + " " + lease.getGatewayId();
  }

  private static String name(CatalogLease lease) {
    return kind(lease) + " " + lease.getServer();
  }

  private static String kind(CatalogLease lease) {
    return lease.getIsGateway() ? "gateway" : "node";
  }
}
