package io.quorate.storage.control.job.membership;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.Memberships;
import io.quorate.storage.data.raft.LeaderChange.Cause;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.replica.LeadershipHandover;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the catalog's membership changes to the groups that this node leads, one Raft change at a
 * time. A leader that is being removed adds the new members, then transfers its leadership, and its
 * successor removes it. No progress is stored, so any leader can continue. A group whose members
 * differ from the catalog's without a change is brought back to them, unless the catalog itself was
 * recovered from a stale replica: see {@link MemberAdoption}.
 *
 * <p>A leader acts only on a catalog that the leader of {@code meta} has confirmed during this
 * leader's term. An older one may have a change that was cancelled, or lack one that was made,
 * while another node led the group. On the reconciler thread.
 */
public final class MembershipSteps {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipSteps.class);

  /** Ticks of the reconciler in which a waiting leader polls the leader of {@code meta}. */
  private static final int POLLING_TICKS = 25;

  /**
   * Reports, one a second, before a drift is corrected: a deposed leader of meta may confirm one.
   */
  private static final int DRIFT_CONFIRMATIONS = 3;

  private static final CompletionStage<String> DONE = CompletableFuture.completedStage("");

  private final String nodeId;
  private final Map<String, CompletionStage<?>> inFlight = new HashMap<>();
  private final Map<String, Integer> waitedTicks = new HashMap<>();
  private final Map<String, GroupChange> completed = new ConcurrentHashMap<>();
  private final Map<String, Confirmation> confirmations = new ConcurrentHashMap<>();

  /** By group, the confirmation at which its members were first seen to differ from the catalog. */
  private final Map<String, Confirmation> driftingSince = new HashMap<>();

  private volatile long catalogEpoch;

  /** The catalog's epoch at each node; null until the leader of {@code meta} has sent it. */
  private volatile @Nullable Map<String, Long> nodeEpochs;

  /** The epoch that the leader of {@code meta} last reported; too high until it has replied. */
  private volatile long confirmedEpoch = Long.MAX_VALUE;

  private volatile Runnable reportNow = () -> {};

  /**
   * The catalog's epoch, as the leader of {@code meta} had it while this node led a group.
   *
   * @param count how many confirmations the group has had on this node
   */
  private record Confirmation(long term, long epoch, long count) {}

  public MembershipSteps(String nodeId) {
    this.nodeId = nodeId;
  }

  /**
   * Sets the action that reports to the leader of {@code meta} at once, to send progress or to
   * fetch that of other nodes.
   */
  public void onProgress(Runnable reportNow) {
    this.reportNow = reportNow;
  }

  /** Records that this node has deleted all replicas that this catalog view has removed. */
  public void reconciled(CatalogView view) {
    if (view.getEpoch() > catalogEpoch) {
      catalogEpoch = view.getEpoch();
      if (view.getGroupsList().stream().anyMatch(GroupRecord::hasChange)) {
        reportNow.run();
      }
    }
  }

  /** The catalog epoch up to which removed replicas are deleted. Thread-safe. */
  public long catalogEpoch() {
    return catalogEpoch;
  }

  /**
   * Stores each node's {@link #catalogEpoch}, as sent by the leader of {@code meta}. Thread-safe.
   */
  public void setNodeEpochs(Map<String, Long> epochs) {
    nodeEpochs = epochs;
  }

  /** Records the catalog's epoch in a response of the leader of {@code meta}. Thread-safe. */
  public void confirmed(long epoch) {
    confirmedEpoch = epoch;
  }

  /** Records the response to a report that was sent while leading in this term. Thread-safe. */
  public void confirmed(String groupId, long term, long epoch) {
    confirmations.merge(
        groupId,
        new Confirmation(term, epoch, 1),
        (last, next) -> new Confirmation(term, epoch, last.count() + 1));
  }

  public void tick(RaftReplica replica, GroupRecord record) {
    WantedMembers wanted = record.getChange().getWanted();
    if (wanted.getSurvivor().equals(nodeId) && replica.leaderId() == null) {
      // After a restart, a cut-off replica of meta can serve a recovery that has long ended.
      if (catalogEpoch >= confirmedEpoch) {
        replica.becomeOnlyMember();
      }
      return;
    }
    if (!record.hasChange()) {
      waitedTicks.remove(record.getGroupId());
    }
    CompletionStage<?> last = inFlight.get(record.getGroupId());
    if (replica.isLeader() && (last == null || last.toCompletableFuture().isDone())) {
      lead(replica, record);
    }
  }

  private void lead(RaftReplica replica, GroupRecord record) {
    RaftReplica.Status status = replica.status();
    Confirmation confirmation = confirmations.get(record.getGroupId());
    if (confirmation == null
        || confirmation.term() != status.term()
        || confirmation.epoch() > catalogEpoch) {
      if (record.hasChange()) {
        reportNow.run();
      }
    } else if (record.hasChange()) {
      driftingSince.remove(record.getGroupId());
      Set<String> late = new HashSet<>(withOldReplicas(record.getChange()));
      if (record.getKnownEpoch() != 0) {
        // Members from the lost epochs keep their replicas, and may be down.
        status.members().forEach(member -> late.remove(member.nodeId()));
      }
      if (late.isEmpty()) {
        inFlight.put(record.getGroupId(), next(replica, record.getChange()));
      } else {
        await(late, record);
      }
    } else if (record.getKnownEpoch() == 0) {
      correctDrift(replica, status, Memberships.of(record), confirmation);
    }
  }

  private void correctDrift(
      RaftReplica replica, RaftReplica.Status status, WantedMembers wanted, Confirmation now) {
    String groupId = wanted.getGroupId();
    WantedMembers actual = members(status);
    if (Memberships.areSame(actual, wanted)) {
      driftingSince.remove(groupId);
      return;
    }
    Confirmation since = driftingSince.get(groupId);
    if (since == null || since.term() != now.term()) {
      driftingSince.put(groupId, now);
      LOG.warn(
          "members differ from the catalog, restoring them group={} voters={} learners={}",
          groupId,
          actual.getVotersList(),
          actual.getLearnersList());
    } else if (now.count() - since.count() >= DRIFT_CONFIRMATIONS && keepsQuorum(status, wanted)) {
      GroupChange back = GroupChange.newBuilder().setBefore(wanted).setWanted(wanted).build();
      inFlight.put(groupId, next(replica, back));
    }
  }

  /** Only current members can be down: a new one gets its vote when it has caught up. */
  private static boolean keepsQuorum(RaftReplica.Status status, WantedMembers wanted) {
    long down =
        status.members().stream()
            .filter(member -> !member.alive() && wanted.getVotersList().contains(member.nodeId()))
            .count();
    return 2 * down < wanted.getVotersCount();
  }

  /** A replica's Raft configuration. */
  public static WantedMembers members(RaftReplica.Status status) {
    WantedMembers.Builder members = WantedMembers.newBuilder();
    for (RaftReplica.Member member : status.members()) {
      if (member.learner()) {
        members.addLearners(member.nodeId());
      } else {
        members.addVoters(member.nodeId());
      }
    }
    return members.build();
  }

  /**
   * Polls the leader of {@code meta} on each tick at first, then logs that the change is waiting.
   */
  private void await(Set<String> late, GroupRecord record) {
    int waited = waitedTicks.merge(record.getGroupId(), 1, Integer::sum);
    if (waited < POLLING_TICKS) {
      reportNow.run();
    } else if (waited == POLLING_TICKS) {
      LOG.info(
          "membership change waits until nodes know of it group={} job={} nodes={}",
          record.getGroupId(),
          record.getChange().getJobId(),
          late);
    }
  }

  /**
   * Returns the new members that may still have a replica from an earlier membership. Until it is
   * deleted, it would pass for caught up and count towards the quorum.
   */
  private Set<String> withOldReplicas(GroupChange change) {
    Map<String, Long> epochs = nodeEpochs;
    if (epochs != null && epochs.isEmpty()) {
      return Set.of(); // A leader of meta of an older version sends no epochs.
    }
    Map<String, Long> known = epochs == null ? Map.of() : epochs;
    return Memberships.added(change).stream()
        .filter(id -> known.getOrDefault(id, 0L) < change.getEpoch())
        .collect(Collectors.toSet());
  }

  private CompletionStage<?> next(RaftReplica replica, GroupChange change) {
    Set<String> voters = new LinkedHashSet<>(change.getWanted().getVotersList());
    boolean leaves = voters.add(nodeId);
    Set<String> learners = new LinkedHashSet<>(change.getWanted().getLearnersList());
    learners.remove(nodeId);
    return replica
        .changeMembers(voters, learners)
        .thenCompose(changed -> changed ? DONE : finish(replica, change, leaves))
        .whenComplete((done, error) -> {
          if (error != null) {
            LOG.info(
                "membership change step failed, retrying group={} job={} error={}",
                replica.groupId(),
                change.getJobId(),
                error.getMessage());
          }
        });
  }

  private CompletionStage<String> finish(RaftReplica replica, GroupChange change, boolean leaves) {
    if (leaves) {
      // Prefer an existing voter: a new one is still copying other groups, and not warmed up.
      Set<String> before = Set.copyOf(change.getBefore().getVotersList());
      return LeadershipHandover.successor(replica, before::contains)
          .map(id -> replica.transferLeadership(id, Cause.MEMBERSHIP))
          .orElse(DONE);
    }
    completed.put(replica.groupId(), change);
    reportNow.run();
    return DONE;
  }

  /**
   * The epoch of the last change that this node completed as leader; 0 if there is none, or the
   * group has had other members since. Thread-safe.
   */
  public long changedEpoch(String groupId, WantedMembers actual) {
    GroupChange change = completed.get(groupId);
    return change != null && Memberships.areSame(change.getWanted(), actual)
        ? change.getEpoch()
        : 0;
  }
}
