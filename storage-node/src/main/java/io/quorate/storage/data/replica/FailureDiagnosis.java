package io.quorate.storage.data.replica;

import com.google.common.base.Throwables;
import io.quorate.internal.v1.Finding;
import io.quorate.storage.data.apply.DivergenceException;
import io.quorate.storage.data.apply.saving.DiskExhaustedException;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.replica.ReplicaState.Failed;
import io.quorate.storage.data.replica.ReplicaState.Remedy;
import io.quorate.storage.data.snapshot.SnapshotDamagedException;
import io.quorate.storage.platform.finding.DamageCounts;
import io.quorate.storage.platform.finding.DamageCounts.FileKind;
import io.quorate.storage.platform.finding.Findings;
import java.io.UncheckedIOException;

/** Decides what a replica's failure means: its remedy, and the finding that health shows. */
record FailureDiagnosis(String nodeId, RepairLimit repairs, DamageCounts damage) {

  /**
   * Diagnoses a failure, and counts it if damage has caused it.
   *
   * @param served false if the replica failed while it was opened
   */
  Failed of(String groupId, Throwable failure, boolean served, long nowMs) {
    String group = "Group " + groupId + ": ";
    String repair =
        "Copy it again from the other replicas: quorate cluster repair %s %s"
            .formatted(nodeId, groupId);
    String automatic =
        repairs.allows(groupId, nowMs)
            ? "The cluster repairs it by itself when the other replicas are a healthy quorum. If it"
                + " does not: "
            : "Automatic repairs are off or have reached their limit (repair.max_per_day); check"
                + " the node's disk. ";
    if (failure instanceof ReplicaFailure unusable) {
      damage.found(unusable.file());
      return failed(
          Remedy.REPAIR, unusable.code(), group + failure.getMessage(), automatic + repair);
    }
    if (failure instanceof DivergenceException) {
      String remedy = "Copy the data directory for an analysis. " + repair;
      return failed(Remedy.OPERATOR, "replica_diverged", group + failure.getMessage(), remedy);
    }
    String rebuild =
        "The node rebuilds the replica from its snapshot and log by itself, once the disk has"
            + " room. If it fails again and again: "
            + repair;
    if (failure instanceof SnapshotDamagedException) {
      damage.found(FileKind.SNAPSHOT);
      String message = group + "the snapshot can't be used: " + failure.getMessage();
      // Opening the replica looks for an earlier snapshot.
      return served
          ? failed(Remedy.REBUILD, "snapshot_damaged", message, rebuild)
          : failed(Remedy.REPAIR, "snapshot_damaged", message, automatic + repair);
    }
    if (failure.getCause() instanceof StoreDamagedException cause) {
      damage.found(FileKind.STORE);
      String message = group + "the store is damaged: " + cause.getMessage();
      return failed(Remedy.REBUILD, "store_failed", message, rebuild);
    }
    if (!served && Throwables.getRootCause(failure) instanceof DiskExhaustedException) {
      // Its old snapshot and its log can be far larger than the group's current state.
      return failed(
          Remedy.REBUILD_OR_REPAIR,
          "store_failed",
          group + "the disk has no room for a store beside the snapshot and the log",
          "Free some space. " + automatic + repair);
    }
    if (hasFailedFiles(failure)) {
      return failed(Remedy.REBUILD, "store_failed", group + failure.getMessage(), rebuild);
    }
    String restart =
        "Restart the node: it rebuilds the replica from its snapshot and log. If that fails too: ";
    return failed(Remedy.OPERATOR, "replica_failed", group + failure, restart + repair);
  }

  private static boolean hasFailedFiles(Throwable failure) {
    return failure instanceof StoreFailedException
        || failure instanceof UncheckedIOException
        // A write to a mapped file on a full disk.
        || failure instanceof InternalError;
  }

  private static Failed failed(Remedy remedy, String code, String message, String advice) {
    Finding finding = Findings.error(code, message, advice);
    return new Failed(finding, remedy);
  }
}
