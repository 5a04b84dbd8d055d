package io.quorate.gateway.routing;

import io.quorate.gateway.upstream.UpstreamOptions;
import io.quorate.internal.v1.CatalogLease;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.WatchCatalogRequest;
import io.quorate.model.catalog.CatalogAge;
import io.quorate.model.catalog.CatalogDeltas;
import io.quorate.model.catalog.CatalogOrder;
import io.quorate.model.catalog.ClusterIds;
import io.quorate.model.catalog.SourceRotation;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.GrpcTrailers;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.AlignedTimer;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.runtime.admission.MachineList;
import io.quorate.runtime.admission.PeerAdmission;
import io.quorate.runtime.admission.Verdict;
import io.quorate.runtime.discovery.Discovery;
import io.quorate.runtime.discovery.NodeSource;
import io.quorate.runtime.discovery.SourceAnswer;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the catalog current through one Catalog/Watch stream to any node. When the stream ends, it
 * is retried at the next node after a backoff; when the catalog is suspected to be stale or has
 * grown old, at once. The last catalog stays in use meanwhile, until it expires.
 *
 * <p>One per process. Its streams live on one event loop; readers on all threads see what is
 * published through one volatile field.
 */
public final class CatalogWatcher implements CatalogSource, CurrentRouting {
  private static final Logger log = LoggerFactory.getLogger(CatalogWatcher.class);

  private static final String REMOVED =
      "this gateway's machine was removed from the cluster. Use another gateway, and stop this one."
          + " To add the machine again, run quorate join there with a new token";

  private static final int MIN_BACKOFF_MS = 50;
  private static final int MAX_BACKOFF_MS = 2_000;

  /**
   * Timeout for a node to accept the stream and send the first catalog. It doubles after each round
   * over all nodes: on a busy machine, new connections only add to the load.
   */
  private static final int CONNECT_TIMEOUT_MS = 1_000;

  private static final int MAX_TIMEOUT_DOUBLINGS = 4;

  /** Minimum interval between reconnects caused by a suspected stale catalog. */
  private static final long SUSPICION_NANOS = 250_000_000;

  private static final long MAX_CATALOG_BYTES = 64L << 20;

  private record Published(CatalogView view, TenantDirectory tenants, RoutingTable table) {}

  private final Discovery discovery;
  private final UpstreamOptions options;
  private final Context context;
  private final GrpcClient client;
  private final CatalogAge age;
  private final NodeRefusals refusals = new NodeRefusals();
  private volatile @Nullable Published published;
  private volatile boolean streaming;
  private volatile boolean isRemoved;
  private final Promise<Void> removal = Promise.promise();

  // The fields below are used on the event loop only.
  private @Nullable Attempt attempt;
  private long timer = -1;
  private long ageTimer = -1;
  private final SourceRotation rotation;
  private boolean wasStale;
  private int failures;
  private int next;
  private long suspectedAtNanos;
  private boolean closed;
  private boolean needsWholeView;

  /** Binds to the caller's event loop, or to a new one. */
  public CatalogWatcher(
      Vertx vertx, UpstreamOptions options, List<NodeSource> seeds, CatalogAge age) {
    this.age = age;
    this.rotation = new SourceRotation(age);
    this.options = options;
    this.context = vertx.getOrCreateContext();
    this.discovery = new Discovery(context, seeds);
    this.client = options.grpcClient(vertx, MAX_CATALOG_BYTES);
    this.next =
        ThreadLocalRandom.current()
            .nextInt(
                seeds.stream().allMatch(seed -> seed.fixed().isPresent())
                    ? Math.max(1, seeds.size())
                    : SourceAnswer.MAX_ADDRESSES);
    this.suspectedAtNanos = System.nanoTime() - SUSPICION_NANOS;
  }

  public void start() {
    context.runOnContext(_ -> {
      ageTimer =
          AlignedTimer.setPeriodic(context.owner(), SourceRotation.CHECK_MS, id -> checkAge());
      connect();
    });
  }

  /** Whether the catalog may lack changes that should have arrived by now. */
  public boolean stale() {
    return !age.isWithin(CatalogAge.PROMISED_MS);
  }

  /** Whether the catalog is older than the operator allows. */
  public boolean expired() {
    Published now = published;
    return now != null && age.isExpired(now.view());
  }

  /** This gateway's lease on its catalog, without its name. */
  public CatalogLease.Builder lease() {
    Published now = published;
    return age.lease(now == null ? CatalogView.getDefaultInstance() : now.view());
  }

  /** Completes when the catalog or a node says that this gateway's machine was removed. */
  public Future<Void> removal() {
    return removal.future();
  }

  /**
   * Present, with a remedy, after the {@link #removal}, and while the only nodes that respond
   * belong to another cluster.
   */
  public Optional<String> orphaned() {
    if (isRemoved) {
      return Optional.of(REMOVED);
    }
    return refusals.isOrphaned() ? Optional.of(NodeRefusals.ORPHANED) : Optional.empty();
  }

  @Override
  public List<String> refusals() {
    return refusals.reasons();
  }

  @Override
  public Optional<CatalogAge> age() {
    return Optional.of(age);
  }

  @Override
  public void requireUnexpired() {
    Optional<String> orphaned = orphaned();
    if (orphaned.isPresent()) {
      throw ErrorCode.UNAVAILABLE.error(orphaned.get());
    }
    Published now = published;
    if (now != null) {
      age.requireUnexpired(now.view());
    }
  }

  @Override
  public CatalogView current() {
    return require().view();
  }

  @Override
  public TenantDirectory tenants() {
    return require().tenants();
  }

  @Override
  public RoutingTable table() {
    return require().table();
  }

  /** Whether a catalog has been received, which is required to serve requests. */
  public boolean loaded() {
    return published != null;
  }

  /** Whether a catalog stream to a node is currently open. */
  public boolean streaming() {
    return streaming;
  }

  @Override
  public void suspectStale() {
    context.runOnContext(_ -> {
      long now = System.nanoTime();
      if (!closed && now - suspectedAtNanos >= SUSPICION_NANOS) {
        suspectedAtNanos = now;
        log.debug("catalog may be stale, connecting to another node");
        connect();
      }
    });
  }

  /** Closes the stream; completes when no more of this watcher's code will run. */
  public Future<Void> close() {
    Promise<Void> done = Promise.promise();
    context.runOnContext(_ -> {
      closed = true;
      context.owner().cancelTimer(ageTimer);
      stop();
      client.close().onComplete(done);
    });
    return done.future();
  }

  private Published require() {
    Published now = published;
    if (now == null) {
      throw ErrorCode.UNAVAILABLE.error(
          refusals.reasons().isEmpty()
              ? "this gateway has not reached a storage node yet"
              : "this gateway has no catalog, because storage nodes reject it; /readyz on its metrics port says why");
    }
    return now;
  }

  private void checkAge() {
    Published known = published;
    if (known == null || isRemoved) {
      return;
    }
    boolean isStale = age.ms() > CatalogAge.PROMISED_MS && CatalogAge.isReliableIn(known.view());
    if (isStale && !wasStale) {
      log.warn(
          "catalog is stale, no reachable node has contact with a quorum of meta age_ms={}",
          age.ms());
    } else if (wasStale && !isStale) {
      log.info("catalog is current again");
    }
    wasStale = isStale;
    if (streaming && rotation.shouldLeave(known.view().getNodesCount())) {
      connect();
    }
  }

  private void removed() {
    if (!isRemoved) {
      isRemoved = true;
      stop();
      log.error("not ready, draining: {}", REMOVED);
      removal.complete();
    }
  }

  private void connect() {
    stop();
    if (isRemoved) {
      return;
    }
    rotation.connecting();
    List<HostPort> candidates = candidates();
    if (candidates.isEmpty()) {
      connectLater(MIN_BACKOFF_MS); // The seeds are still being resolved.
      return;
    }
    refusals.connecting(candidates);
    HostPort address = candidates.get(Math.floorMod(next++, candidates.size()));
    Attempt begun = new Attempt(address);
    attempt = begun;
    begun.open(CONNECT_TIMEOUT_MS << Math.min(failures / candidates.size(), MAX_TIMEOUT_DOUBLINGS));
  }

  private void connectLater(int delayMs) {
    stop();
    timer = context.owner().setTimer(delayMs, _ -> connect());
  }

  /** Cancels the current attempt, or the backoff before the next one. */
  private void stop() {
    context.owner().cancelTimer(timer);
    streaming = false;
    Attempt over = attempt;
    attempt = null;
    if (over != null && over.stream != null) {
      over.stream.cancel();
    }
  }

  /** One stream from one node, until it ends or is superseded. */
  private final class Attempt {
    private final HostPort address;
    private final CatalogDeltas deltas;
    private @Nullable GrpcClientRequest<WatchCatalogRequest, CatalogView> stream;
    private long requestedAtNanos;

    /** Whether the view of this stream is the published one, so that its age applies. */
    private boolean isPublished = true;

    Attempt(HostPort address) {
      this.address = address;
      Published known = published;
      this.deltas = new CatalogDeltas(known == null || needsWholeView ? null : known.view());
    }

    void open(int timeoutMs) {
      context
          .owner()
          .setTimer(
              timeoutMs,
              _ -> {
                // An unresponsive node must not block the gateway's startup.
                if (!streaming || published == null) {
                  lost("no catalog within " + timeoutMs + " ms");
                }
              });
      client
          .request(address.socketAddress(), Methods.CATALOG_WATCH.client())
          .compose(this::subscribe)
          .onComplete(this::receive, failure -> lost(failure.getMessage()));
    }

    private Future<GrpcClientResponse<WatchCatalogRequest, CatalogView>> subscribe(
        GrpcClientRequest<WatchCatalogRequest, CatalogView> request) {
      if (attempt != this) {
        request.cancel();
        return Future.failedFuture("superseded");
      }
      stream = request;
      streaming = true;
      options.identify(request.headers());
      requestedAtNanos = System.nanoTime();
      return request.send(deltas.request());
    }

    private void receive(GrpcClientResponse<WatchCatalogRequest, CatalogView> response) {
      String nodesCluster = response.headers().get(ClusterIds.HEADER);
      String verdict = response.headers().get(PeerAdmission.HEADER);
      if (nodesCluster != null || verdict != null) {
        GrpcTrailers rejection = new GrpcTrailers(response.headers(), response.headers());
        refused(
            rejection.error(ErrorCode.UNAVAILABLE).detail(),
            nodesCluster != null && !nodesCluster.equals(ClusterIds.NONE));
      }
      if (Verdict.REMOVED.name().equals(verdict)) {
        removed();
      }
      response.errorHandler(error -> lost("stream reset: " + error));
      response.exceptionHandler(failure -> lost(failure.getMessage()));
      response.endHandler(
          _ -> lost("ended with " + response.status() + " " + response.statusMessage()));
      response.handler(this::receive);
    }

    private void receive(CatalogView message) {
      if (attempt != this) {
        return;
      }
      Published known = published;
      String clusterId = message.getCluster().getClusterId();
      if (known != null
          && message.hasCluster()
          && !clusterId.equals(known.view().getCluster().getClusterId())) {
        // Nodes of releases up to 0.6.0 serve any gateway that has the credentials.
        refused("this node belongs to cluster " + clusterId, true);
        return;
      }
      refusals.served();
      if (message.hasConfirmation()) {
        failures = 0;
        rotation.replied();
        if (isPublished) {
          age.timeOf(message.getConfirmation(), requestedAtNanos).ifPresent(age::confirm);
          age.confirmRevision(message.getConfirmation().getRevision());
        }
        return;
      }
      CatalogView view;
      try {
        view = deltas.decode(message);
      } catch (IllegalArgumentException e) {
        needsWholeView = true;
        lost(e.getMessage());
        return;
      }
      needsWholeView = false;
      failures = 0;
      publish(view, address);
      Published now = published;
      isPublished = now != null && CatalogOrder.haveSameContent(view, now.view());
    }

    private void refused(String reason, boolean isOfAnotherCluster) {
      if (attempt == this) {
        refusals.refused(address, reason, isOfAnotherCluster);
        lost(reason);
      }
    }

    private void lost(@Nullable String reason) {
      if (attempt == this) {
        log.info("no catalog stream from {}: {}", address, reason);
        int backoff = Math.min(MAX_BACKOFF_MS, MIN_BACKOFF_MS << Math.min(failures++, 6));
        connectLater(backoff / 2 + ThreadLocalRandom.current().nextInt(backoff / 2 + 1));
      }
    }
  }

  private void publish(CatalogView view, HostPort from) {
    Published before = published;
    if (before != null && !CatalogOrder.isNewer(view, before.view())) {
      return;
    }
    MachineList machines = options.machines().list();
    try {
      TenantDirectory tenants =
          (before == null ? TenantDirectory.EMPTY : before.tenants()).next(view);
      RoutingTable table = RoutingTable.of(tenants);
      options.cluster().bind(view.getCluster().getClusterId());
      options.machines().follow(view);
      published = new Published(view, tenants, table);
    } catch (IllegalArgumentException e) {
      log.error("node {} sent a catalog that can't be used; the old one stays", from, e);
      return;
    }
    log.info("catalog revision {}, epoch {}, from {}", view.getRevision(), view.getEpoch(), from);
    // Nodes don't reject a connection from before an adoption, whose certificate has another name.
    if (!options.machines().list().content().equals(machines.content())
        && options
            .tls()
            .map(LiveCredentials::certificate)
            .filter(options.machines()::isRemoved)
            .isPresent()) {
      removed();
    }
  }

  /** The nodes of the catalog, and the seeds in case all of those are gone. */
  private List<HostPort> candidates() {
    Published known = published;
    Set<HostPort> addresses = new LinkedHashSet<>();
    if (known != null) {
      addresses.addAll(known.table().nodes().values());
    }
    addresses.addAll(discovery.addresses());
    return new ArrayList<>(addresses);
  }
}
