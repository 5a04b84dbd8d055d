package io.quorate.gateway.etcd;

import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.StepResult;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Reads the first rows of a range page by page, all at the revision of the first page, and then
 * counts the rest. A compaction by the tenant does not interrupt it. On its event loop only.
 */
final class RangePages {
  /** The rows of larger pages outlive young collections, at the node and here. */
  static final int PAGE_BYTES = 512 << 10;

  private static final int[] SHARD = {0};

  private final TenantStore store;
  private final int tenantId;
  private final RangeQuery query;
  private final long requested;
  private byte[] start;
  private byte[] end;
  private long revision;
  private long tenantRevision;
  private long rows;
  private boolean isExhausted;

  /**
   * Prepares the reads.
   *
   * @param query in key order and without filters
   * @param revision 0 for the current one
   */
  RangePages(TenantStore store, int tenantId, RangeQuery query, long revision) {
    this.store = store;
    this.tenantId = tenantId;
    this.query = query;
    this.requested = revision;
    this.revision = revision;
    this.start = query.start();
    this.end = query.end();
  }

  /** Reads the same rows again, after at least one page. */
  RangePages again() {
    return again(query);
  }

  /** Reads other rows at the same revision, after at least one page. */
  RangePages again(RangeQuery other) {
    RangePages again = new RangePages(store, tenantId, other, requested);
    again.revision = revision;
    again.tenantRevision = tenantRevision;
    return again;
  }

  /** The revision of the reads, after at least one page. */
  long groupRevision() {
    return revision;
  }

  /** The tenant's revision when the first page was read. */
  long tenantRevision() {
    return tenantRevision;
  }

  /**
   * Passes each page to a sink, and reads the next one when the sink's result completes.
   *
   * @param isOver the reads end when this holds
   */
  Future<Void> forEach(BooleanSupplier isOver, Function<List<Entry>, Future<?>> sink) {
    return Loops.whileTrue(() -> {
      if (hasAllRows()) {
        return Future.succeededFuture(false);
      }
      return isOver.getAsBoolean()
          ? EtcdError.STOPPED.failure()
          : explained(next()).compose(page -> sink.apply(page).map(true));
    });
  }

  /** Whether the last page was read. */
  boolean hasAllRows() {
    return isExhausted || rows >= query.limit();
  }

  /** Reads the next page. It may be called again after a failure, which has the group's error. */
  Future<List<Entry>> next() {
    int limit = (int) Math.min(query.limit() - rows, Limits.MAX_SCAN_ROWS);
    return read(epoch ->
            new ReadOperation.Scan(
                tenantId,
                SHARD,
                epoch,
                revision,
                start,
                end,
                limit,
                PAGE_BYTES,
                query.keysOnly(),
                query.descending()))
        .compose(result -> store.toSerialize(tenantId, received((ReadResult.Page) result)));
  }

  private Future<ReadResult> read(LongFunction<ReadOperation> read) {
    return store
        .readKeys(tenantId, requested, tenantRevision != 0, read)
        .map(found -> {
          tenantRevision = tenantRevision == 0 ? found.tenantRevision() : tenantRevision;
          return found.result();
        });
  }

  private <T> Future<T> explained(Future<T> read) {
    return read.recover(failure ->
        Future.failedFuture(
            requested == 0 && Problems.codeOf(failure) == ErrorCode.REVISION_COMPACTED
                ? EtcdException.own(
                    GrpcStatus.UNAVAILABLE,
                    "the group was compacted while the range was read; retry")
                : failure));
  }

  private List<Entry> received(ReadResult.Page page) {
    List<Entry> entries = page.entries();
    revision = revision == 0 ? page.revision() : revision;
    rows += entries.size();
    isExhausted = !page.more();
    if (page.more()) {
      byte[] last = entries.get(entries.size() - 1).key();
      if (query.descending()) {
        end = last;
      } else {
        start = Keys.successor(last);
      }
    }
    return entries;
  }

  /** Counts the whole range after its rows were read. The result has no rows. */
  Future<StepResult.Rows> count(BooleanSupplier isOver) {
    long returned = rows;
    // The first read has checked that the revision is readable.
    boolean isPage = returned > 0 && !isExhausted;
    RangeCounts.Range rest = isPage ? range(start, end) : null;
    Long known = isPage ? store.counts().find(range(query.start(), query.end())) : null;
    if (known != null) {
      rows = known;
      isExhausted = true;
    }
    return Loops.whileTrue(
            () -> {
              if (isExhausted) {
                return Future.succeededFuture(false);
              }
              return isOver.getAsBoolean()
                  ? EtcdError.STOPPED.failure()
                  : explained(
                          read(epoch ->
                              new ReadOperation.Count(tenantId, 0, epoch, revision, start, end)))
                      .map(result -> counted((ReadResult.Counted) result));
            })
        .map(done -> {
          if (rest != null) {
            store.counts().add(rest, rows - returned);
          }
          return new StepResult.Rows(rows, query.limit() > 0 && rows > returned, List.of());
        });
  }

  /** A client continues a list at the revision that the header of its first page has. */
  private RangeCounts.Range range(byte[] from, byte[] to) {
    return new RangeCounts.Range(
        tenantId,
        requested > 0 ? requested : tenantRevision,
        Messages.wrap(from),
        Messages.wrap(to));
  }

  private boolean counted(ReadResult.Counted part) {
    revision = revision == 0 ? part.revision() : revision;
    rows += part.count();
    start = part.next();
    isExhausted = start.length == 0;
    return true;
  }
}
