package io.quorate.storage.cluster.founding;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.model.health.ClusterObservation.NodeAnswer;
import io.quorate.model.health.StatusPoll;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.storage.cluster.client.DiscoveredNodes;
import io.quorate.storage.cluster.client.PeerCalls;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.identity.DataDirectory;
import io.quorate.storage.platform.identity.NodeIdentity;
import io.quorate.storage.platform.identity.PeerIdentities;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Polls the other initial nodes while this node is empty, and applies {@link FoundingRule}. The
 * founders are recorded before {@code meta} is opened, so a founding continues after a crash.
 * Thread-safe.
 */
public final class Founding {
  private static final Logger LOG = LoggerFactory.getLogger(Founding.class);
  private static final long TICK_MS = 100;
  private static final long TIMEOUT_MS = 5_000;

  /** Nodes that are started together wait less than this, and log no warning. */
  private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long INFO_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final NodeConfig config;
  private final DataDirectory directory;
  private final PeerIdentities peers;
  private final StatusPoll poll;
  private final Supplier<DiscoveredNodes> discovered;
  private final FoundingOverride override;
  private final FoundingMarker marker;
  private final Runnable openMeta;
  private final QuietPeriod quietPeriod = new QuietPeriod();
  private volatile String reason;
  private @Nullable CompletableFuture<Map<String, NodeAnswer>> round;
  private String logged = "";
  private long loggedAtNanos = System.nanoTime() - INFO_INTERVAL_NANOS;
  private @Nullable ScheduledFuture<?> ticks;

  /**
   * Creates the founding of one node.
   *
   * @param openMeta opens this node's replica of a new group {@code meta}
   */
  public Founding(
      NodeConfig config,
      DataDirectory directory,
      PeerIdentities peers,
      PeerCalls calls,
      Supplier<DiscoveredNodes> discovered,
      Runnable openMeta) {
    this.config = config;
    this.directory = directory;
    this.peers = peers;
    this.discovered = discovered;
    this.openMeta = openMeta;
    this.override = new FoundingOverride(directory.path());
    this.marker = new FoundingMarker(config.node().id(), config.bootstrap().markerDir());
    StatusRequest request = StatusRequest.getDefaultInstance();
    this.poll =
        new StatusPoll(
            Clock.systemUTC(),
            TIMEOUT_MS,
            nodeId -> calls.call(nodeId, Methods.NODE_STATUS, request, TIMEOUT_MS));
    this.reason = config.node().id() + " has an empty data directory, and waits for its peers";
  }

  /** Why this initial node has not founded a cluster; empty once it has, or has found one. */
  public Optional<String> waitingFor() {
    return directory.identity().isEmpty() && config.initialNodes().contains(config.node().id())
        ? Optional.of(reason)
        : Optional.empty();
  }

  /** Adds what the other initial nodes decide by to this node's status. */
  public void describe(NodeStatus.Builder status) {
    status.setAddress(config.node().advertise().toString());
    peers
        .recentMember()
        .ifPresent(hello -> status.addFindings(MemberCallFinding.of(config.node().id(), hello)));
    if (waitingFor().isPresent()) {
      marker.finding().ifPresent(status::addFindings);
    }
    if (config.founders().isPresent() && status.getClusterId().isEmpty()) {
      status.putSharedSettings(DiscoveryRule.VIEW, discoveryRule().view());
    }
  }

  private DiscoveryRule discoveryRule() {
    return new DiscoveryRule(config.initialNodes(), discovered.get());
  }

  /** Runs until the node is no longer empty. A step blocks while the founders are synced. */
  public synchronized void start(ScheduledExecutorService scheduler) {
    ticks =
        scheduler.scheduleWithFixedDelay(
            new RepeatedTask("founding the cluster", this::tick),
            0,
            TICK_MS,
            TimeUnit.MILLISECONDS);
  }

  private synchronized void tick() {
    if (waitingFor().isPresent()) {
      poll();
    }
    NodeIdentity self = directory.identity();
    if (!self.isEmpty()) {
      if (config.initialNodes().contains(self.nodeId())) {
        marker.write();
      }
      // With a cluster id, only the data directory or the catalog says whether this node has meta.
      if (self.clusterId().isEmpty() && config.metaMembers().contains(self.nodeId())) {
        openMeta.run();
      }
      Objects.requireNonNull(ticks).cancel(false);
      override.delete();
    }
  }

  private void poll() {
    NodeIdentity self = directory.identity();
    CompletableFuture<Map<String, NodeAnswer>> answers = round;
    if (answers == null) {
      List<String> others =
          config.initialNodes().stream().filter(id -> !id.equals(self.nodeId())).toList();
      answers = poll.round(others);
    }
    round = answers.isDone() ? null : answers;
    if (round != null) {
      return;
    }
    FoundingRule rule = new FoundingRule(self, config.metaMembers(), override.read());
    FoundingRule.Decision decision =
        config.founders().isPresent()
            ? discoveryRule().decide(rule, answers.join(), peers.recentMember())
            : rule.decide(answers.join(), peers.recentMember());
    if (decision instanceof FoundingRule.Found && !override.exists()) {
      decision =
          marker
              .objection(answers.join().values())
              .<FoundingRule.Decision>map(rule::waiting)
              .orElse(decision);
    }
    if (config.peers().size() > 1 || config.founders().isPresent()) {
      decision = quietPeriod.apply(decision, System.nanoTime());
    }
    if (decision instanceof FoundingRule.Wait wait) {
      report(wait.reason());
    } else if (decision instanceof FoundingRule.Found found) {
      recordFounders(found.founders());
    } else if (decision instanceof FoundingRule.Resume resume) {
      recordFounders(resume.founders());
    }
  }

  private void recordFounders(SortedMap<String, String> founders) {
    if (directory.recordFounders(founders)) {
      peers.learnFounders(founders);
      LOG.info("founding the cluster founders={}", founders.keySet());
    }
  }

  private void report(String why) {
    reason = why;
    long sinceNanos = System.nanoTime() - loggedAtNanos;
    boolean isNew = !why.equals(logged);
    if (sinceNanos >= (isNew ? INFO_INTERVAL_NANOS : WARNING_INTERVAL_NANOS)) {
      LOG.atLevel(isNew ? Level.INFO : Level.WARN).log("{}", why);
      logged = why;
      loggedAtNanos += sinceNanos;
    }
  }
}
