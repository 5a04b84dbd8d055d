package io.quorate.storage.controller.backup;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.proto.catalog.RevertWorks;
import io.quorate.storage.apply.HistoryHolds;
import io.quorate.storage.apply.HistoryHolds.HeldRevision;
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
 * Keeps the {@link HistoryHolds} of the groups that this node leads equal to what the running
 * reverts and restores in place need. On the reconciler thread.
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

  void tick(Group group, CatalogView view) {
    String groupId = group.groupId();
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

  private List<Command.Mutation> changes(Group group, CatalogView view) {
    List<Command.Mutation> changes = new ArrayList<>();
    Map<Long, HeldRevision> unneeded = new HashMap<>(group.machine().historyHolds().byJob());
    for (JobRecord job : view.getJobsList()) {
      OptionalLong revision = neededRevision(job, group.groupId());
      if (revision.isPresent() && unneeded.remove(job.getJobId()) == null) {
        changes.add(
            HistoryHolds.hold(job.getJobId(), hold(job, revision.getAsLong(), group, view)));
      }
    }
    unneeded.forEach(
        (jobId, held) -> {
          if (view.getRevision() > held.catalogRevision()) {
            changes.add(HistoryHolds.release(jobId));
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
