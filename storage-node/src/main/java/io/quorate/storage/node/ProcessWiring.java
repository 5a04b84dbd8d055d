package io.quorate.storage.node;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.model.catalog.CatalogAge;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.runtime.clock.ClusterClock;
import io.quorate.runtime.settings.LiveConfig;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.identity.ClockFile;
import io.quorate.storage.platform.identity.CopyOrigin;
import io.quorate.storage.platform.identity.DataDirectory;
import io.quorate.storage.platform.identity.NodeIdentity;
import io.quorate.storage.platform.identity.StoreLocation;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.quorate.storage.service.machine.NodeAuthority;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** What all parts of a node share: configuration, data directory, event loops and timers. */
final class ProcessWiring {
  final long startedAtMs = System.currentTimeMillis();

  /** Distinguishes this process from another one that has a copy of its data directory. */
  final String processId = UUID.randomUUID().toString();

  /** The configuration at the start. Reloadable values are read from {@link #live}. */
  final NodeConfig config;

  final LiveConfig<NodeConfig> live;
  final String nodeId;
  final DataDirectory directory;
  final StoreLocation storeLocation;
  final CopyOrigin origin;
  final ClockFile clockFile;
  final ClusterClock clock;
  final MemoryBudget memory;
  final Vertx vertx;
  final Optional<LiveCredentials> tls;
  final CatalogFeed feed;
  final NodeAuthority authority;
  final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  final ScheduledExecutorService scheduler =
      Executors.newScheduledThreadPool(2, new DefaultThreadFactory("housekeeping", true));

  /** Saves small files, so that a disk that hangs takes no thread of the housekeeping. */
  final ScheduledExecutorService fileSaver =
      Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("file-saver", true));

  /** Once set, it cancels long operations, such as writing or loading snapshots. */
  final AtomicBoolean stopping = new AtomicBoolean();

  ProcessWiring(LiveConfig<NodeConfig> live, DataDirectory directory, StoreLocation storeLocation) {
    this.live = live;
    this.config = live.get();
    this.nodeId = config.node().id();
    this.directory = directory;
    this.authority = new NodeAuthority(live, System.getenv());
    this.storeLocation = storeLocation;
    this.feed =
        new CatalogFeed(
            new CatalogAge(config.cluster().maxCatalogAgeMs(), System::nanoTime),
            view -> directory.identity().mayFollow(view));
    this.clockFile = new ClockFile(directory.path());
    this.clock =
        new ClusterClock(System::currentTimeMillis, MonotonicClock::nowMs, clockFile.read());
    this.origin = CopyOrigin.open(directory, config.node().advertise().toString(), startedAtMs);
    feed.distrustKeysBefore(origin::clonedAtMs, origin::isFirstStart);
    long budgetBytes = config.node().memoryBudgetBytes();
    this.memory = budgetBytes == 0 ? MemoryBudget.ofHeap() : new MemoryBudget(budgetBytes);
    this.vertx =
        Vertx.vertx(
            new VertxOptions()
                .setPreferNativeTransport(true)
                // On a busy machine, startup blocks a loop for seconds: don't log stack traces.
                .setWarningExceptionTime(1)
                .setWarningExceptionTimeUnit(TimeUnit.MINUTES)
                .setEventLoopPoolSize(config.node().eventLoops()));
    this.tls = config.tls().map(files -> LiveCredentials.ofSection(vertx, "tls", files));
    tls.ifPresent(own -> live.beforeReload(next -> own.requireLoadable("tls")));
    live.beforeReload(authority::checkReload);
  }

  /** Empty until the first catalog, which is published a moment before its id is recorded. */
  String clusterId() {
    String recorded = directory.identity().clusterId();
    return recorded.isEmpty() ? feed.tenants().view().getCluster().getClusterId() : recorded;
  }

  void saveEverySecond(String what, Runnable save) {
    new RepeatedTask(what, save).start(fileSaver, 1_000, 1_000);
  }

  void everySecond(String what, long firstAfterSeconds, Runnable task) {
    new RepeatedTask(what, task).start(scheduler, firstAfterSeconds * 1_000, 1_000);
  }

  /** Builds this node's record from its configuration. */
  NodeRecord nodeRecord() {
    NodeIdentity identity = directory.identity();
    return NodeRecord.newBuilder()
        .setFormatLevel(FormatLevel.SUPPORTED.number())
        .setNodeId(identity.nodeId())
        .setIncarnation(identity.incarnation())
        .setAddress(config.node().advertise().toString())
        .setMetricsAddress(config.node().metricsListen().toString())
        .setZone(config.node().zone())
        .build();
  }
}
