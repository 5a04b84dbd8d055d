package io.quorate.storage.controller.backup;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.BackupWorks;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.proto.catalog.RevertWorks;
import io.quorate.storage.apply.HistoryHold.Holder;
import io.quorate.storage.apply.HistoryHold.Kind;
import io.quorate.storage.apply.StoredHolds;
import io.quorate.storage.apply.StoredHolds.HeldRevision;
import io.quorate.storage.command.Command;
import io.quorate.storage.group.Group;
import io.quorate.storage.mvcc.RevisionException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the holds on the history of this node's replicas equal to what the running backups, reverts
 * and restores in place need. Every replica takes the local holds, since it may be elected. The
 * leader writes the {@link StoredHolds}. On the reconciler thread, before the jobs' steps.
 */
final class JobHistory {
  private static final Logger LOG = LoggerFactory.getLogger(JobHistory.class);

  /** Compactions lag behind the history window by less than this. */
  private static final long WINDOW_MARGIN_MS = TimeUnit.MINUTES.toMillis(2);

  private final long historyMs;

  /** The groups that have a proposal in flight. */
  private final Set<String> proposing = ConcurrentHashMap.newKeySet();

  JobHistory(long historyMs) {
    this.historyMs = historyMs;
  }

  /** Who holds history for a job in its current phase. */
  static Holder holder(JobRecord job) {
    boolean writes = job.hasRevert() || BackupWorks.current(job).getRestore();
    return new Holder(writes ? Kind.ROLLBACK : Kind.BACKUP, job.getJobId());
  }

  void tick(Group group, CatalogView view) {
    String groupId = group.groupId();
    Map<Holder, Long> local = new HashMap<>();
    for (JobRecord job : view.getJobsList()) {
      backupRevision(job, group).ifPresent(revision -> local.put(holder(job), revision));
    }
    group.historyHolds().keepForJobs(local);
    if (group.isMeta() || !group.replica().isLeader() || !FormatLevel.UNDO.isActiveIn(view)) {
      return;
    }
    List<Command.Mutation> changes;
    try {
      changes = changes(group, view);
    } catch (RevisionException e) {
      LOG.debug("compacted while a history hold was chosen, retrying group={}", groupId, e);
      return;
    }
    if (!changes.isEmpty() && proposing.add(groupId)) {
      group
          .propose(new Command.CatalogUpdate(List.of(), changes))
          .whenComplete(
              (result, error) -> {
                proposing.remove(groupId);
                if (error != null) {
                  LOG.debug("history holds not written, retrying group={}", groupId, error);
                }
              });
    }
  }

  /**
   * A backup needs its cut until the group is copied. A restore in place needs it to the end, to
   * detect later deletions, also before its stored hold exists.
   */
  private static OptionalLong backupRevision(JobRecord job, Group group) {
    List<String> left = job.getBackup().getGroupsList();
    boolean isToCopy = !job.getBackup().getRestore() && left.contains(group.groupId());
    if (!isToCopy && !job.hasOverwrite()) {
      return OptionalLong.empty();
    }
    OptionalLong saved = BackupCopier.savedRevision(job, group.groupId());
    // Without a point in the cut, the step copies the revision that it finds. Meta goes last.
    return saved.isEmpty() && isToCopy && (!group.isMeta() || left.size() == 1)
        ? OptionalLong.of(group.machine().position().compactRevision())
        : saved;
  }

  private List<Command.Mutation> changes(Group group, CatalogView view) {
    List<Command.Mutation> changes = new ArrayList<>();
    Map<Long, HeldRevision> unneeded = new HashMap<>(group.machine().storedHolds().byJob());
    for (JobRecord job : view.getJobsList()) {
      OptionalLong revision = neededRevision(job, group.groupId());
      if (revision.isPresent() && unneeded.remove(job.getJobId()) == null) {
        changes.add(StoredHolds.hold(job.getJobId(), hold(job, revision.getAsLong(), group, view)));
      }
    }
    unneeded.forEach(
        (jobId, held) -> {
          if (view.getRevision() > held.catalogRevision()) {
            changes.add(StoredHolds.release(jobId));
          }
        });
    return changes;
  }

  private HeldRevision hold(JobRecord job, long revision, Group group, CatalogView view) {
    if (job.hasRevert()) {
      // Otherwise each revert could take over an earlier one's hold, and keep the history forever.
      long oldest = group.revisionAt(job.getStartedAtMs() - historyMs - WINDOW_MARGIN_MS);
      return new HeldRevision(
          Math.max(revision, oldest), view.getRevision(), job.getRevert().getScope().getTenantId());
    }
    TenantRecord tenant = job.getOverwrite().getTenant();
    return new HeldRevision(
        revision, view.getRevision(), tenant.getShards() == 0 ? 0 : tenant.getTenantId());
  }

  private static OptionalLong neededRevision(JobRecord job, String groupId) {
    if (job.hasRevert()) {
      return RevertWorks.oldestRead(job.getRevert(), groupId);
    }
    return job.getOverwrite().getGroupsList().contains(groupId)
        ? BackupCopier.savedRevision(job, groupId)
        : OptionalLong.empty();
  }
}
