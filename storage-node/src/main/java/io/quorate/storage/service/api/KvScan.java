package io.quorate.storage.service.api;

import io.quorate.internal.v1.Cut;
import io.quorate.model.access.Authorizer;
import io.quorate.model.routing.GroupRoute;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.scan.Folders;
import io.quorate.model.scan.GroupCursor;
import io.quorate.model.scan.MergedScan;
import io.quorate.model.scan.ScanMessages;
import io.quorate.model.scan.ScanRange;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.background.cut.Cuts;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.v1.ScanRequest;
import io.quorate.v1.ScanResponse;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One {@code Kv/Scan}: feeds a {@link MergedScan} with pages of local groups, and streams its rows
 * with backpressure. Each group's pages are read at one revision. Those of several groups are a
 * cut, unless the scan is stale. Memory is bounded by a page per group and the stream's write
 * queue.
 *
 * <p>All fields belong to the call's event loop.
 */
final class KvScan extends KvStream<ScanRequest, ScanResponse> {
  private static final int PAGE_ROWS = 1_000;
  private static final int PAGE_BYTES = 512 << 10;
  private static final int CHUNK_ROWS = 1_000;
  private static final int CHUNK_BYTES = 256 << 10;

  private final Cuts cuts;
  private final LongSupplier clusterTimeMs;

  /** Null until the request has arrived. */
  private @Nullable Run run;

  KvScan(
      KvSession session,
      GrpcServerRequest<ScanRequest, ScanResponse> grpc,
      Cuts cuts,
      LongSupplier clusterTimeMs) {
    super(session, grpc);
    this.cuts = cuts;
    this.clusterTimeMs = clusterTimeMs;
  }

  @Override
  public void openStream() {
    failAtDeadline(ErrorCode.DEADLINE_EXCEEDED, "the deadline passed");
    super.openStream();
  }

  @Override
  protected void start(ScanRequest request) {
    if (!request.getBefore().isEmpty() || !request.getDelimiter().isEmpty()) {
      throw GrpcFailure.needsGateway(
          "storage nodes don't serve scans with 'before' or 'delimiter'");
    }
    startRun(request, 1);
  }

  private void startRun(ScanRequest request, int starts) {
    Run started = new Run(request, starts);
    run = started;
    if (ScanMessages.isSnapshot(request)
        || (!request.getStale() && started.merge.groups().size() > 1)) {
      started.takeCut();
    } else {
      started.proceed();
    }
  }

  /** A node limits all bounds to the length of a key; a gateway allows one more byte in start. */
  static ScanRange range(ScanRequest request) {
    Stream.of(request.getPrefix(), request.getStart(), request.getEnd())
        .forEach(bound -> Keys.checkBound(bound.toByteArray()));
    return ScanMessages.range(request);
  }

  @Override
  protected void proceed() {
    if (run != null) {
      run.proceed();
    }
  }

  /** The state of the scan after its request was accepted. */
  private final class Run {
    private final ScanRequest request;
    private final int starts;
    private final ScanRange range;
    private final boolean stale;
    private final MergedScan merge;
    private long rowsLeft;
    private int readsInFlight;
    private boolean revisionsSent;
    private long asOfMs;

    Run(ScanRequest request, int starts) {
      this.request = request;
      this.starts = starts;
      range = range(request);
      stale = request.getStale();
      rowsLeft = ScanMessages.limit(request);
      ShardLayout layout = layout(range.start(), range.end());
      requireGroups(layout, stale);
      merge = new MergedScan(session.tenantId(), layout, range, Folders.NONE);
    }

    void takeCut() {
      if (merge.groups().size() == 1 && session.tenant().groups().size() > 1) {
        // A cut of a participant alone could miss a transaction that is visible elsewhere.
        asOfMs = clusterTimeMs.getAsLong();
        proceed();
        return;
      }
      readsInFlight = 1;
      cuts.take(merge.groups().stream().map(GroupRoute::groupId).toList(), session.tenantId())
          .whenComplete((cut, error) -> context.runOnContext(_ -> attempt(() -> pin(cut, error))));
    }

    private void pin(Cut cut, @Nullable Throwable error) {
      if (error != null) {
        fail(GrpcFailure.of(GrpcFailure.unwrap(error), "taking a cut for a scan"));
        return;
      }
      merge.pin(groupId -> cut.getGroupsOrThrow(groupId).getRevision());
      asOfMs = cut.getAtMs();
      readsInFlight = 0;
      proceed();
    }

    /** Fetches pages and sends chunks, until a read is in flight or the write queue is full. */
    void proceed() {
      while (equals(run)
          && !hasEnded()
          && readsInFlight == 0
          && !grpc.response().writeQueueFull()) {
        List<GroupCursor> drained = merge.drained();
        if (drained.isEmpty()) {
          sendChunk();
        } else {
          readsInFlight = drained.size();
          drained.forEach(this::fetch);
        }
      }
    }

    private void fetch(GroupCursor cursor) {
      String groupId = cursor.group().groupId();
      ReadOperation page = cursor.fetch((int) Math.min(PAGE_ROWS, rowsLeft), PAGE_BYTES);
      read(groupId, stale, page, reply -> take(cursor, session.leaders().result(groupId, reply)));
    }

    private void take(GroupCursor cursor, ReadResult result) {
      if (!equals(run)) {
        return; // The scan has started again.
      }
      readsInFlight--;
      Authorizer.requireRead(session.callerNow().get(), range.start(), range.end());
      try {
        cursor.fetched(result);
      } catch (QuorateException e) {
        if (!revisionsSent && MergedScan.startsAgain(e, starts)) {
          startRun(request, starts + 1);
          return;
        }
        throw session.leaders().failure(cursor.group().groupId(), e);
      }
      proceed();
    }

    /** Sends the rows that can be merged without a fetch, and ends the stream after the last. */
    private void sendChunk() {
      List<Entry> rows = new ArrayList<>();
      merge.take(rows, Math.min(CHUNK_ROWS, rowsLeft), CHUNK_BYTES);
      rowsLeft -= rows.size();
      ScanResponse.Builder chunk = ScanMessages.response(rows, Folders.NONE);
      if (!revisionsSent) {
        ScanMessages.putRevisions(chunk.setAsOfMs(asOfMs), merge.revisions());
      }
      if (!rows.isEmpty() || !revisionsSent) {
        revisionsSent = true;
        grpc.response().write(chunk.build());
      }
      if ((rowsLeft == 0 || merge.activeGroups() == 0) && end()) {
        grpc.response().end();
      }
    }
  }
}
