package io.quorate.storage.control.controller;

import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.storage.cluster.catalog.CounterFloors;
import io.quorate.storage.data.command.Command.RaiseRevision;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.replica.SnapshotArchives;
import io.quorate.storage.platform.identity.DataDirectory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the revisions of the groups that this node leads, and holds their requests back until
 * then. A revision is raised in two cases:
 *
 * <ul>
 *   <li>The catalog gives the group a floor, which any leader applies once no tenant is paused.
 *   <li>This node is the survivor of a lost quorum. It writes a {@link RecoveryMarker} before it
 *       makes itself the leader, so that the requests are still held back after a crash.
 * </ul>
 *
 * <p>On the reconciler thread, except for {@link #opened}.
 */
public final class RevisionFloors {
  private static final Logger LOG = LoggerFactory.getLogger(RevisionFloors.class);

  private final DataDirectory directory;
  private final SnapshotArchives archives;
  private final Map<String, PendingStep> steps = new HashMap<>();

  /** Replicas whose raise is applied, and whose marker is yet to be deleted. */
  private final Set<Group> raised = ConcurrentHashMap.newKeySet();

  private final Set<String> warned = new HashSet<>();

  public RevisionFloors(DataDirectory directory, SnapshotArchives archives) {
    this.directory = directory;
    this.archives = archives;
  }

  /** Continues a hold after a restart; to be called before the replica gets requests. */
  public void opened(Group group) {
    group.hold().setRecovering(marker(group).exists());
  }

  /**
   * Takes the next step for a replica.
   *
   * @return whether the group's members may change: not while its leader is held, since the next
   *     leader would not be
   */
  boolean tick(Group group, GroupRecord record) {
    if (!group.isMeta()) {
      // Clients see no revisions of meta, and a hold would interrupt the job that set the floor.
      group.hold().below(record.getRevisionFloor());
    }
    if (!group.replica().isLeader()) {
      prepareRecovery(group, record.getChange());
      return true;
    }
    if (!group.hold().isRecovering()) {
      raiseTo(record.getRevisionFloor(), group);
    } else if (!(group.isMeta() && directory.isMetaToRecover())
        && raiseSurvivor(group, record.getChange().getRevisionFloor())) {
      release(group);
    }
    return !group.hold().isActive();
  }

  /** Applies only the catalog's floor to a data group, whose recovery is held back. */
  void keep(Group group, GroupRecord record) {
    group.hold().below(record.getRevisionFloor());
    if (group.replica().isLeader() && !group.hold().isRecovering()) {
      raiseTo(record.getRevisionFloor(), group);
    }
  }

  private void prepareRecovery(Group group, GroupChange change) {
    if (!change.getWanted().getSurvivor().equals(directory.identity().nodeId())) {
      return;
    }
    if (change.getRevisionFloor() > 0) {
      hold(group);
    } else if (warned.add(group.groupId())) {
      LOG.warn(
          "a node of an earlier version began this recovery, so revisions can repeat: finish the"
              + " upgrade, then run quorate cluster raise-revisions group={}",
          group.groupId());
    }
  }

  /** Durably holds a replica that is about to make itself the only member. Idempotent. */
  void hold(Group group) {
    raised.remove(group);
    if (!group.hold().isRecovering()) {
      // Only committed entries are applied, until this replica commits its whole log by itself.
      marker(group).write(group.machine().position().revision());
      group.hold().setRecovering(true);
    }
  }

  /** Ends the hold of {@link #hold}. */
  void release(Group group) {
    marker(group).delete();
    group.hold().setRecovering(false);
    raised.remove(group);
  }

  /**
   * Raises the revision of a held leader; to be called until it returns true.
   *
   * @param catalogFloor the floor of the recovery's job; 0 if this node knows none
   */
  boolean raiseSurvivor(Group group, long catalogFloor) {
    PendingStep step = step(group);
    if (!step.isDone()) {
      return false;
    } else if (raised.contains(group)) {
      return true;
    }
    long revision = group.machine().position().revision();
    long floor =
        catalogFloor > revision
            ? catalogFloor
            : CounterFloors.revision(revision, System.currentTimeMillis());
    CompletionStage<?> raise =
        group.raiseRevision(new RaiseRevision(floor, marker(group).certainRevision()));
    step.begin(raise.thenRun(() -> raised.add(group)), describe(group, floor));
    return false;
  }

  private void raiseTo(long floor, Group group) {
    if (group.machine().position().revision() < floor
        && !group.machine().ownership().hasActivePause()
        && step(group).isDone()) {
      step(group).begin(group.raiseRevision(new RaiseRevision(floor)), describe(group, floor));
    }
  }

  private static String describe(Group group, long floor) {
    return "raising the revision of group " + group.groupId() + " to " + floor;
  }

  private PendingStep step(Group group) {
    return steps.computeIfAbsent(group.groupId(), _ -> new PendingStep());
  }

  private RecoveryMarker marker(Group group) {
    return new RecoveryMarker(archives.home(group.groupId()));
  }
}
