package io.quorate.gateway.audit;

import com.google.protobuf.ByteString;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.AuditHead;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.AuditSettings;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.model.audit.AuditDefaults;
import io.quorate.model.audit.AuditLine;
import io.quorate.model.catalog.CatalogKeys;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads audit logs from the catalog leader in chunks, and returns lines as stored. Sequence numbers
 * have no gaps and times decrease only at the lines that the head lists, so a time is found by
 * binary searches. One per event loop.
 */
public record AuditReader(CatalogClient catalog) {
  static final int PIECE = 256;

  /** The most lines scanned for one page, so a selective filter may need several pages. */
  private static final int MAX_LOOKED_AT = 64 * PIECE;

  /** Lines of one tenant's log, from {@code first} inclusive to {@code end} exclusive. */
  public record Range(int tenantId, long first, long end) {
    boolean isEmpty() {
      return first >= end;
    }
  }

  /** A page of lines, and the sequence number below which the next page starts; 0 if none. */
  public record Page(List<byte[]> lines, long next) {}

  public Future<AuditHead> head(int tenantId) {
    return catalog
        .get(CatalogKeys.auditHead(tenantId), AuditHead.parser())
        .map(head -> head.orElse(AuditHead.getDefaultInstance()));
  }

  /** Reads the retention settings of audit logs. */
  public Future<AuditSettings> settings() {
    return catalog
        .get(CatalogKeys.AUDIT_SETTINGS, AuditSettings.parser())
        .map(settings -> settings.orElse(AuditDefaults.SETTINGS));
  }

  /**
   * Finds a range with all lines between two times. If a clock went back, it can have others too.
   *
   * @param after only lines with a higher sequence number are included
   */
  public Future<Range> range(int tenantId, long after, long sinceMs, long untilMs) {
    return head(tenantId)
        .compose(head -> {
          long first = Math.max(head.getPruned().getSequence(), after) + 1;
          List<Future<Range>> runs = new ArrayList<>();
          for (long reset : head.getTimeResetsList()) {
            if (reset > first) {
              runs.add(between(new Range(tenantId, first, reset), sinceMs, untilMs));
              first = reset;
            }
          }
          Future<Range> last =
              between(
                  new Range(tenantId, first, head.getLast().getSequence() + 1), sinceMs, untilMs);
          runs.add(last);
          return Future.all(runs)
              .map(all ->
                  runs.stream()
                      .map(Future::result)
                      .filter(run -> !run.isEmpty())
                      .reduce((older, newer) -> new Range(tenantId, older.first(), newer.end()))
                      .orElseGet(last::result));
        });
  }

  private Future<Range> between(Range run, long sinceMs, long untilMs) {
    return firstAt(run, sinceMs)
        .compose(from ->
            firstAt(new Range(run.tenantId(), from, run.end()), untilMs)
                .map(end -> new Range(run.tenantId(), from, end)));
  }

  /** The first line at or after the time; the range's end if all lines are older. */
  private Future<Long> firstAt(Range range, long timeMs) {
    if (range.isEmpty() || timeMs == Long.MIN_VALUE) {
      return Future.succeededFuture(range.first());
    }
    if (timeMs == Long.MAX_VALUE) {
      return Future.succeededFuture(range.end());
    }
    long middle = range.first() + (range.end() - range.first()) / 2;
    return lines(new Range(range.tenantId(), middle, middle + 1))
        .compose(found -> {
          boolean isLate = !found.isEmpty() && AuditLine.read(found.get(0)).getTimeMs() >= timeMs;
          return firstAt(
              isLate
                  ? new Range(range.tenantId(), range.first(), middle)
                  : new Range(range.tenantId(), middle + 1, range.end()),
              timeMs);
        });
  }

  /** Reads a page of the lines in a range that match the filter, newest first. */
  public Future<Page> newestFirst(Range range, AuditFilter filter, int limit) {
    return newestFirst(range, filter, limit, new ArrayList<>(), MAX_LOOKED_AT);
  }

  private Future<Page> newestFirst(
      Range range, AuditFilter filter, int limit, List<byte[]> found, int budget) {
    if (range.isEmpty() || budget <= 0) {
      return Future.succeededFuture(new Page(found, range.isEmpty() ? 0 : range.end()));
    }
    long start = Math.max(range.first(), range.end() - PIECE);
    return lines(new Range(range.tenantId(), start, range.end()))
        .compose(lines -> {
          for (int i = lines.size() - 1; i >= 0; i--) {
            AuditRecord record = AuditLine.read(lines.get(i));
            if (filter.accepts(record)) {
              found.add(lines.get(i));
              if (found.size() == limit) {
                boolean more = record.getSequence() > range.first();
                return Future.succeededFuture(new Page(found, more ? record.getSequence() : 0));
              }
            }
          }
          Range rest = new Range(range.tenantId(), range.first(), start);
          return newestFirst(rest, filter, limit, found, budget - PIECE);
        });
  }

  /** Reads one chunk of lines, oldest first; those that were pruned meanwhile are missing. */
  Future<List<byte[]>> lines(Range range) {
    int wanted = (int) Math.min(PIECE, range.end() - range.first());
    String before = CatalogKeys.auditLine(range.tenantId(), range.first() - 1);
    String end = CatalogKeys.auditLine(range.tenantId(), range.end());
    return catalog
        .list(CatalogKeys.auditLines(range.tenantId()), before, wanted)
        .map(found ->
            found.getRowsList().stream()
                .filter(row -> row.getName().compareTo(end) < 0)
                .map(ListCatalogResponse.Row::getRecord)
                .map(ByteString::toByteArray)
                .toList());
  }
}
