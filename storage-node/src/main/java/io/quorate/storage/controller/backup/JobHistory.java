package io.quorate.storage.controller.backup;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.proto.catalog.RevertWorks;
import io.quorate.storage.apply.HistoryHolds;
import io.quorate.storage.apply.HistoryHolds.HeldRevision;
import io.quorate.storage.command.Command;
import io.quorate.storage.group.Group;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link HistoryHolds} of the groups that this node leads equal to what the running
 * reverts and restores in place need. On the reconciler thread.
 */
final class JobHistory {
  private static final Logger LOG = LoggerFactory.getLogger(JobHistory.class);

  /** The groups that have a proposal in flight. */
  private final Set<String> proposing = ConcurrentHashMap.newKeySet();

  void tick(Group group, CatalogView view) {
    String groupId = group.groupId();
    if (group.isMeta() || !group.replica().isLeader() || !FormatLevel.UNDO.isActiveIn(view)) {
      return;
    }
    List<Command.Mutation> changes = changes(groupId, group.machine().historyHolds(), view);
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

  private static List<Command.Mutation> changes(
      String groupId, HistoryHolds holds, CatalogView view) {
    List<Command.Mutation> changes = new ArrayList<>();
    Map<Long, HeldRevision> unneeded = new HashMap<>(holds.byJob());
    for (JobRecord job : view.getJobsList()) {
      OptionalLong revision = neededRevision(job, groupId);
      if (revision.isPresent() && unneeded.remove(job.getJobId()) == null) {
        changes.add(
            HistoryHolds.hold(
                job.getJobId(), new HeldRevision(revision.getAsLong(), view.getRevision())));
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

  private static OptionalLong neededRevision(JobRecord job, String groupId) {
    if (RevertWorks.needs(job.getRevert(), groupId)) {
      return OptionalLong.of(job.getRevert().getScope().getTargetOrThrow(groupId));
    }
    return job.getOverwrite().getGroupsList().contains(groupId)
        ? BackupCopier.savedRevision(job, groupId)
        : OptionalLong.empty();
  }
}
