package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.model.backup.Takeovers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.ClusterIds;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.clock.ClusterClock;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.cluster.catalog.BootstrapPlan;
import io.quorate.storage.cluster.catalog.CatalogContent;
import io.quorate.storage.cluster.catalog.NodeRecordPlan;
import io.quorate.storage.cluster.catalog.SigningKeys;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.admin.legacy.DigitMigration;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import io.quorate.storage.control.autopilot.Autopilot;
import io.quorate.storage.control.catalog.CatalogService;
import io.quorate.storage.control.catalog.StoredCatalog;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.JobRunner;
import io.quorate.storage.control.job.TaskBackoff;
import io.quorate.storage.control.job.TaskBackoff.PlannedChange;
import io.quorate.storage.control.job.backup.AcceptedKeys;
import io.quorate.storage.control.job.backup.DefaultBackups;
import io.quorate.storage.control.job.backup.ScheduledBackups;
import io.quorate.storage.control.job.membership.AutomaticRepair;
import io.quorate.storage.control.job.membership.MemberAdoption;
import io.quorate.storage.control.job.move.MoveDrivers;
import io.quorate.storage.data.command.Command.CatalogUpdate;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.identity.CopyOrigin;
import io.quorate.storage.platform.identity.PeerIdentities;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster controller, at the leader of {@code meta}: bootstraps the catalog, records what nodes
 * report, advances jobs, runs the autopilot, and purges deleted tenants. Every write is guarded in
 * the log, so a stale leader does no harm. On the reconciler thread.
 */
public final class MetaLeader {
  private static final Logger LOG = LoggerFactory.getLogger(MetaLeader.class);

  private static final long TENANT_CHECK_MS = 1_000;
  private static final String RECORD_NODES = "record the nodes";

  private final Supplier<NodeConfig> config;
  private final PeerIdentities peers;
  private final Function<String, HostPort> initialAddress;
  private final Replicas replicas;
  private final CatalogService catalogService;
  private final NodeStates states;
  private final ClusterObserver observer;
  private final MoveDrivers moves;
  private final JobRunner jobs;
  private final TaskBackoff tasks;
  private final MetaRecovery recovery;
  private final SigningKeyRotator signingKeys;
  private final TimeRepair timeRepair = new TimeRepair();
  private final ExpiringApiKeys expiringKeys;
  private final ClusterClock clock;
  private final CopyOrigin origin;
  private final PendingStep step = new PendingStep();
  // The steps of jobs that any writer can start must not delay repairs and backups.
  private final PendingStep tenantStep = new PendingStep();
  private long migratedRevision = -1;
  private long nextTenantCheckMs = Long.MIN_VALUE;
  private int checkedJobs;
  private boolean hasNewObservation;

  /**
   * @param states the reports that nodes send while this one leads
   */
  public MetaLeader(
      Supplier<NodeConfig> config,
      ClusterClock clock,
      CopyOrigin origin,
      MetaRecovery recovery,
      NodeStates states,
      ClusterObserver observer,
      MoveDrivers moves,
      JobRunner jobs,
      ExpiringApiKeys expiringKeys,
      PeerIdentities peers,
      Function<String, HostPort> initialAddress,
      Replicas replicas,
      CatalogService catalogService) {
    this.catalogService = catalogService;
    this.states = states;
    this.observer = observer;
    this.moves = moves;
    this.jobs = jobs;
    this.expiringKeys = expiringKeys;
    this.tasks = jobs.tasks();
    this.recovery = recovery;
    this.signingKeys = new SigningKeyRotator(catalogService, config.get().cluster().masterKeys());
    this.config = config;
    this.clock = clock;
    this.origin = origin;
    this.peers = peers;
    this.initialAddress = initialAddress;
    this.replicas = replicas;
  }

  void tick(LocalCatalog localCatalog) {
    replicas.serving(CatalogKeys.GROUP).ifPresent(recovery::tick);
    Optional<Group> led = replicas.led(CatalogKeys.GROUP);
    if (led.isEmpty()) {
      jobs.reset();
      expiringKeys.reset();
    }
    led.filter(meta -> !meta.hold().isActive() && step.isDone())
        .ifPresent(meta -> lead(meta, localCatalog.read(meta)));
  }

  /** See {@link NodeStates#changes}. */
  long changedReports() {
    return states.changes();
  }

  /** Whether the next tick has a new observation of the cluster. */
  boolean hasObservation() {
    return observer.hasReplies() && replicas.led(CatalogKeys.GROUP).isPresent();
  }

  private void lead(Group meta, CatalogContent catalog) {
    if (catalog.isEmpty()) {
      BootstrapPlan plan = bootstrapPlan(clock.nowMs());
      LOG.info("the catalog is empty: bootstrapping cluster {}", plan.clusterId());
      step.begin(meta.propose(plan.transaction()), "bootstrap");
      return;
    }
    ClusterTime time = clock.time();
    long nowMs = time.nowMs();
    Optional<CatalogUpdate> migration = migration(meta, catalog.checkedRevision(), nowMs);
    if (migration.isPresent()) {
      step.begin(meta.propose(migration.get()), "migrating names with digits that are not ASCII");
    } else {
      states.forgetLost(catalog.view());
      recordNodes(meta, catalog);
      hasNewObservation |=
          tasks
              .call("observe the cluster", () -> observe(catalog.view(), meta.replica().status()))
              .orElse(false);
      JobContext context = jobContext(catalog.view(), nowMs);
      jobs.observe(context);
      if (step.isDone()) {
        nextChange(catalog, context).ifPresent(change -> submit(meta, change, step));
      }
      if (tenantStep.isDone()) {
        jobs.next(context, true).ifPresent(change -> submit(meta, change, tenantStep));
      }
      tasks.run(
          "rotate the signing keys", () -> signingKeys.tick(meta, catalog, time, clonedAtMs(meta)));
      tasks.run("correct future times", () -> timeRepair.tick(meta, catalog.view(), time));
      tasks.run("drive the moves", () -> moves.tick(meta));
      tasks.run("count the expiring API keys", () -> countExpiringKeys(meta, catalog, nowMs));
    }
  }

  /** A leader that has moved alone must not take the cluster for a clone. */
  private long clonedAtMs(Group meta) {
    List<String> voters =
        meta.replica().status().members().stream()
            .filter(member -> !member.learner())
            .map(RaftReplica.Member::nodeId)
            .toList();
    return origin.isConfirmed(config.get().node().id(), voters) ? origin.clonedAtMs() : 0;
  }

  private boolean observe(CatalogView view, RaftReplica.Status meta) {
    boolean isQuiet =
        view.getJobsCount() == 0
            && ClusterObserver.heartbeatsReach(Memberships.nodeIds(view), meta.members())
            && states.isQuiet(Memberships.nodeIds(view), MonotonicClock.nowMs());
    return observer.tick(view, meta.term(), isQuiet);
  }

  private void countExpiringKeys(Group meta, CatalogContent catalog, long nowMs) {
    expiringKeys.tick(
        (after, limit) ->
            meta.readOwnLocally(
                keys -> new StoredCatalog(keys).list(CatalogKeys.API_KEYS, after, limit)),
        catalog.tenants(),
        nowMs,
        MonotonicClock.nowMs());
  }

  private void recordNodes(Group meta, CatalogContent catalog) {
    if (!tasks.isPaused(RECORD_NODES)) {
      tasks.run(
          "plan the records of nodes",
          () ->
              NodeRecordPlan.plan(catalog, peers.firstSeen(), states.nodes())
                  .ifPresent(change ->
                      step.begin(
                          tasks.track(RECORD_NODES, meta.propose(change)), "recording nodes")));
    }
  }

  private JobContext jobContext(CatalogView view, long nowMs) {
    return new JobContext(
        view,
        states,
        observer.current().orElse(ObservedCluster.getDefaultInstance()),
        moves.readyToHandOver(),
        () -> moves.isRepairPending(view),
        config.get().raft().historyMs(),
        nowMs,
        MonotonicClock.nowMs());
  }

  private Optional<PlannedChange> nextChange(CatalogContent catalog, JobContext context) {
    CatalogView view = catalog.view();
    return tasks
        .plan("raise the format level", () -> FormatLevels.next(view, states.nodes()))
        .or(() -> tasks.plan("accept the backup keys", () -> AcceptedKeys.next(context)))
        .or(() -> jobs.next(context, false))
        .or(() ->
            tasks.plan(
                "adopt the members of a group",
                () -> MemberAdoption.next(view, states, context.monotonicMs())))
        .or(() ->
            tasks.plan(
                "begin a repair",
                new AutomaticRepair(view, states, context.observed(), context.monotonicMs())::next))
        .or(() -> nextOfAutopilot(view))
        .or(() -> nextOfTenants(catalog, context));
  }

  private void submit(Group meta, PlannedChange planned, PendingStep lane) {
    CatalogChange.Builder change = planned.change();
    lane.begin(
        tasks.track(planned.task(), catalogService.change(meta, change)),
        change.getChangeCase().name().toLowerCase(Locale.ROOT));
  }

  /** Decides once for each observation. Outages are saved even while the autopilot is off. */
  private Optional<PlannedChange> nextOfAutopilot(CatalogView view) {
    if (!hasNewObservation) {
      return Optional.empty();
    }
    hasNewObservation = false;
    return tasks
        .plan("run the autopilot", () -> autopilotChange(view))
        .or(() ->
            tasks.plan(
                "save the outages of nodes",
                () -> observer.unsaved(view).map(CatalogChange.newBuilder()::setSaveAutopilot)));
  }

  private Optional<CatalogChange.Builder> autopilotChange(CatalogView view) {
    Optional<Autopilot.Verdict> verdict =
        observer
            .current()
            .filter(any -> view.getCluster().getAutopilot())
            .map(observed -> Autopilot.of(observed).next(view, observed))
            .filter(next -> next.change().isPresent());
    verdict.ifPresent(next -> LOG.info("autopilot acts reason=\"{}\"", next.reason()));
    return verdict.flatMap(Autopilot.Verdict::change).map(CatalogChange::toBuilder);
  }

  /**
   * The next purge or scheduled backup. This visits all tenants, so it pauses when nothing is due.
   */
  private Optional<PlannedChange> nextOfTenants(CatalogContent catalog, JobContext context) {
    long monotonicMs = context.monotonicMs();
    if (Takeovers.active(catalog.view()).isPresent()) {
      return Optional.empty();
    }
    if (monotonicMs < nextTenantCheckMs && catalog.view().getJobsCount() == checkedJobs) {
      return Optional.empty();
    }
    DefaultBackups defaults = new DefaultBackups(config.get().backup(), catalog.view());
    Optional<PlannedChange> next =
        tasks
            .plan("purge a tenant", () -> TenantPurger.next(catalog.view(), states, clock.time()))
            .or(() -> tasks.plan("begin the default backups", () -> defaults.next(context)))
            .or(() ->
                config.get().backup().isReadOnly()
                    ? Optional.empty()
                    : ScheduledBackups.next(
                        catalog.tenants(),
                        context,
                        config.get().controller().parallelBackups(),
                        tasks))
            .or(() -> tasks.plan("back up a new tenant", () -> defaults.nextOfNewTenant(context)));
    checkedJobs = catalog.view().getJobsCount();
    nextTenantCheckMs = monotonicMs + (next.isEmpty() ? TENANT_CHECK_MS : 0);
    return next;
  }

  /**
   * Checks after each change of the catalog: the previous leader may have run an earlier version.
   */
  private Optional<CatalogUpdate> migration(Group meta, long revision, long nowMs) {
    byte[] cut = CatalogKeys.bytes(CatalogKeys.CUT);
    if (migratedRevision >= 0
        && !meta.readOwnLocally(keys -> keys.mayHaveChangedBesides(cut, migratedRevision))) {
      migratedRevision = revision;
      return Optional.empty();
    }
    Optional<CatalogUpdate> step =
        meta.readOwnLocally(keys -> DigitMigration.plan(new StoredCatalog(keys), nowMs));
    if (step.isEmpty()) {
      migratedRevision = revision;
    }
    return step;
  }

  private BootstrapPlan bootstrapPlan(long nowMs) {
    Map<String, String> seen = peers.firstSeen();
    List<NodeRecord> nodes = new ArrayList<>();
    for (String nodeId : config.get().initialNodes()) {
      boolean self = nodeId.equals(config.get().node().id());
      nodes.add(
          NodeRecord.newBuilder()
              .setNodeId(nodeId)
              .setAddress(initialAddress.apply(nodeId).toString())
              .setIncarnation(seen.getOrDefault(nodeId, ""))
              .setMetricsAddress(self ? config.get().node().metricsListen().toString() : "")
              .build());
    }
    return new BootstrapPlan(
        ClusterIds.random(),
        config.get().cluster().name(),
        nodes,
        config.get().metaMembers(),
        config.get().bootstrap(),
        SigningKeys.generate(nowMs, config.get().cluster().masterKeys().require()),
        nowMs);
  }
}
