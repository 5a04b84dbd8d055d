package io.quorate.storage.control.controller;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.control.job.membership.MembershipSteps;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.replica.Replica;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.data.replica.SnapshotSchedule;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.identity.DataDirectory;
import io.quorate.storage.platform.identity.PeerIdentities;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The control loop that brings this node to the state that the catalog wants. Each pass compares
 * the two and takes the next step, so a failed step is retried and a change of leader does no harm.
 * Runs on a thread of its own, as often as {@link ReconcilePacing} says and when the catalog has
 * changed.
 */
public final class Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);
  private static final long TICK_MS = 200;

  /** At this age of the catalog, a round has failed or is slow, so one a second is too few. */
  private static final long LATE_CONFIRMATION_MS = 1_300;

  private boolean wasRemoved;
  private boolean wasReplaced;

  private final DataDirectory directory;
  private final PeerIdentities peers;
  private final Replicas replicas;
  private final CatalogFeed feed;
  private final LocalCatalog localCatalog;
  private final MetaLeader metaLeader;
  private final RevisionFloors floors;
  private final RecoveryGate recoveries;
  private final MembershipSteps members;
  private final NodeBackups backups;
  private final SnapshotSchedule snapshots;
  private final LeaderSpreader spreader;
  private final ShardAssigner assigner;
  private final TenantDataPurger purger = new TenantDataPurger();
  // Kicks during shutdown are dropped.
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(
          1, new DefaultThreadFactory("reconciler", true), new ThreadPoolExecutor.DiscardPolicy());
  private final AtomicBoolean kicked = new AtomicBoolean();
  private final Runnable passes = new RepeatedTask("reconciling", this::pass);
  private final ReconcilePacing pacing = new ReconcilePacing();
  private long learnedRevision;

  public Reconciler(
      DataDirectory directory,
      PeerIdentities peers,
      Replicas replicas,
      CatalogFeed feed,
      MetaLeader metaLeader,
      RevisionFloors floors,
      RecoveryGate recoveries,
      MembershipSteps members,
      LeaderSpreader spreader,
      NodeBackups backups,
      SnapshotSchedule snapshots) {
    this.directory = directory;
    this.peers = peers;
    this.replicas = replicas;
    this.feed = feed;
    this.localCatalog = new LocalCatalog(replicas, feed);
    this.metaLeader = metaLeader;
    this.floors = floors;
    this.recoveries = recoveries;
    this.members = members;
    this.backups = backups;

    this.snapshots = snapshots;
    this.spreader = spreader;
    this.assigner = new ShardAssigner(spreader);
  }

  /** Starts the loop, and a cheap check that shares its wake-ups. */
  public void start(RepeatedTask check) {
    check.start(thread, TICK_MS, TICK_MS);
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    new RepeatedTask("reconciling", this::tick).start(thread, 0, TICK_MS);
  }

  /** Whether the catalog in the local replica of {@code meta} has become stale. Thread-safe. */
  public boolean isLocalCatalogStale() {
    return localCatalog.isStale();
  }

  /** Triggers a pass soon. Thread-safe and cheap. */
  public void kick() {
    if (kicked.compareAndSet(false, true)) {
      thread.execute(() -> {
        kicked.set(false);
        passes.run();
      });
    }
  }

  /** Stops the loop, and waits briefly for a running tick. */
  public void stop() {
    thread.shutdown();
    try {
      if (!thread.awaitTermination(1, TimeUnit.SECONDS)) {
        LOG.warn("a step of the reconciler takes long; the node stops without waiting for it");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void tick() {
    CatalogView view = feed.current().orElse(null);
    if (view == null || pacing.isDue(inputs(view), MonotonicClock.nowMs()) || hasWork(view)) {
      pass();
    } else {
      replicas.retireFailed();
      localCatalog.publishConfirmation();
    }
  }

  private List<Object> inputs(CatalogView view) {
    List<Object> inputs = new ArrayList<>(List.of(view.getRevision(), metaLeader.changedReports()));
    for (Replica replica : replicas.all()) {
      replica
          .serving()
          .ifPresent(group -> {
            inputs.add(group.replica().leaderHint());
            inputs.add(group.machine().appliedIndex());
          });
    }
    return inputs;
  }

  /** Whether something is in progress that can need a step although no input changes. */
  private boolean hasWork(CatalogView view) {
    return view.getJobsCount() > 0
        || !feed.age().isWithin(LATE_CONFIRMATION_MS)
        || metaLeader.hasObservation()
        || backups.archiver().hasBacklog();
  }

  private void pass() {
    replicas.retireFailed();
    replicas.rebuildFailed();
    // Until meta is recovered, this node may follow a catalog that the recovery makes void.
    boolean trustsRemovals = !directory.isMetaToRecover();
    localCatalog.refresh();
    metaLeader.tick(localCatalog);
    CatalogView view = feed.current().orElse(null);
    if (view == null) {
      return;
    }
    if (view.getRevision() != learnedRevision) {
      learn(view);
      if (trustsRemovals) {
        directory.recordRemovals(view);
      }
      learnedRevision = view.getRevision();
    }
    // A node votes only once the catalog has its incarnation, so the loss of its votes is noticed.
    boolean accepted = directory.identity().isRecordedIn(view);
    for (GroupRecord group : view.getGroupsList()) {
      if (accepted) {
        openOrDelete(group, view.getEpoch());
      }
      replicas
          .serving(group.getGroupId())
          .ifPresentOrElse(
              serving -> reconcile(serving, group, view),
              () -> backups.archiver().remove(group.getGroupId()));
    }
    if (accepted) {
      if (trustsRemovals) {
        deleteRemovedGroups(view);
      }
      members.reconciled(view);
    }
    spreader.tick(replicas, view);
  }

  /** Takes the next steps for a replica that serves. Most of them act only on a leader. */
  private void reconcile(Group group, GroupRecord record, CatalogView view) {
    if (FormatLevel.RECOVERY.isActiveIn(view)) {
      group.markTime();
    }
    if (!recoveries.permits(group, record.getChange(), view)) {
      floors.keep(group, record);
    } else if (floors.tick(group, record)) {
      members.tick(group.replica(), record);
    }
    assigner.tick(group, record, view);
    purger.tick(group, view);
    backups.tick(group, view);
    snapshots.tick(group.replica(), MonotonicClock.nowMs());
  }

  /**
   * A replica is deleted only if the catalog's epoch is newer than the replica's, and is never
   * reopened with data from before it left its group. A recovered catalog knows a group's members
   * only up to an earlier epoch, until it has changed them again.
   */
  private void openOrDelete(GroupRecord group, long epoch) {
    String nodeId = directory.identity().nodeId();
    boolean isMember = group.getReplicasList().contains(nodeId);
    long joinedEpoch = group.getJoinedOrDefault(nodeId, 0);
    long knownEpoch = group.getKnownEpoch() == 0 ? epoch : group.getKnownEpoch();
    replicas
        .find(group.getGroupId())
        .filter(local ->
            isMember ? joinedEpoch > local.joinedEpoch() : knownEpoch > local.joinedEpoch())
        .ifPresent(left -> {
          LOG.info("deleting a replica that left its group group={}", group.getGroupId());
          directory.recordLeaving(epoch);
          replicas.delete(left);
          assigner.remove(group.getGroupId());
        });
    // A survivor with a new, empty replica would report the recovery of nothing as a success.
    boolean isSurvivor = group.getChange().getWanted().getSurvivor().equals(nodeId);
    if (isMember && !isSurvivor && directory.identity().mayOpen(group.getGroupId(), epoch)) {
      // An initial member that left in the lost epochs must not create an empty group again.
      boolean isInitialMember =
          joinedEpoch == 0 && directory.identity().mayOpen(group.getGroupId(), knownEpoch);
      // A new replica is newer than the lost epochs, so a stale view from them can't delete it.
      long since = joinedEpoch == group.getKnownEpoch() && joinedEpoch > 0 ? epoch : joinedEpoch;
      replicas.open(
          group.getGroupId(), isInitialMember ? group.getReplicasList() : List.of(), since);
    }
  }

  private void deleteRemovedGroups(CatalogView view) {
    for (String groupId : view.getCluster().getRemovedGroupsList()) {
      replicas
          .find(groupId)
          .ifPresent(removed -> {
            LOG.info("deleting the replica of a removed group group={}", groupId);
            backups.archiver().remove(groupId);
            directory.recordLeaving(view.getEpoch());
            replicas.delete(removed);
            assigner.remove(groupId);
          });
    }
  }

  private void warnOfAbsence(CatalogView view) {
    if (directory.identity().isForgottenBy(view)) {
      LOG.warn(
          "the recovered catalog does not list this node, and the others reject it. Unless the node"
              + " was given up as lost, keep its data directory, which may have the only current"
              + " replicas: write the output of quorate cluster join-token to join.token_file, and"
              + " restart the node groups={}",
          directory.identity().replicas().keySet());
    } else {
      LOG.warn(
          "this node was removed from the cluster, and the others reject it; to add it again, delete"
              + " its data directory and let it join with a token");
    }
  }

  private void learn(CatalogView view) {
    SortedMap<String, String> incarnations = new TreeMap<>();
    SortedMap<String, String> addresses = new TreeMap<>();
    for (NodeRecord node : view.getNodesList()) {
      addresses.put(node.getNodeId(), node.getAddress());
      if (!node.getIncarnation().isEmpty()) {
        incarnations.put(node.getNodeId(), node.getIncarnation());
      }
    }
    String self = directory.identity().nodeId();
    String known = directory.identity().peers().get(self);
    if (!addresses.containsKey(self) && known != null) {
      incarnations.put(self, known); // persists the removal across restarts
      if (!wasRemoved) {
        wasRemoved = true;
        warnOfAbsence(view);
      }
    }
    boolean isReplaced = directory.identity().isReplacedIn(view);
    if (isReplaced && !wasReplaced) {
      LOG.error(
          "the cluster has a node {} with another data directory, and rejects this one: bring that"
              + " directory back, or if it is lost, run: quorate cluster rejoin {}",
          self,
          self);
    }
    wasReplaced = isReplaced;
    String clusterId = view.getCluster().getClusterId();
    peers.learn(clusterId, addresses.keySet(), incarnations);
    directory.recordCatalog(clusterId, incarnations, addresses);
  }
}
