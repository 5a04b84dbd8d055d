package io.quorate.model.scan;

import io.quorate.model.routing.GroupRoute;
import io.quorate.model.routing.TenantRoute.GroupShards;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One group's part of a scan: rows that were fetched and not yet taken, and where the next fetch
 * begins. All fetches after the first are at the first one's revision.
 */
public final class GroupCursor {
  /** After a large folder, the next one is probably large too, and only its first key is needed. */
  private static final int ROWS_AFTER_SKIP = 4;

  private final int tenantId;
  private long epoch;
  private final GroupShards part;
  private final ScanRange range;
  private ScanRange rest;
  private long revision;
  private boolean pinned;
  private boolean hasFetched;
  private boolean more;
  private List<Entry> rows = List.of();
  private int next;
  private int maxRows = Integer.MAX_VALUE;

  /** The highest commit number of a transaction over several groups in the first page. */
  private long lastCommit;

  /**
   * The number that the revision must be advanced to before rows are taken; 0 if it need not be.
   */
  private long missingCommit;

  /** Creates a cursor before the first row. */
  GroupCursor(int tenantId, long epoch, GroupShards part, ScanRange range) {
    this.tenantId = tenantId;
    this.epoch = epoch;
    this.part = part;
    this.range = range;
    this.rest = range;
    // A new scan always fetches, even for an empty range: the reply pins the revision.
    this.more = true;
  }

  /** Sets the revision of all fetches, before the first one. */
  void pin(long chosen) {
    pinned = true;
    revision = chosen;
    // A group is at revision 0 before its first write; that can't be requested and has no rows.
    more = chosen > 0 && !rest.empty();
  }

  public GroupRoute group() {
    return part.group();
  }

  long revision() {
    return revision;
  }

  boolean hasRevision() {
    return pinned;
  }

  long lastCommit() {
    return lastCommit;
  }

  /** Makes the scan include a transaction that another group's first page has. */
  void include(long commit) {
    missingCommit = commit > lastCommit && revision > 0 ? commit : 0;
  }

  /** The next row, null when it has to be fetched or there is none. */
  @Nullable Entry head() {
    return next < rows.size() ? rows.get(next) : null;
  }

  Entry take() {
    return rows.get(next++);
  }

  /**
   * Skips the rows before a key, in an ascending scan whose revision is pinned.
   *
   * @param key empty to skip all rows
   */
  void skipTo(byte[] key) {
    if (key.length == 0) {
      next = rows.size();
      more = false;
      return;
    }
    int before = next;
    while (next < rows.size() && Arrays.compareUnsigned(rows.get(next).key(), key) < 0) {
      next++;
    }
    if (Arrays.compareUnsigned(rest.start(), key) < 0) {
      rest = new ScanRange(key, rest.end(), rest.keysOnly(), false, rest.listsPurged());
      more = more && !rest.empty();
      boolean wasOneFolder = before <= 1 && next > before;
      maxRows = wasOneFolder ? ROWS_AFTER_SKIP : maxRows;
    }
  }

  boolean needsFetch() {
    return missingCommit != 0 || (next == rows.size() && more);
  }

  /** Whether the last page had no rows, although the group reported more. */
  public boolean stalled() {
    return hasFetched && rows.isEmpty() && more;
  }

  boolean exhausted() {
    return missingCommit == 0 && next == rows.size() && !more;
  }

  /** Returns the read for the next page, or for the revision that has a missing transaction. */
  public ReadOperation fetch(int limit, int maxBytes) {
    if (missingCommit != 0) {
      return new ReadOperation.Commits(tenantId, part.shards()[0], epoch, revision, missingCommit);
    }
    return new ReadOperation.Scan(
        tenantId,
        part.shards(),
        epoch,
        revision,
        rest.start(),
        rest.end(),
        Math.min(limit, maxRows),
        maxBytes,
        rest.keysOnly(),
        rest.reverse(),
        rest.listsPurged());
  }

  /**
   * Accepts the result of a {@link #fetch}.
   *
   * @throws QuorateException if the group rejected the read
   */
  public void fetched(ReadResult result) {
    if (missingCommit != 0) {
      advanceTo(Refusals.expect(ReadResult.CommitPoint.class, result).revision());
      return;
    }
    if (hasFetched
        && epoch != ReadOperation.FORMER_OWNER
        && result instanceof ReadResult.Refused refused
        && refused.code() == ErrorCode.STALE_EPOCH) {
      // The first page has shown that the group had the shards at this revision.
      epoch = ReadOperation.FORMER_OWNER;
      return;
    }
    ReadResult.Page page = Refusals.expect(ReadResult.Page.class, result);
    if (pinned && page.revision() != revision) {
      throw new IllegalStateException(
          "requested revision " + revision + " of " + group() + ", got " + page.revision());
    }
    pinned = true;
    hasFetched = true;
    lastCommit = page.lastCommit();
    revision = page.revision();
    rows = page.entries();
    next = 0;
    maxRows = (int) Math.min(Integer.MAX_VALUE, 4L * maxRows);
    more = page.more() && revision > 0;
    if (!rows.isEmpty()) {
      rest = rest.after(rows.get(rows.size() - 1).key());
      more = more && !rest.empty();
    }
  }

  private void advanceTo(long whole) {
    missingCommit = 0;
    if (whole != revision) {
      rest = range;
      rows = List.of();
      hasFetched = false;
      pin(whole);
    }
  }
}
