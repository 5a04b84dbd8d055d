package io.quorate.storage.service.metrics;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MetricsReply;
import io.quorate.internal.v1.MetricsRequest;
import io.quorate.internal.v1.MetricsSample;
import io.quorate.internal.v1.SampleRequest;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.runtime.metrics.IntervalSample;
import io.quorate.runtime.metrics.MetricSource;
import io.quorate.runtime.metrics.MetricsHistory;
import io.quorate.runtime.metrics.MetricsSampler;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.client.PeerCalls;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Service;
import io.vertx.grpc.server.GrpcServer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps and serves the time series of the whole cluster. Each node samples itself, and each member
 * of {@code meta} collects the samples of all nodes into a history of its own. That needs no quorum
 * and writes nothing to a disk, so it works during an outage and delays no request. A member copies
 * the intervals that it has missed from the others, so the history survives a rolling restart.
 * Thread-safe.
 */
public final class MetricsService implements Service {
  private static final Logger LOG = LoggerFactory.getLogger(MetricsService.class);

  /**
   * Members collect this long after the nodes have sampled, which allows for their clocks' skew.
   */
  private static final long COLLECT_AFTER_MS = 1_000;

  private static final long TIMEOUT_MS = 2_000;

  private final String nodeId;

  private final CatalogFeed feed;
  private final PeerCalls peers;
  private final MetricsSampler own;
  private final TenantSampler tenants;
  private final Supplier<Map<String, float[]>> groups;
  private final Supplier<UsageTotals> usage;
  private final ScheduledExecutorService scheduler;
  private final MetricsHistory history = new MetricsHistory(System::currentTimeMillis);
  private volatile MetricsSample newest = MetricsSample.getDefaultInstance();
  private volatile List<String> unanswered = List.of();

  /**
   * Creates the service, and schedules its tasks.
   *
   * @param groups the rows of the groups that this node leads
   * @param usage that of all tenants; not settled unless this node leads {@code meta}
   */
  public MetricsService(
      String nodeId,
      CatalogFeed feed,
      PeerCalls peers,
      MetricsSampler own,
      TenantSampler tenants,
      Supplier<Map<String, float[]>> groups,
      Supplier<UsageTotals> usage,
      ScheduledExecutorService scheduler) {
    this.nodeId = nodeId;

    this.feed = feed;
    this.peers = peers;
    this.own = own;
    this.tenants = tenants;
    this.groups = groups;
    this.usage = usage;
    this.scheduler = scheduler;
    inEachStep(0, new RepeatedTask("sampling metrics", this::sample));
    inEachStep(
        COLLECT_AFTER_MS,
        new RepeatedTask("collecting metrics", () -> feed.current().ifPresent(this::collect)));
  }

  /** Follows the wall clock, and skips the steps that a pause of the process has covered. */
  private void inEachStep(long offsetMs, Runnable task) {
    long delayMs =
        MetricsHistory.STEP_MS
            - Math.floorMod(System.currentTimeMillis() - offsetMs + 10, MetricsHistory.STEP_MS)
            + 10;
    var _ =
        scheduler.schedule(
            () -> {
              // A scheduler that is shut down still runs its delayed tasks.
              if (!scheduler.isShutdown()) {
                task.run();
                inEachStep(offsetMs, task);
              }
            },
            delayMs,
            TimeUnit.MILLISECONDS);
  }

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveBlocking(server, Methods.NODE_METRICS, this::read);
    InboundCall.serveInline(server, Methods.NODE_SAMPLE_METRICS, request -> current());
    InboundCall.serveBlocking(server, Methods.NODE_BACKFILL_METRICS, history::missingFrom);
  }

  private MetricsReply read(MetricsRequest request) {
    return history.read(request.getSelector(), request.getStepMs()).toBuilder()
        .addAllUnanswered(unanswered)
        .build();
  }

  private void sample() {
    Map<String, float[]> rows = new HashMap<>(tenants.sample(usage.get(), feed.tenants()));
    rows.put(MetricSource.NODE.key(nodeId), own.sample());
    rows.putAll(groups.get());
    long nowMs = System.currentTimeMillis();
    newest = new IntervalSample(rows, nowMs).toMessage().setAtMs(nowMs).build();
  }

  /** A node that has stopped sampling shows a gap, and not its last values. */
  private MetricsSample current() {
    MetricsSample sample = newest;
    boolean isCurrent = System.currentTimeMillis() - sample.getAtMs() < 2 * MetricsHistory.STEP_MS;
    return isCurrent ? sample : MetricsSample.getDefaultInstance();
  }

  private void collect(CatalogView view) {
    List<String> members =
        Memberships.group(view, CatalogKeys.GROUP)
            .<List<String>>map(GroupRecord::getReplicasList)
            .orElse(List.of());
    if (!members.contains(nodeId)) {
      history.clear();
      return;
    }
    List<String> others = Memberships.without(Memberships.nodeIds(view), nodeId);
    Map<String, MetricsSample> samples = new ConcurrentHashMap<>(Map.of(nodeId, current()));
    CompletableFuture<?>[] calls =
        others.stream()
            .map(id ->
                peers
                    .call(
                        id,
                        Methods.NODE_SAMPLE_METRICS,
                        SampleRequest.getDefaultInstance(),
                        TIMEOUT_MS)
                    .thenAccept(sample -> samples.put(id, sample))
                    .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    Runnable record =
        new RepeatedTask(
            "recording metrics",
            () -> {
              unanswered = others.stream().filter(id -> !samples.containsKey(id)).toList();
              history.record(IntervalSample.join(samples.values(), System.currentTimeMillis()));
              backfill(
                  members.stream()
                      .filter(id -> !id.equals(nodeId) && samples.containsKey(id))
                      .toList());
            });
    // A call that fails leaves its node among the unanswered ones.
    var _ =
        CompletableFuture.allOf(calls)
            .whenCompleteAsync((done, failure) -> record.run(), scheduler);
  }

  /** Asks one of the other members in each step. */
  private void backfill(List<String> members) {
    if (members.isEmpty()) {
      return;
    }
    String member =
        members.get(
            Math.floorMod(System.currentTimeMillis() / MetricsHistory.STEP_MS, members.size()));
    var _ =
        peers
            .call(member, Methods.NODE_BACKFILL_METRICS, history.inventory(), TIMEOUT_MS)
            .thenAcceptAsync(history::backfill, scheduler)
            .exceptionally(failure -> {
              LOG.debug(
                  "metrics backfill failed, retrying at the next step node={}", member, failure);
              return null;
            });
  }
}
