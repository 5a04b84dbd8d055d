package io.quorate.storage.control.job.step;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.apply.state.StoredHolds;
import io.quorate.storage.data.apply.state.StoredHolds.HeldRevision;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.RevisionException;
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
 * Keeps the holds on the history of this node's replicas equal to what the running jobs need. Every
 * replica takes the local holds, since it may be elected. The leader writes the {@link
 * StoredHolds}. On the reconciler thread, before the jobs' steps.
 */
public final class JobHistory {
  private static final Logger LOG = LoggerFactory.getLogger(JobHistory.class);

  private final List<HistoryNeeds> kinds;

  /** The groups that have a proposal in flight. */
  private final Set<String> proposing = ConcurrentHashMap.newKeySet();

  public JobHistory(HistoryNeeds... kinds) {
    this.kinds = List.of(kinds);
  }

  public void tick(Group group, CatalogView view) {
    String groupId = group.groupId();
    Map<Holder, Long> local = new HashMap<>();
    for (JobRecord job : view.getJobsList()) {
      kinds.forEach(kind ->
          kind.local(job, group).ifPresent(revision -> local.put(kind.holder(job), revision)));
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
          .whenComplete((result, error) -> {
            proposing.remove(groupId);
            if (error != null) {
              LOG.debug("history holds not written, retrying group={}", groupId, error);
            }
          });
    }
  }

  private List<Command.Mutation> changes(Group group, CatalogView view) {
    List<Command.Mutation> changes = new ArrayList<>();
    Map<Long, HeldRevision> unneeded = new HashMap<>(group.machine().storedHolds().byJob());
    for (JobRecord job : view.getJobsList()) {
      for (HistoryNeeds kind : kinds) {
        OptionalLong revision = kind.stored(job, group.groupId());
        if (revision.isPresent() && unneeded.remove(job.getJobId()) == null) {
          changes.add(
              StoredHolds.hold(job.getJobId(), kind.hold(job, revision.getAsLong(), group, view)));
        }
      }
    }
    unneeded.forEach((jobId, held) -> {
      if (view.getRevision() > held.catalogRevision()) {
        changes.add(StoredHolds.release(jobId));
      }
    });
    return changes;
  }
}
