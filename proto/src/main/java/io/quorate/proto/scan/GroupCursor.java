package io.quorate.proto.scan;

import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.routing.GroupRoute;
import io.quorate.proto.routing.TenantRoute.GroupShards;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One group's part of a scan: rows that were fetched and not yet taken, and where the next fetch
 * begins. All fetches after the first are at the first one's revision.
 */
public final class GroupCursor {
  private final int tenantId;
  private final long epoch;
  private final GroupShards part;
  private ScanRange rest;
  private long revision;
  private boolean pinned;
  private boolean more;
  private List<Entry> rows = List.of();
  private int next;

  /** Creates a cursor before the first row. */
  GroupCursor(int tenantId, long epoch, GroupShards part, ScanRange range) {
    this.tenantId = tenantId;
    this.epoch = epoch;
    this.part = part;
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

  /** The next row, null when it has to be fetched or there is none. */
  @Nullable Entry head() {
    return next < rows.size() ? rows.get(next) : null;
  }

  Entry take() {
    return rows.get(next++);
  }

  boolean needsFetch() {
    return next == rows.size() && more;
  }

  /** Whether the last page had no rows, although the group reported more. */
  public boolean stalled() {
    return rows.isEmpty() && more;
  }

  boolean exhausted() {
    return next == rows.size() && !more;
  }

  /** Returns the read for the next page. */
  public ReadOperation.Scan fetch(int limit, int maxBytes) {
    return new ReadOperation.Scan(
        tenantId,
        part.shards(),
        epoch,
        revision,
        rest.start(),
        rest.end(),
        limit,
        maxBytes,
        rest.keysOnly(),
        rest.reverse());
  }

  /**
   * Accepts the result of a {@link #fetch}.
   *
   * @throws QuorateException if the group rejected the read
   */
  public void fetched(ReadResult result) {
    ReadResult.Page page = Refusals.expect(ReadResult.Page.class, result);
    if (pinned && page.revision() != revision) {
      throw new IllegalStateException(
          "requested revision " + revision + " of " + group() + ", got " + page.revision());
    }
    pinned = true;
    revision = page.revision();
    rows = page.entries();
    next = 0;
    more = page.more() && revision > 0;
    if (!rows.isEmpty()) {
      rest = rest.after(rows.get(rows.size() - 1).key());
      more = more && !rest.empty();
    }
  }
}
