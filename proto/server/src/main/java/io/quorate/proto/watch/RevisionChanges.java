package io.quorate.proto.watch;

import io.quorate.proto.op.Change;
import io.quorate.proto.op.ReadResult;
import java.util.ArrayList;
import java.util.List;

/**
 * All changes of one revision of a group, which a watcher receives as one event.
 *
 * @param part the index of its group in the positions
 * @param at the position of a watcher that has received it
 */
public record RevisionChanges(int part, long revision, Positions at, List<Change> changes) {
  /** Splits by revision a group's response to a watch at the position {@code before}. */
  public static List<RevisionChanges> split(
      Positions before, int part, ReadResult.Changed changed) {
    List<RevisionChanges> revisions = new ArrayList<>();
    List<Change> changes = changed.changes();
    int from = 0;
    for (int to = 1; to <= changes.size(); to++) {
      long revision = changes.get(from).revision();
      if (to == changes.size() || changes.get(to).revision() != revision) {
        Positions at = before.with(part, to == changes.size() ? changed.upTo() : revision);
        revisions.add(new RevisionChanges(part, revision, at, changes.subList(from, to)));
        from = to;
      }
    }
    return revisions;
  }

  public String group() {
    return at.group(part);
  }
}
