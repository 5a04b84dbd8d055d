package io.quorate.model.scan;

import io.quorate.model.routing.GroupRoute;
import io.quorate.model.routing.ShardLayout;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Entry;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A k-way merge of the pages of several groups, in key order. It does no I/O: the caller fetches a
 * page for each {@linkplain #drained drained} cursor, takes rows, and repeats.
 *
 * <p>Groups apply a transaction at different moments. If the first pages differ in their last
 * transaction over several groups, the groups that lag are read again at the revision that has it.
 * Not thread-safe.
 */
public final class MergedScan {
  private static final int MAX_STARTS = 8;

  private final List<GroupCursor> cursors;
  private final boolean reverse;
  private final Folders folders;
  private boolean isAligned;

  /**
   * Creates a scan that returns only the first row of each folder. With folders, it must ascend.
   */
  public MergedScan(int tenantId, ShardLayout layout, ScanRange range, Folders folders) {
    this.folders = folders;
    this.cursors =
        layout.groups().stream()
            .map(group -> new GroupCursor(tenantId, layout.epoch(), group, range))
            .toList();
    this.reverse = range.reverse();
  }

  /**
   * Whether a scan of the present that has returned nothing yet starts again after a failure. A
   * compaction can remove its revisions between two fetches, and its caller has not chosen them.
   *
   * @param starts how often it has started
   */
  public static boolean startsAgain(Throwable failure, int starts) {
    return starts < MAX_STARTS
        && failure instanceof QuorateException error
        && error.code() == ErrorCode.REVISION_COMPACTED;
  }

  public List<GroupRoute> groups() {
    return cursors.stream().map(GroupCursor::group).toList();
  }

  /** Sets the revision at which each group is read, by the group's id, before the first fetch. */
  public void pin(ToLongFunction<String> revisionOf) {
    cursors.forEach(cursor -> cursor.pin(revisionOf.applyAsLong(cursor.group().groupId())));
  }

  /** The revision of each group; complete once it is pinned or each group has returned a page. */
  public SortedMap<String, Long> revisions() {
    SortedMap<String, Long> revisions = new TreeMap<>();
    cursors.forEach(cursor -> revisions.put(cursor.group().groupId(), cursor.revision()));
    return revisions;
  }

  /** The cursors that need their next page before another row can be taken. */
  public List<GroupCursor> drained() {
    align();
    return cursors.stream().filter(GroupCursor::needsFetch).toList();
  }

  private void align() {
    if (!isAligned && cursors.stream().allMatch(GroupCursor::hasRevision)) {
      isAligned = true;
      long newest = cursors.stream().mapToLong(GroupCursor::lastCommit).max().orElse(0);
      cursors.forEach(cursor -> cursor.include(newest));
    }
  }

  /** The number of groups that may have more rows; 0 at the end of the scan. */
  public int activeGroups() {
    return (int) cursors.stream().filter(cursor -> !cursor.exhausted()).count();
  }

  /**
   * Appends the next rows to a list, until a cursor is drained, the scan ends or a limit is
   * reached.
   *
   * @param maxRows the limit on the size of the list
   * @param maxBytes stops after the row that reaches this many bytes of keys and values
   * @return the bytes of the appended keys and values
   */
  public long take(List<Entry> rows, long maxRows, long maxBytes) {
    align();
    long bytes = 0;
    while (rows.size() < maxRows && bytes < maxBytes) {
      GroupCursor first = first();
      if (first == null) {
        break;
      }
      Entry row = first.take();
      rows.add(row);
      bytes += row.bytes();
      skipFolderOf(row.key());
    }
    return bytes;
  }

  /** Skips the rest of a key's folder, if it is in one. The revisions must be pinned. */
  public void skipFolderOf(byte[] key) {
    byte[] folder = folders.of(key);
    if (folder != null) {
      byte[] end = KeyPrefix.end(folder);
      cursors.forEach(cursor -> cursor.skipTo(end));
    }
  }

  /** The cursor with the next row; null at the end, and while a drained cursor may have it. */
  private @Nullable GroupCursor first() {
    GroupCursor first = null;
    Entry firstRow = null;
    for (GroupCursor cursor : cursors) {
      if (cursor.needsFetch()) {
        return null;
      }
      Entry head = cursor.head();
      if (head != null && (firstRow == null || isBefore(head, firstRow))) {
        first = cursor;
        firstRow = head;
      }
    }
    return first;
  }

  private boolean isBefore(Entry one, Entry other) {
    int order = Arrays.compareUnsigned(one.key(), other.key());
    return reverse ? order > 0 : order < 0;
  }
}
