package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.apply.state.LastCommit;
import io.quorate.storage.data.apply.state.StateView;

/**
 * Maps a tenant's commit numbers to a group's revisions, by a binary search in the versions of its
 * {@link LastCommit}. Its methods throw {@link RevisionException} if they need compacted history.
 * Valid while the view is open.
 *
 * <p>A transaction that some group has applied is prepared in all its groups. So this group has
 * applied it too, or holds an intent, and the read waits for that.
 */
record CommitTimeline(StateView view, int tenantId) {
  ReadResult read(ReadOperation.Commits read) {
    long included = at(read.revision()).number();
    LastCommit newest = at(view.position().revision());
    boolean isInquiry = read.upTo() == 0;
    boolean mayBePending = newest.number() < (isInquiry ? included + 1 : read.upTo());
    if (mayBePending && view.transactions().blocks(tenantId, KeyLocks.of(read))) {
      return new ReadResult.Refused(ErrorCode.KEY_LOCKED, "");
    }
    if (isInquiry) {
      long next = newest.number() > included ? firstAbove(included, read.revision()).number() : 0;
      return new ReadResult.CommitPoint(read.revision(), included, next, 0);
    } else if (included > read.upTo()) {
      long low = view.position().compactRevision();
      if (at(low).number() > read.upTo()) {
        return new ReadResult.Refused(
            ErrorCode.REVISION_COMPACTED,
            "a transaction over several groups was incomplete at that point, and the state before it has been compacted; read a later state");
      }
      LastCommit first = firstAbove(read.upTo(), low);
      long before = first.revision() - 1;
      return new ReadResult.CommitPoint(
          before, at(before).number(), first.number(), new Timeline(view).timeOf(first.revision()));
    }
    LastCommit last =
        newest.number() <= read.upTo()
            ? newest
            : at(firstAbove(read.upTo(), read.revision()).revision() - 1);
    return new ReadResult.CommitPoint(
        Math.max(read.revision(), last.revision()), last.number(), 0, 0);
  }

  /**
   * The first transaction above a number. The revision {@code from} has none, and the view has one.
   */
  private LastCommit firstAbove(long number, long from) {
    long low = from;
    LastCommit found = at(view.position().revision());
    while (found.revision() - low > 1) {
      long middle = low + (found.revision() - low) / 2;
      LastCommit then = at(middle);
      if (then.number() > number) {
        found = then;
      } else {
        low = middle;
      }
    }
    return found;
  }

  private LastCommit at(long revision) {
    return LastCommit.at(view, tenantId, revision);
  }
}
