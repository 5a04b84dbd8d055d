package io.quorate.gateway.etcd;

import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.DeleteRangeResponse;
import io.quorate.etcd.v3.ResponseHeader;
import io.quorate.etcd.v3.ResponseOp;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.kv.DeletionJob;
import io.quorate.internal.v1.Actor;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.audit.PriorState;
import io.quorate.model.audit.RangeDeletionJournal;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.RangeQuery;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * A {@code DeleteRange} that is too large for one revision, and so becomes a {@link DeletionJob}.
 * For one request, on its event loop only.
 */
record LargeDeletion(
    EtcdCall call, TenantStore store, RangeDeletionJournal journal, DeletionJob jobs) {

  /** A comparison or a further operation would not be atomic with the job. */
  static boolean isOnly(TxnRequest request) {
    return request.getCompareCount() == 0
        && request.getSuccessCount() == 1
        && request.getSuccess(0).hasRequestDeleteRange();
  }

  Future<TxnResponse> run(DeleteRangeRequest request) {
    KeyRange range = Messages.range(request.getKey(), request.getRangeEnd());
    Actor actor = KeyEvents.actor(call.principal(), call.transport().request().remoteAddress());
    long receivedMs = jobs.dispatcher().timer().clusterTimeMs();
    DeleteRangeResponse.Builder result = DeleteRangeResponse.newBuilder();
    return previous(request, 0, this::reserve)
        .compose(_ -> jobs.run(actor, RequestKey.of(call.principal(), ""), range))
        .compose(done -> {
          journal.rangeDeleted(
              actor, range, "ok", done.keys(), new PriorState(receivedMs, done.before()));
          result.setDeleted(done.keys());
          return previous(
                  request,
                  Collections.max(done.before().values()),
                  page -> page.forEach(row -> result.addPrevKvs(Messages.keyValue(row))))
              .compose(_ -> store.revision(call.tenantId()))
              .recover(failure ->
                  Future.failedFuture(
                      EtcdException.own(
                          GrpcStatus.UNKNOWN,
                          "all keys were deleted, but the response can't be read: "
                              + EtcdError.of(failure).text())));
        })
        .map(revision ->
            TxnResponse.newBuilder()
                .setHeader(call.header(revision))
                .setSucceeded(true)
                .addResponses(
                    ResponseOp.newBuilder()
                        .setResponseDeleteRange(
                            result.setHeader(ResponseHeader.newBuilder().setRevision(revision))))
                .build());
  }

  /** Reads the range at a revision, if the client wants the previous values. */
  private Future<?> previous(
      DeleteRangeRequest request, long revision, Consumer<List<Entry>> sink) {
    if (!request.getPrevKv()) {
      return Future.succeededFuture();
    }
    KeyRange range = Messages.range(request.getKey(), request.getRangeEnd());
    RangeQuery all = RangeQuery.of(range.start(), range.end(), RangeQuery.NO_LIMIT, false, false);
    return new RangePages(store, call.tenantId(), all, revision)
        .forEach(
            call.responses()::isOver,
            page -> {
              sink.accept(page);
              return Future.succeededFuture();
            });
  }

  /** Makes room for all previous values before any key is deleted. */
  private void reserve(List<Entry> page) {
    if (!call.tryHold(Ranges.heapBytes(page))) {
      throw EtcdException.own(
          GrpcStatus.FAILED_PRECONDITION,
          "the previous values do not fit into the gateway's buffer; nothing was changed. Delete without prev_kv, or use smaller ranges");
    }
  }
}
