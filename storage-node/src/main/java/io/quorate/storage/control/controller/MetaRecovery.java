package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.job.MembershipJob;
import io.quorate.storage.control.catalog.CatalogService;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.identity.DataDirectory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forces this node's replica of {@code meta} to become the only member, when an operator has
 * requested that in its data directory after a permanent loss of quorum. The replica serves nothing
 * until it has raised its revision and recorded the recovery as a job, which raises the catalog's
 * counters. After a crash, all steps are repeated. Other groups are recovered by a job of the
 * catalog, which needs {@code meta}. On the reconciler thread.
 */
public final class MetaRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(MetaRecovery.class);

  /** Election timeouts in which other replicas, if they are alive after all, can elect a leader. */
  private static final int WAITED_ELECTIONS = 5;

  private final DataDirectory directory;
  private final RevisionFloors floors;
  private final CatalogService catalog;
  private final long waitNanos;
  private final LossCheck check;
  private final PendingStep step = new PendingStep();
  private @Nullable Long firstTickNanos;
  private volatile boolean isRecorded;

  public MetaRecovery(
      DataDirectory directory,
      RevisionFloors floors,
      CatalogService catalog,
      QuorumProbe probe,
      long electionTimeoutMs) {
    this.check = new LossCheck(probe, CatalogKeys.GROUP, electionTimeoutMs, MonotonicClock::nowMs);
    this.directory = directory;
    this.floors = floors;
    this.catalog = catalog;
    this.waitNanos = TimeUnit.MILLISECONDS.toNanos(WAITED_ELECTIONS * electionTimeoutMs);
  }

  void tick(Group meta) {
    if (!directory.isMetaToRecover()) {
      return;
    }
    if (firstTickNanos == null) {
      firstTickNanos = System.nanoTime();
    }
    RaftReplica replica = meta.replica();
    String leaderId = replica.leaderId();
    if (leaderId == null) {
      if (System.nanoTime() - firstTickNanos >= waitNanos) {
        takeOverIfLost(meta);
      }
    } else if (!leaderId.equals(directory.identity().nodeId())) {
      abandon(leaderId + " leads it");
    } else if (replica.isLeader()) {
      if (replica.status().members().size() > 1) {
        abandon("this node was elected");
      } else {
        complete(meta);
      }
    }
  }

  /** This node may be the one that is cut off, so it asks the others. */
  private void takeOverIfLost(Group meta) {
    if (check.confirmsLoss()) {
      floors.hold(meta);
      meta.replica().becomeOnlyMember();
    } else if (!meta.hold().isRecovering()) {
      check.refutation().ifPresent(this::abandon);
    }
  }

  /** A request that stayed would split the cluster at some later election. */
  private void abandon(String evidence) {
    LOG.warn("meta is not recovered, since it still has a quorum evidence=\"{}\"", evidence);
    directory.recoverMeta(false);
  }

  private void complete(Group meta) {
    if (!meta.hold().isRecovering()) {
      floors.hold(meta);
    }
    if (!step.isDone()) {
      return;
    }
    if (isRecorded) {
      directory.recoverMeta(false);
      floors.release(meta);
    } else if (floors.raiseSurvivor(meta, 0)) {
      step.begin(
          catalog.changeDespiteHold(meta, job()).thenRun(() -> isRecorded = true),
          "recording the recovery of meta");
    }
  }

  private CatalogChange.Builder job() {
    String self = directory.identity().nodeId();
    ChangeMembersRequest.Builder change =
        ChangeMembersRequest.newBuilder()
            .setKind(MembershipJob.RECOVERY)
            .setTarget("group/" + CatalogKeys.GROUP)
            .addSteps(
                WantedMembers.newBuilder()
                    .setGroupId(CatalogKeys.GROUP)
                    .addVoters(self)
                    .setSurvivor(self));
    return CatalogChange.newBuilder().setChangeMembers(change);
  }
}
