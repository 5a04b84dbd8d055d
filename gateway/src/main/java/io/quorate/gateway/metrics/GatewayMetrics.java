package io.quorate.gateway.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.internal.v1.GatewayLoad;
import io.quorate.model.access.TokenVerifier;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.runtime.clock.ClusterClock;
import io.quorate.runtime.guard.PortGuard;
import io.quorate.runtime.link.Relays;
import io.quorate.runtime.metrics.CumulativeHistogram;
import io.quorate.runtime.metrics.LatencyCounts;
import io.quorate.runtime.metrics.Metric;
import io.quorate.runtime.metrics.MetricSource;
import io.quorate.runtime.metrics.MetricsSampler;
import io.quorate.runtime.metrics.ProcessMeters;
import io.quorate.runtime.settings.SoftwareVersion;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Every meter of the gateway, registered once, so that recording is an array access and an add:
 * nothing is looked up by name or allocated per request. Labels are closed enums: no tenant, key,
 * path or address ever becomes one, since a label that callers choose is both a leak and a way to
 * fill the memory. Thread-safe; one per process.
 */
public final class GatewayMetrics {
  private static final double[] BATCH_BUCKETS = {1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1_024};

  private static final int INSUFFICIENT_STORAGE = 507;

  /** Indexed by the status's first digit; 0: the client disconnected before the response. */
  private static final List<String> STATUS_CLASSES =
      List.of("aborted", "1xx", "2xx", "3xx", "4xx", "5xx");

  private static final Set<RouteClass> OWN_ROUTES =
      EnumSet.of(RouteClass.ADMIN, RouteClass.EVENTS, RouteClass.UI);

  private final MeterRegistry registry;
  private final QueueWaits queueWaits = new QueueWaits();
  private final EnumMap<RouteClass, RouteMeters> routes;
  private final EnumMap<BatchKind, DistributionSummary> batchOperations;
  private final EnumMap<BatchKind, Counter> batchBytes;
  private final EnumMap<QueueKind, LongAdder> queued;
  private final EnumMap<QueueKind, Counter> queueRefused;
  private final EnumMap<LoginOutcome, Counter> logins;
  private final EnumMap<ShedReason, Counter> shed;
  private final EnumMap<WatchState, LongAdder> watches;
  private final EnumMap<TokenVerifier.Check, Counter> tokens;

  /** How many watches report each halted delivery. Several event loops can report the same one. */
  private final Map<Object, Integer> haltedDeliveries = new ConcurrentHashMap<>();

  private record RouteMeters(Counter[] byStatusClass, Timer duration) {}

  public GatewayMetrics(MeterRegistry registry) {
    this.registry = registry;
    Gauge.builder("quorate.gateway.build.info", () -> 1)
        .description("Always 1, with the gateway's version as a label")
        .tag("version", SoftwareVersion.current())
        .register(registry);
    routes = forEach(RouteClass.class, this::routeMeters);
    batchOperations =
        forEach(
            BatchKind.class,
            kind ->
                DistributionSummary.builder("quorate.gateway.batch.operations")
                    .description("Operations in a batch sent to a group's leader")
                    .tag("kind", label(kind))
                    .serviceLevelObjectives(BATCH_BUCKETS)
                    .register(registry));
    batchBytes =
        counters(
            BatchKind.class,
            "quorate.gateway.batch.bytes",
            "Bytes of the batches sent to groups' leaders",
            "kind");
    queued =
        gauges(
            QueueKind.class,
            "quorate.gateway.queue.depth",
            "Requests that wait, over all event loops",
            "queue");
    queueRefused =
        counters(
            QueueKind.class,
            "quorate.gateway.queue.refused",
            "Requests rejected because a queue was full",
            "queue");
    logins =
        counters(
            LoginOutcome.class,
            "quorate.gateway.logins",
            "Attempts to sign in or to renew a session",
            "outcome");
    shed =
        counters(
            ShedReason.class,
            "quorate.gateway.requests.shed",
            "Requests rejected because their tenant had reached a limit",
            "limit");
    watches =
        gauges(
            WatchState.class,
            "quorate.gateway.watches",
            "Open watches, over all event loops",
            "state");
    tokens = forEach(TokenVerifier.Check.class, this::tokenCounter);
    Gauge.builder("quorate.gateway.halted.deliveries", haltedDeliveries::size)
        .description("Halted deliveries with an instance at this gateway")
        .register(registry);
  }

  /** Creates the sampler of these meters; admin, event and UI requests are left out. */
  MetricsSampler sampler() {
    return new MetricsSampler(MetricSource.GATEWAY, System::currentTimeMillis)
        .rate(Metric.REQUESTS, () -> answered(status -> true))
        .rate(Metric.ERRORS, () -> answered(status -> status == STATUS_CLASSES.indexOf("5xx")))
        .quantile(Metric.READ_P50_MS, 0.5, () -> durations(RouteClass.KV_READ))
        .quantile(Metric.READ_P99_MS, 0.99, () -> durations(RouteClass.KV_READ))
        .quantile(Metric.WRITE_P50_MS, 0.5, () -> durations(RouteClass.KV_WRITE))
        .quantile(Metric.WRITE_P99_MS, 0.99, () -> durations(RouteClass.KV_WRITE))
        .gauge(Metric.WATCHES, this::openWatches);
  }

  /** The watches of all event loops, each of which counts its own once a second. */
  public long openWatches() {
    return watches.values().stream().mapToLong(LongAdder::sum).sum();
  }

  private double answered(IntPredicate statusClass) {
    double total = 0;
    for (Map.Entry<RouteClass, RouteMeters> route : routes.entrySet()) {
      for (int i = 0; i < STATUS_CLASSES.size(); i++) {
        if (statusClass.test(i) && !OWN_ROUTES.contains(route.getKey())) {
          total += route.getValue().byStatusClass()[i].count();
        }
      }
    }
    return total;
  }

  private CumulativeHistogram durations(RouteClass route) {
    return CumulativeHistogram.of(of(routes, route).duration());
  }

  /** Records a finished request; status 0 when the client disconnected before the response. */
  public void request(RouteClass route, int status, long nanos) {
    RouteMeters meters = of(routes, route);
    int statusClass = statusClass(status);
    boolean known = statusClass > 0 && statusClass < meters.byStatusClass().length;
    meters.byStatusClass()[known ? statusClass : 0].increment();
    meters.duration().record(nanos, TimeUnit.NANOSECONDS);
  }

  /** Whether a status reports a failure of the cluster. */
  public static boolean isError(int status) {
    return statusClass(status) == 5;
  }

  /** A write over quota gets 507, which is not a failure of the cluster, so it counts as 4xx. */
  private static int statusClass(int status) {
    return status == INSUFFICIENT_STORAGE ? 4 : status / 100;
  }

  /** Records a batch that was sent to a leader. */
  public void batch(BatchKind kind, int operations, int bytes) {
    of(batchOperations, kind).record(operations);
    of(batchBytes, kind).increment(bytes);
  }

  /** Requests that joined (positive) or left (negative) a queue. */
  public void queued(QueueKind kind, int change) {
    of(queued, kind).add(change);
  }

  /** Counts a request that was rejected because a queue was full. */
  public void queueRefused(QueueKind kind) {
    of(queueRefused, kind).increment();
  }

  public void login(LoginOutcome outcome) {
    of(logins, outcome).increment();
  }

  /** Counts a request that was shed because its tenant had reached a limit. */
  public void shed(ShedReason reason) {
    of(shed, reason).increment();
  }

  /** Counts watches that entered (positive) or left (negative) a state. */
  public void watches(WatchState state, int change) {
    of(watches, state).add(change);
  }

  /** Counts a watch that has begun (1) or ceased (-1) to report a delivery as halted. */
  public void haltedDelivery(Object delivery, int change) {
    haltedDeliveries.merge(delivery, change, (old, more) -> old + more == 0 ? null : old + more);
  }

  public void token(TokenVerifier.Check check) {
    of(tokens, check).increment();
  }

  private RouteMeters routeMeters(RouteClass route) {
    Counter[] counters =
        STATUS_CLASSES.stream()
            .map(status ->
                Counter.builder("quorate.gateway.requests")
                    .description("Requests completed, by kind of route and class of status")
                    .tags("route", label(route), "status", status)
                    .register(registry))
            .toArray(Counter[]::new);
    Timer duration =
        Timer.builder("quorate.gateway.request.duration")
            .description("From a request's headers to the end of its response")
            .tag("route", label(route))
            .serviceLevelObjectives(LatencyCounts.bounds())
            .register(registry);
    return new RouteMeters(counters, duration);
  }

  private <K extends Enum<K>> EnumMap<K, Counter> counters(
      Class<K> type, String name, String description, String tag) {
    return forEach(
        type,
        value ->
            Counter.builder(name)
                .description(description)
                .tag(tag, label(value))
                .register(registry));
  }

  private <K extends Enum<K>> EnumMap<K, LongAdder> gauges(
      Class<K> type, String name, String description, String tag) {
    return forEach(
        type,
        value -> {
          LongAdder count = new LongAdder();
          Gauge.builder(name, count, LongAdder::sum)
              .description(description)
              .tag(tag, label(value))
              .register(registry);
          return count;
        });
  }

  /** Returns an enum value's label in metrics, logs and traces. */
  public static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private Counter tokenCounter(TokenVerifier.Check check) {
    return Counter.builder("quorate.gateway.tokens")
        .description("Bearer tokens checked: known from the cache, verified, or rejected")
        .tag(
            "result",
            switch (check) {
              case CACHED -> "hit";
              case VERIFIED -> "miss";
              case REJECTED -> "refused";
            })
        .register(registry);
  }

  private static <K extends Enum<K>, V> EnumMap<K, V> forEach(Class<K> type, Function<K, V> make) {
    EnumMap<K, V> meters = new EnumMap<>(type);
    for (K key : type.getEnumConstants()) {
      meters.put(key, make.apply(key));
    }
    return meters;
  }

  /** Never null: {@link #forEach} filled the map. */
  private static <K extends Enum<K>, V> V of(EnumMap<K, V> meters, K key) {
    return Objects.requireNonNull(meters.get(key));
  }

  /**
   * Registers gauges for a certificate's expiry, and for whether its files are unusable.
   *
   * @param use the certificate's purpose: one of a few fixed labels
   */
  public void certificate(String use, LiveCredentials credentials) {
    ProcessMeters.bindCertificate(registry, credentials, "use", use);
  }

  /** Exports the open connections, and the limits on connections and watches. */
  public void load(Supplier<GatewayLoad> load) {
    Gauge.builder("quorate.gateway.connections", () -> load.get().getConnections())
        .description("Open connections of clients")
        .register(registry);
    Gauge.builder("quorate.gateway.connections.limit", () -> load.get().getMaxConnections())
        .description("The most connections that the gateway admits")
        .register(registry);
    Gauge.builder("quorate.gateway.watches.limit", () -> load.get().getMaxWatches())
        .description("The most watches that the gateway admits")
        .register(registry);
  }

  /** Exports the connections that are not admitted at once. */
  public void admission(PortGuard guard) {
    Gauge.builder("quorate.gateway.connections.waiting", guard::waiting)
        .description("New connections that wait for their handshake to begin")
        .register(registry);
    FunctionCounter.builder("quorate.gateway.connections.rejected", guard, PortGuard::rejected)
        .description("Connections closed because the gateway was full, or they had waited too long")
        .register(registry);
  }

  /** Exports the number of broken links. */
  public void links(Relays relays) {
    ProcessMeters.bindLinks(registry, relays);
  }

  public void clock(ClusterClock clock) {
    ProcessMeters.bindClockSkew(registry, clock);
  }

  public void catalogAge(LongSupplier ageMs) {
    ProcessMeters.bindCatalogAge(registry, ageMs);
  }

  public void reloads(Supplier<String> rejection) {
    ProcessMeters.bindReloads(registry, rejection);
  }

  /** The tenants' waiting times, which the nodes export. */
  public QueueWaits queueWaits() {
    return queueWaits;
  }
}
