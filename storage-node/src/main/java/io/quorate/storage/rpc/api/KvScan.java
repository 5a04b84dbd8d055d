package io.quorate.storage.rpc.api;

import io.quorate.internal.v1.Cut;
import io.quorate.proto.auth.Authorizer;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.rpc.Records;
import io.quorate.storage.rpc.GrpcFailure;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.ScanResponse;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One {@code Kv/Scan}: reads pages of all groups of the tenant, merges them in key order, and
 * streams them with backpressure. Each group's pages are read at the revision of its first one, so
 * the stream is a consistent snapshot per group; a snapshot scan reads at the revisions of a cut.
 * Memory is bounded by a page per group and the stream's write queue.
 *
 * <p>All fields belong to the call's event loop.
 */
final class KvScan extends KvStream<ScanRequest, ScanResponse> {
  private static final int PAGE_ROWS = 1_000;
  private static final int PAGE_BYTES = 512 << 10;
  private static final int CHUNK_ROWS = 1_000;
  private static final int CHUNK_BYTES = 256 << 10;

  private final BiFunction<List<String>, Integer, CompletionStage<Cut>> cuts;
  private final List<Cursor> cursors = new ArrayList<>();
  private ScanRequest request = ScanRequest.getDefaultInstance();
  private KeyRange range = new KeyRange(new byte[0], new byte[0]);
  private long rowsLeft;
  private int pagesInFlight;
  private boolean revisionsSent;
  private long asOfMs;

  KvScan(
      KvSession session,
      GrpcServerRequest<ScanRequest, ScanResponse> grpc,
      BiFunction<List<String>, Integer, CompletionStage<Cut>> cuts) {
    super(session, grpc);
    this.cuts = cuts;
  }

  /** The scan's position in one group. */
  private final class Cursor {
    final String groupId;
    final int[] shards;
    final Deque<Entry> rows = new ArrayDeque<>();
    KeyRange rest;
    long revision;
    boolean more = true;

    Cursor(String groupId, int[] shards, KeyRange range) {
      this.groupId = groupId;
      this.shards = shards;
      this.rest = range;
    }

    boolean needsPage() {
      return rows.isEmpty() && more;
    }

    ReadOperation.Scan page() {
      return new ReadOperation.Scan(
          session.tenantId(),
          shards,
          session.routing().epoch(),
          revision,
          rest.start(),
          rest.end(),
          (int) Math.min(PAGE_ROWS, rowsLeft),
          PAGE_BYTES,
          request.getKeysOnly(),
          request.getReverse());
    }

    void take(ReadResult.Page page) {
      revision = page.revision();
      more = page.more();
      rows.addAll(page.entries());
      if (!page.entries().isEmpty()) {
        byte[] last = page.entries().get(page.entries().size() - 1).key();
        rest = rest.after(last, request.getReverse());
      }
    }
  }

  @Override
  public void openStream() {
    failAtDeadline(ErrorCode.DEADLINE_EXCEEDED, "the deadline passed");
    super.openStream();
  }

  @Override
  protected void start(ScanRequest message) {
    request = message;
    rowsLeft =
        message.getLimit() == 0 ? Long.MAX_VALUE : Integer.toUnsignedLong(message.getLimit());
    range = range(message);
    forEachGroup(
        range.start(),
        range.end(),
        message.getStale(),
        (groupId, shards) -> cursors.add(new Cursor(groupId, shards, range)));
    if (!message.getSnapshot()) {
      proceed();
    } else if (message.getStale()) {
      throw QuorateException.invalid("set either stale or snapshot");
    } else {
      pagesInFlight = 1;
      cuts.apply(cursors.stream().map(cursor -> cursor.groupId).toList(), session.tenantId())
          .whenComplete(
              (cut, error) -> context.runOnContext(ignored -> attempt(() -> pin(cut, error))));
    }
  }

  private void pin(Cut cut, @Nullable Throwable error) {
    if (error != null) {
      fail(GrpcFailure.of(GrpcFailure.unwrap(error), "taking a cut for a scan"));
      return;
    }
    for (Cursor cursor : cursors) {
      cursor.revision = cut.getGroupsOrThrow(cursor.groupId).getRevision();
      // A read at revision 0 would return the latest state, not the empty one.
      cursor.more = cursor.revision > 0;
    }
    asOfMs = cut.getAtMs();
    pagesInFlight = 0;
    proceed();
  }

  static KeyRange range(ScanRequest request) {
    byte[] prefix = Keys.checkBound(request.getPrefix().toByteArray());
    byte[] start = Keys.checkBound(request.getStart().toByteArray());
    byte[] end = Keys.checkBound(request.getEnd().toByteArray());
    if (prefix.length == 0) {
      return new KeyRange(start, end);
    }
    if (start.length > 0 || end.length > 0) {
      throw QuorateException.invalid("give either a prefix, or start and end");
    }
    return KeyRange.ofPrefix(prefix);
  }

  /** Fetches pages and sends chunks, until a read is in flight or the write queue is full. */
  @Override
  protected void proceed() {
    while (hasRequest() && !hasEnded() && pagesInFlight == 0 && !grpc.response().writeQueueFull()) {
      if (rowsLeft > 0 && readMissing()) {
        return;
      }
      sendChunk();
      boolean rowsRemain = cursors.stream().anyMatch(c -> c.more || !c.rows.isEmpty());
      if ((rowsLeft == 0 || !rowsRemain) && end()) {
        grpc.response().end();
      }
    }
  }

  /** Requests the next page for each drained cursor; returns whether there were any. */
  private boolean readMissing() {
    List<Cursor> missing = cursors.stream().filter(Cursor::needsPage).toList();
    pagesInFlight = missing.size();
    for (Cursor cursor : missing) {
      read(cursor.groupId, request.getStale(), cursor.page(), reply -> take(cursor, reply));
    }
    return !missing.isEmpty();
  }

  private void take(Cursor cursor, Reply<ReadResult> reply) {
    pagesInFlight--;
    ReadResult result = session.leaders().result(cursor.groupId, reply);
    Authorizer.requireRead(session.callerNow().get(), range.start(), range.end());
    if (result instanceof ReadResult.Page page) {
      cursor.take(page);
      if (pagesInFlight == 0) {
        proceed();
      }
    } else {
      fail(session.leaders().failure(cursor.groupId, Refusals.of(result)));
    }
  }

  /** Merges rows until a group needs its next page or the chunk is full, and sends the chunk. */
  private void sendChunk() {
    ScanResponse.Builder chunk = ScanResponse.newBuilder();
    if (!revisionsSent) {
      cursors.forEach(cursor -> chunk.putRevisions(cursor.groupId, cursor.revision));
      chunk.setAsOfMs(asOfMs);
    }
    int bytes = 0;
    while (rowsLeft > 0 && chunk.getKvsCount() < CHUNK_ROWS && bytes < CHUNK_BYTES) {
      Cursor next = null;
      for (Cursor cursor : cursors) {
        if (cursor.needsPage()) {
          next = null;
          break;
        }
        if (!cursor.rows.isEmpty() && (next == null || isBefore(cursor, next))) {
          next = cursor;
        }
      }
      if (next == null) {
        break;
      }
      Entry row = next.rows.removeFirst();
      bytes += row.key().length + row.value().length;
      rowsLeft--;
      chunk.addKvs(Records.message(row));
    }
    if (chunk.getKvsCount() > 0 || !revisionsSent) {
      revisionsSent = true;
      grpc.response().write(chunk.build());
    }
  }

  private boolean isBefore(Cursor a, Cursor b) {
    int order = Arrays.compareUnsigned(a.rows.getFirst().key(), b.rows.getFirst().key());
    return request.getReverse() ? order > 0 : order < 0;
  }
}
