package io.quorate.gateway.etcd;

import io.netty.buffer.Unpooled;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.RangeStreamResponse;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.etcd.rpc.Responses;
import io.quorate.model.access.Authorizer;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.RangeSelection;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.vertx.NettyBuffers;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * {@code KV/Range} and {@code KV/RangeStream}. All reads are linearizable, so that revisions never
 * go back for a client.
 *
 * <p>etcd has no limit on a response. A gRPC message begins with its length, so a response in key
 * order that is too large to buffer is read twice at one revision: to measure it, and to send it.
 */
record Ranges(TenantStore store, DataPlane plane) {
  private static final int MAX_BUFFERED_BYTES = 16 << 20;

  /** The heap that a buffered row takes, besides its key and value. */
  private static final int ROW_BYTES = 128;

  private static final int ROOM_RETRY_MS = 10;

  /** Rows, and the tenant's revision when they were read. */
  record Found(long revision, StepResult.Rows rows) {}

  /** Reads a range into memory. */
  Future<Found> read(EtcdCall call, RangeQuery query, long revision) {
    Authorizer.requireRead(call.principal(), query.start(), query.end());
    long at = store.requested(call.tenantId(), revision);
    if (Messages.isOneKey(query.start(), query.end())) {
      return store
          .get(call.tenantId(), query.start(), at, !query.needsValues())
          .map(got -> found(call, query, got));
    } else if (!isInKeyOrder(query)) {
      return select(call, query, at).compose(found -> inTurn(call, found));
    }
    RangePages pages = new RangePages(store, call.tenantId(), query, at);
    List<Entry> rows = new ArrayList<>();
    return pages
        .forEach(
            call.responses()::isOver,
            page -> {
              call.hold(heapBytes(page));
              rows.addAll(page);
              return Future.succeededFuture();
            })
        .compose(read -> pages.count(call.responses()::isOver))
        .map(total ->
            new Found(
                pages.tenantRevision(), new StepResult.Rows(total.count(), total.more(), rows)))
        .compose(found -> inTurn(call, found));
  }

  private Future<Found> inTurn(EtcdCall call, Found found) {
    return plane.toSerializeReserved(call.tenantId(), found.rows().entries(), found);
  }

  private static Found found(EtcdCall call, RangeQuery query, ReadResult.AtRevision got) {
    RangeSelection selection = new RangeSelection(query);
    Entry entry = TenantStore.entryOf(got);
    if (entry != null) {
      call.hold(entry.bytes());
      selection.add(entry);
    }
    return new Found(got.tenantRevision(), selection.result());
  }

  private static boolean isInKeyOrder(RangeQuery query) {
    return query.limit() == 0 || (query.order() == RangeQuery.Order.KEY && !query.hasFilters());
  }

  /** Reads all rows of the range, and keeps those that the query returns. */
  private Future<Found> select(EtcdCall call, RangeQuery query, long revision) {
    RangeQuery all =
        RangeQuery.of(query.start(), query.end(), RangeQuery.NO_LIMIT, !query.needsValues(), false);
    RangePages pages = new RangePages(store, call.tenantId(), all, revision);
    RangeSelection selection = new RangeSelection(query);
    return pages
        .forEach(
            call.responses()::isOver,
            page -> {
              long before = heapBytes(selection);
              page.forEach(selection::add);
              call.hold(Math.max(0, heapBytes(selection) - before));
              return Future.succeededFuture();
            })
        .map(read -> new Found(pages.tenantRevision(), selection.result()));
  }

  private static long heapBytes(RangeSelection selection) {
    return selection.bytes() + (long) ROW_BYTES * selection.size();
  }

  static long heapBytes(List<Entry> rows) {
    long bytes = 0;
    for (Entry row : rows) {
      bytes += ROW_BYTES + row.bytes();
    }
    return bytes;
  }

  Future<?> range(EtcdCall call, RangeRequest request) {
    RangeQuery query = Messages.query(request);
    if (call.responses().takesParts()
        && isInKeyOrder(query)
        && !Messages.isOneKey(query.start(), query.end())) {
      return new AnySize(call, pages(call, query, request)).send();
    }
    return read(call, query, request.getRevision())
        .onSuccess(found ->
            call.responses().end(Messages.response(call.header(found.revision()), found.rows())));
  }

  private RangePages pages(EtcdCall call, RangeQuery query, RangeRequest request) {
    Authorizer.requireRead(call.principal(), query.start(), query.end());
    return new RangePages(
        store, call.tenantId(), query, store.requested(call.tenantId(), request.getRevision()));
  }

  Future<?> stream(EtcdCall call, RangeRequest request) {
    RangeQuery query = Messages.query(request);
    if (query.descending() || query.order() != RangeQuery.Order.KEY) {
      throw new EtcdException(
          GrpcStatus.UNIMPLEMENTED, "RangeStream does not support custom sort orders");
    } else if (query.hasFilters()) {
      throw new EtcdException(
          GrpcStatus.UNIMPLEMENTED, "RangeStream does not support revision filters");
    }
    RangePages pages = pages(call, query, request);
    Responses responses = call.responses();
    // Kubernetes stops reading at its limit, so the header must come together with the last rows.
    RangeResponse.Builder last = RangeResponse.newBuilder();
    Function<List<Entry>, Future<?>> sink =
        page -> {
          RangeResponse rows = Messages.rows(page).build();
          if (!pages.hasAllRows()) {
            return paced(call, responses.send(chunk(rows)));
          }
          call.hold(heapBytes(page));
          last.mergeFrom(rows);
          return Future.succeededFuture();
        };
    return whenRoom(call)
        .compose(room -> pages.forEach(responses::isOver, sink))
        .compose(sent -> pages.count(responses::isOver))
        .map(total -> last.mergeFrom(Messages.response(call.header(pages.tenantRevision()), total)))
        .onSuccess(complete -> responses.end(chunk(complete.build())));
  }

  private static RangeStreamResponse chunk(RangeResponse part) {
    return RangeStreamResponse.newBuilder().setRangeResponse(part).build();
  }

  /** Completes when a write has left, and the tenant may be sent the next one. */
  Future<Void> paced(EtcdCall call, Future<Void> written) {
    return written.compose(done -> whenRoom(call));
  }

  private Future<Void> whenRoom(EtcdCall call) {
    int tenantId = call.tenantId();
    return Loops.whileTrue(() ->
        call.responses().isOver()
                || (plane.answers().of(tenantId).hasRoom(0)
                    && plane.rateLimit().mayReceive(tenantId))
            ? Future.succeededFuture(false)
            : store.after(ROOM_RETRY_MS).map(true));
  }

  /** A response in key order, which is buffered if it fits and otherwise sent in parts. */
  private final class AnySize {
    private final EtcdCall call;
    private final RangePages pages;

    /** The serialized pages, which cost the garbage collector less than their rows would. */
    private @Nullable List<byte[]> buffered = new ArrayList<>();

    private long bytes;

    AnySize(EtcdCall call, RangePages pages) {
      this.call = call;
      this.pages = pages;
    }

    Future<?> send() {
      return pages
          .forEach(call.responses()::isOver, this::add)
          .compose(read -> pages.count(call.responses()::isOver))
          .compose(this::respond);
    }

    private Future<?> add(List<Entry> page) {
      RangeResponse part = Messages.rows(page).build();
      bytes += part.getSerializedSize();
      if (bytes > Integer.MAX_VALUE - Short.MAX_VALUE) {
        throw EtcdException.own(
            GrpcStatus.RESOURCE_EXHAUSTED, "the response exceeds 2 GiB; read the range in pages");
      }
      if (buffered != null
          && bytes <= MAX_BUFFERED_BYTES
          && call.tryHold(part.getSerializedSize())) {
        buffered.add(part.toByteArray());
      } else {
        buffered = null;
        call.release();
      }
      return Future.succeededFuture();
    }

    private Future<?> respond(StepResult.Rows total) {
      Responses responses = call.responses();
      RangeResponse head = Messages.response(call.header(pages.tenantRevision()), total);
      if (buffered != null) {
        responses.end(
            head, NettyBuffers.wrap(Unpooled.wrappedBuffer(buffered.toArray(byte[][]::new))));
        return Future.succeededFuture();
      }
      return paced(call, responses.beginParts(head, (int) bytes))
          .compose(begun ->
              pages
                  .again()
                  .forEach(
                      responses::isOver,
                      page -> paced(call, responses.sendPart(Messages.rows(page).build()))))
          .onSuccess(sent -> responses.end());
    }
  }
}
