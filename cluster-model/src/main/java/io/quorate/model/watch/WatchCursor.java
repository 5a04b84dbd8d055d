package io.quorate.model.watch;

import io.quorate.model.routing.ShardLayout;
import io.quorate.proto.op.ReadResult;
import java.util.List;
import java.util.Map;

/**
 * Decides what a watch reads next, at a gateway or at a node. It does no I/O.
 *
 * <p>A watch that is behind a move first reads the source and the target up to their handover, and
 * only then takes the next layout. So it gets each key's changes once and in order, and none of the
 * rows that the move has copied or deleted. Immutable.
 */
public record WatchCursor(ShardLayout layout, Positions at) {
  /**
   * The cursor at the start of a watch.
   *
   * @throws QuorateException if the start does not fit the groups, or its history is gone
   */
  public static WatchCursor of(ShardLayout current, WatchStart start) {
    if (start instanceof WatchStart.Resume resume) {
      ShardLayout then = current.at(Positions.parse(resume.token()));
      return new WatchCursor(then, Positions.resume(resume.token(), then.groupIds())).settled();
    } else if (start instanceof WatchStart.FromRevision from) {
      ShardLayout then =
          current.groups().size() == 1 ? current.atRevision(from.revision() - 1) : current;
      return new WatchCursor(then, Positions.before(from.revision(), then.groupIds())).settled();
    }
    return new WatchCursor(
        current, new Positions(current.groupIds(), new long[current.groups().size()]));
  }

  /** The same positions under a newer routing table. */
  public WatchCursor relocated(ShardLayout current) {
    return of(current, new WatchStart.Resume(at.text()));
  }

  /** The group that must be read before the watch can pass the next move; -1 if there is none. */
  public int drainingPart() {
    for (String groupId : List.of(layout.endedBy().getSource(), layout.endedBy().getTarget())) {
      int part = at.groups().indexOf(groupId);
      if (part >= 0 && at.at(part) < layout.lastRevision(groupId)) {
        return part;
      }
    }
    return -1;
  }

  /**
   * As {@link #bounded}, for any result. It is no error if only the changes of a later layout are
   * too old to be read, such as the deletions of the move.
   */
  public ReadResult within(int part, ReadResult result) {
    long last = layout.lastRevision(at.group(part));
    if (result instanceof ReadResult.Compacted compacted && compacted.after() >= last) {
      return new ReadResult.Changed(last, List.of());
    }
    return result instanceof ReadResult.Changed changed ? bounded(part, changed) : result;
  }

  /** A group's response, without the changes that belong to a later layout. */
  public ReadResult.Changed bounded(int part, ReadResult.Changed changed) {
    return changed.until(layout.lastRevision(at.group(part)));
  }

  /** This cursor after all moves whose groups it has drained. */
  public WatchCursor settled() {
    if (layout.isCurrent() || drainingPart() >= 0) {
      return this;
    }
    ShardLayout next = layout.next();
    Map<String, Long> revisions = at.byGroup();
    revisions.put(layout.endedBy().getTarget(), layout.endedBy().getTargetRevision());
    revisions.keySet().retainAll(next.groupIds());
    return new WatchCursor(next, Positions.of(revisions)).settled();
  }
}
