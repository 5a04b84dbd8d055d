package io.quorate.gateway.admin.health;

import static io.quorate.gateway.admin.action.NodeFanOut.DEADLINE_MS;

import io.quorate.client.admin.Finding;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.health.LastingImpairment;
import io.quorate.model.health.StatusPoll;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.jvm.StandardStreams;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Polls the status of all nodes in parallel, under one short deadline: a dead node makes the view
 * partial, never late. Concurrent callers on all event loops share one round, whose result is
 * cached for half a second or until the catalog changes, so load on the nodes does not grow with
 * the number of viewers. Thread-safe; one per process.
 */
public final class ClusterProbe {
  /** Allows for a node client that reports its own timeout a little late. */
  private static final long GRACE_MS = 50;

  private static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final Duration RECENT = Duration.ofSeconds(5);

  private final Vertx vertx;
  private final Clock clock;
  private final AtomicReference<@Nullable Round> latest = new AtomicReference<>();
  private volatile @Nullable ClusterView seen;

  public ClusterProbe(Vertx vertx, Clock clock) {
    this.vertx = vertx;
    this.clock = clock;
  }

  /** One round of status requests; {@code endedAtNanos} is set before the result is. */
  private static final class Round {
    final Promise<ClusterView> result = Promise.promise();
    final long catalogRevision;
    volatile boolean ended;
    volatile long endedAtNanos;

    Round(long catalogRevision) {
      this.catalogRevision = catalogRevision;
    }

    boolean isStale(long newestRevision) {
      return catalogRevision < newestRevision
          || (ended && System.nanoTime() - endedAtNanos > MAX_AGE_NANOS);
    }
  }

  /**
   * Returns a cluster view cached for at most half a second, on the caller's event loop.
   *
   * @param nodes the caller's own connections, used if this call starts a new round
   * @return fails with UNAVAILABLE until the first catalog is loaded
   */
  public Future<ClusterView> view(CatalogSource catalogs, NodeClient nodes) {
    Context caller = vertx.getOrCreateContext();
    Promise<ClusterView> onCaller = Promise.promise();
    round(catalogs, nodes).onComplete(ended -> caller.runOnContext(here -> onCaller.handle(ended)));
    return onCaller.future();
  }

  /**
   * Returns the last view if it is at most a few seconds old, so that it can be shown with its age
   * while a new round is in flight.
   */
  public Optional<ClusterView> recent() {
    ClusterView last = seen;
    // The view is from the future if the clock was set back.
    boolean recent =
        last != null
            && Duration.between(Instant.parse(last.checkedAt()), clock.instant())
                    .abs()
                    .compareTo(RECENT)
                < 0;
    return recent ? Optional.ofNullable(last) : Optional.empty();
  }

  /** Invalidates the cached round, so that the next view reflects a change made just now. */
  public void forget() {
    latest.set(null);
  }

  private Future<ClusterView> round(CatalogSource catalogs, NodeClient nodes) {
    CatalogView catalog;
    try {
      catalog = catalogs.current();
    } catch (QuorateException notYet) {
      return Future.failedFuture(notYet);
    }
    Round known = latest.get();
    if (known != null && !known.isStale(catalog.getRevision())) {
      return known.result.future();
    }
    Round mine = new Round(catalog.getRevision());
    if (!latest.compareAndSet(known, mine)) {
      return round(catalogs, nodes);
    }
    ask(catalog, nodes)
        .map(observation -> ClusterView.assess(observation, ownFindings(catalogs, nodes)))
        .onSuccess(view -> {
          if (latest.get() == mine) { // A newer round may have finished first.
            seen = view;
          }
        })
        .onComplete(ended -> {
          mine.endedAtNanos = System.nanoTime();
          mine.ended = true;
          mine.result.handle(ended);
        });
    return mine.result.future();
  }

  private static List<Finding> ownFindings(CatalogSource catalogs, NodeClient nodes) {
    List<Finding> findings = new ArrayList<>(LinkAssessment.ofGateway(nodes.brokenLinks()));
    catalogs
        .age()
        .flatMap(age -> CatalogAssessment.assess(age, catalogs.current()))
        .ifPresent(findings::add);
    if (StandardStreams.blockedMs() >= LastingImpairment.MIN_MS) {
      findings.add(
          new Finding(
              FindingCollector.WARNING,
              "log_blocked",
              "gateway",
              "the log output of this gateway is blocked",
              LastingImpairment.LOG_REMEDY));
    }
    return findings;
  }

  private Future<ClusterObservation> ask(CatalogView catalog, NodeClient nodes) {
    StatusRequest request =
        StatusRequest.newBuilder().setLeaderChanges(true).setGateways(true).build();
    StatusPoll poll =
        new StatusPoll(
            clock,
            DEADLINE_MS,
            nodeId ->
                nodes
                    .call(nodeId, Methods.NODE_STATUS, request, DEADLINE_MS)
                    .timeout(DEADLINE_MS + GRACE_MS, TimeUnit.MILLISECONDS)
                    .toCompletionStage());
    return Future.fromCompletionStage(poll.round(Memberships.nodeIds(catalog)))
        .map(answers -> new ClusterObservation(clock.instant(), catalog, answers));
  }
}
