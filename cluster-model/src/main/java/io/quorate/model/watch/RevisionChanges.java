package io.quorate.model.watch;

import io.quorate.proto.op.Change;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.TransactionPart;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All changes of one revision of a group, which a watcher receives as one event.
 *
 * @param part the index of its group in the positions
 * @param at the position of a watcher that has received it
 * @param changes empty only for a part of a transaction over several groups
 * @param transaction null unless the revision is such a part
 */
public record RevisionChanges(
    int part,
    long revision,
    Positions at,
    List<Change> changes,
    @Nullable TransactionPart transaction) {
  /** Splits by revision a group's response to a watch at the position {@code before}. */
  public static List<RevisionChanges> split(
      Positions before, int part, ReadResult.Changed changed) {
    List<RevisionChanges> revisions = new ArrayList<>();
    List<Change> changes = changed.changes();
    List<TransactionPart> parts = changed.parts();
    int nextChange = 0;
    int nextPart = 0;
    while (nextChange < changes.size() || nextPart < parts.size()) {
      long revision =
          nextChange < changes.size() ? changes.get(nextChange).revision() : Long.MAX_VALUE;
      TransactionPart transaction = null;
      if (nextPart < parts.size() && parts.get(nextPart).revision() <= revision) {
        transaction = parts.get(nextPart++);
        revision = transaction.revision();
      }
      int from = nextChange;
      while (nextChange < changes.size() && changes.get(nextChange).revision() == revision) {
        nextChange++;
      }
      boolean isLast = nextChange == changes.size() && nextPart == parts.size();
      Positions at = before.with(part, isLast ? changed.upTo() : revision);
      revisions.add(
          new RevisionChanges(part, revision, at, changes.subList(from, nextChange), transaction));
    }
    return revisions;
  }

  public String group() {
    return at.group(part);
  }

  /** The same event for a watcher that is elsewhere in the other groups. */
  public RevisionChanges withPosition(Positions other) {
    return new RevisionChanges(part, revision, other, changes, transaction);
  }
}
