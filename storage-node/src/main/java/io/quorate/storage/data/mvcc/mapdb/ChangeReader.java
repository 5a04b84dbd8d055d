package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.MvccStore.Change;
import io.quorate.storage.data.mvcc.MvccStore.ChangeBudget;
import io.quorate.storage.data.mvcc.MvccStore.ChangePage;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads changes in revision order.
 *
 * <p>Each change left one record in the history: the version that it superseded, or a creation
 * marker. {@link RevisionReader} finds the new version at the change's revision. A generation
 * filled by writes covers a contiguous range of revisions, so few are searched; generations loaded
 * from a snapshot may each hold records of any revision.
 *
 * <p>Thread-safe; the caller holds a reference to the tree that it passes.
 */
record ChangeReader(History history, RevisionReader versions) {

  private static final long MAX_PAGE_BYTES = 32 << 20;

  ChangePage read(
      CurrentTree tree, List<KeyRange> ranges, long after, long published, ChangeBudget budget) {
    try (Generations generations = history.retain()) {
      ChangeRecords records = new ChangeRecords(generations, ranges, after, published);
      ChangePages page = new ChangePages(budget);
      while (records.hasNext()) {
        if (page.isFull()) {
          return new ChangePage(page.revision, page.changes);
        }
        for (HistoryRecord record : records.next()) {
          page.begin(record.supersededBy());
          page.add(change(tree, record, page));
        }
      }
      return new ChangePage(published, page.changes);
    }
  }

  private Change change(CurrentTree tree, HistoryRecord found, ChangePages page) {
    byte[] key = found.key();
    long revision = found.supersededBy();
    Version now = versions.get(tree, key, revision);
    // Without a version of exactly this revision, the change was a deletion.
    Version next = now != null && now.modRevision() == revision ? now : null;
    if (next != null && page.bytes > MAX_PAGE_BYTES) {
      next = next.withValue(Change.LEFT_OUT);
    }
    if (found.isCreation()) {
      return new Change(key, revision, next, null, false, Stamp.NONE);
    }
    Version previous = found.version(!page.wantsPrevious());
    boolean hasValue = page.wantsPrevious() && page.takePrevious(previous.value().length);
    return new Change(
        key,
        revision,
        next,
        hasValue ? previous : previous.withoutValue(),
        hasValue,
        next == null ? found.deletion() : Stamp.NONE);
  }

  /** A page that grows by whole revisions. */
  private static final class ChangePages {
    private final ChangeBudget budget;
    private final List<Change> changes = new ArrayList<>();
    private long revision;
    private long bytes;
    private int previousLeft;

    ChangePages(ChangeBudget budget) {
      this.budget = budget;
    }

    boolean isFull() {
      return !changes.isEmpty() && (changes.size() >= budget.changes() || bytes >= budget.bytes());
    }

    /** Notes the revision of the next change. */
    void begin(long next) {
      if (next != revision) {
        revision = next;
        previousLeft = budget.previousBytes();
      }
    }

    boolean wantsPrevious() {
      return budget.previousBytes() > 0;
    }

    boolean takePrevious(int size) {
      boolean fits = previousLeft > 0 && size <= previousLeft;
      previousLeft -= fits ? size : 0;
      return fits;
    }

    void add(Change change) {
      changes.add(change);
      bytes += change.key().length + bytesOf(change.next()) + bytesOf(change.previous());
    }

    private static int bytesOf(@Nullable Version version) {
      return version == null ? 0 : version.value().length;
    }
  }
}
