package io.quorate.storage.data.watch;

import io.quorate.proto.op.Change;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.TransactionPart;
import io.quorate.storage.data.apply.state.LastCommit;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.mvcc.MvccStore.ChangeBudget;
import io.quorate.storage.data.mvcc.MvccStore.ChangePage;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Finds the revisions of a page that are parts of transactions over several groups. Each of them
 * wrote a version of the tenant's {@link LastCommit}, whose history is kept at least as long as
 * that of the tenant's keys. A tenant without such transactions pays one lookup for a page with
 * changes. Valid while the view is open.
 */
record PartMarks(StateView view, int tenantId) {
  /** Adds the parts to which the page has changes. */
  ReadResult.Changed ofChanges(ReadResult.Changed page) {
    List<Change> changes = page.changes();
    List<TransactionPart> parts = new ArrayList<>();
    // The parts above this revision are all found.
    long unknownUpTo = Long.MAX_VALUE;
    for (int i = changes.size() - 1; i >= 0 && unknownUpTo >= changes.get(0).revision(); i--) {
      long revision = changes.get(i).revision();
      if (revision <= unknownUpTo) {
        LastCommit last = LastCommit.at(view, tenantId, revision);
        if (last.revision() == revision) {
          parts.add(partOf(last));
        }
        unknownUpTo = Math.min(last.revision(), revision - 1);
      }
    }
    Collections.reverse(parts);
    return parts.isEmpty() ? page : new ReadResult.Changed(page.upTo(), changes, parts);
  }

  /** Adds all parts after a revision. The page ends earlier if there are too many. */
  ReadResult.Changed all(ReadResult.Changed page, long after) {
    byte[] key = LastCommit.storeKey(tenantId);
    ChangePage versions =
        view.changes(
            List.of(new KeyRange(key, Keys.successor(key))),
            after,
            new ChangeBudget(Limits.MAX_CHANGES, Integer.MAX_VALUE, 0));
    List<TransactionPart> parts =
        versions.changes().stream()
            .filter(version -> version.next() != null && version.revision() <= page.upTo())
            .map(version -> partOf(LastCommit.of(version.next())))
            .toList();
    return new ReadResult.Changed(page.upTo(), page.changes(), parts).until(versions.upTo());
  }

  private static TransactionPart partOf(LastCommit commit) {
    return new TransactionPart(commit.revision(), commit.number(), commit.writers());
  }
}
