package io.quorate.storage.control.job.step;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.apply.state.StoredHolds.HeldRevision;
import io.quorate.storage.data.group.Group;
import java.util.OptionalLong;

/** The history that the jobs of one kind need in a group. Jobs of other kinds get empty results. */
public interface HistoryNeeds {
  /** Who holds history for a job of this kind in its current phase. */
  Holder holder(JobRecord job);

  /** The revision that every replica keeps by itself. */
  default OptionalLong local(JobRecord job, Group group) {
    return OptionalLong.empty();
  }

  /** The revision that the group keeps by a hold in its state. */
  OptionalLong stored(JobRecord job, String groupId);

  /** The stored hold for that revision. */
  HeldRevision hold(JobRecord job, long revision, Group group, CatalogView view);
}
