package io.quorate.gateway.etcd;

import io.quorate.etcd.v3.CompactionRequest;
import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.DeleteRangeResponse;
import io.quorate.etcd.v3.HeaderResponse;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.PutResponse;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.kv.DeletionJob;
import io.quorate.gateway.kv.TenantCompaction;
import io.quorate.gateway.kv.TxnRoute;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.gateway.problem.Problems;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.audit.RangeDeletionJournal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;

/** etcd's {@code KV} service. A write is never sent twice, unless it was certainly not applied. */
record KeyService(
    TenantStore store,
    Ranges ranges,
    DataPlane plane,
    TxnRoute transactions,
    RangeDeletionJournal journal,
    DeletionJob jobs) {

  void bind(List<Endpoint<?>> all) {
    Endpoint.Service kv = new Endpoint.Service("etcdserverpb.KV", RouteClass.KV_WRITE, all);
    RangeRequest range = RangeRequest.getDefaultInstance();
    kv.as(RouteClass.KV_READ)
        .add(
            "Range kv/range",
            range,
            Endpoint.Shape.UNARY,
            call -> request -> ranges.range(call, request));
    kv.as(RouteClass.SCAN)
        .add(
            "RangeStream",
            range,
            Endpoint.Shape.RESPONSES,
            call -> request -> ranges.stream(call, request));
    kv.unary("Put kv/put", PutRequest.getDefaultInstance(), this::put);
    kv.unary("DeleteRange kv/deleterange", DeleteRangeRequest.getDefaultInstance(), this::delete);
    kv.as(RouteClass.TXN).unary("Txn kv/txn", TxnRequest.getDefaultInstance(), this::txn);
    kv.unary("Compact kv/compaction", CompactionRequest.getDefaultInstance(), this::compact);
  }

  private Future<PutResponse> put(EtcdCall call, PutRequest request) {
    TxnRules.check(request);
    if (request.getPrevKv()
        || request.getIgnoreValue()
        || request.getIgnoreLease()
        || request.getLease() != 0) {
      return only(call, RequestOp.newBuilder().setRequestPut(request))
          .map(txn ->
              txn.getResponses(0).getResponsePut().toBuilder().setHeader(txn.getHeader()).build());
    }
    byte[] key = Messages.key(request.getKey());
    Authorizer.requireWrite(call.principal(), key);
    return store
        .write(
            Outcome.Written.class,
            RequestKey.of(call.principal(), "").only(),
            new Operation.Put(
                call.tenantId(), 0, 0, Condition.ALWAYS, key, request.getValue().toByteArray()))
        .map(written ->
            PutResponse.newBuilder().setHeader(call.header(written.modRevision())).build());
  }

  Future<DeleteRangeResponse> delete(EtcdCall call, DeleteRangeRequest request) {
    Messages.requireKey(request.getKey());
    return only(call, RequestOp.newBuilder().setRequestDeleteRange(request))
        .map(txn ->
            txn.getResponses(0).getResponseDeleteRange().toBuilder()
                .setHeader(txn.getHeader())
                .build());
  }

  private Future<TxnResponse> only(EtcdCall call, RequestOp.Builder operation) {
    return txn(call, TxnRequest.newBuilder().addSuccess(operation).build());
  }

  /** Runs a transaction that meets the {@link TxnRules}. */
  Future<TxnResponse> txn(EtcdCall call, TxnRequest request) {
    if (request.getCompareCount() + request.getSuccessCount() + request.getFailureCount() == 0) {
      return store
          .revision(call.tenantId())
          .map(now ->
              TxnResponse.newBuilder().setHeader(call.header(now)).setSucceeded(true).build());
    }
    List<RangeRequest> pastReads = new ArrayList<>(0);
    addPastReads(request, pastReads);
    if (pastReads.isEmpty()) {
      return commit(call, request, new TxnTranslation(Collections.emptyMap()));
    }
    plane.rateLimit().more(call.tenantId(), pastReads.size());
    IdentityHashMap<RangeRequest, AsyncResult<StepResult.Rows>> past = new IdentityHashMap<>();
    return Loops.forEach(
            pastReads, read -> readPast(call, read).onSuccess(result -> past.put(read, result)))
        .compose(all -> commit(call, request, new TxnTranslation(past)));
  }

  private static void addPastReads(TxnRequest txn, List<RangeRequest> reads) {
    for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (RequestOp operation : branch) {
        if (operation.getRequestRange().getRevision() > 0) {
          reads.add(operation.getRequestRange());
        } else if (operation.hasRequestTxn()) {
          addPastReads(operation.getRequestTxn(), reads);
        }
      }
    }
  }

  /** A revision that can't be read fails the transaction only if its branch is taken. */
  private Future<AsyncResult<StepResult.Rows>> readPast(EtcdCall call, RangeRequest request) {
    return ranges
        .read(call, Messages.query(request), request.getRevision())
        .map(Ranges.Found::rows)
        .transform(read -> {
          ErrorCode code = read.failed() ? Problems.codeOf(read.cause()) : null;
          return code == null
                  || code == ErrorCode.REVISION_COMPACTED
                  || code == ErrorCode.REVISION_IN_FUTURE
              ? Future.succeededFuture(read)
              : Future.failedFuture(read.cause());
        });
  }

  private Future<TxnResponse> commit(
      EtcdCall call, TxnRequest request, TxnTranslation translation) {
    Txn txn = translation.txn(request);
    Principal caller = call.require(Permission.DATA_USE);
    SocketAddress remote = call.transport().request().remoteAddress();
    RequestKey unnamed = RequestKey.of(call.principal(), "");
    return store
        .retried(
            call.tenantId(),
            deadline ->
                Future.succeededFuture()
                    .compose(now -> transactions.commit(caller, remote, unnamed, txn, deadline)))
        .map(committed ->
            translation
                .response(request, committed)
                .setHeader(call.header(committed.revision()))
                .build())
        .recover(failure ->
            DeletionJob.isTooLarge(failure)
                    && plane.dispatcher().routing().table().hasSafeDefaults()
                    && LargeDeletion.isOnly(request)
                ? new LargeDeletion(call, store, journal, jobs)
                    .run(request.getSuccess(0).getRequestDeleteRange())
                : Future.failedFuture(explained(failure)));
  }

  private static Throwable explained(Throwable failure) {
    return switch (Problems.codeOf(failure)) {
      case NOT_FOUND -> EtcdError.KEY_NOT_FOUND.exception();
      case RANGE_TOO_LARGE ->
          EtcdException.own(
              GrpcStatus.FAILED_PRECONDITION,
              "the ranges of one transaction are limited to %s keys and 8 MiB; nothing was changed. Use smaller ranges, or send a large DeleteRange by itself"
                  .formatted(Limits.MAX_TXN_RANGE_KEYS));
      case PAYLOAD_TOO_LARGE ->
          EtcdException.own(
              GrpcStatus.FAILED_PRECONDITION,
              "a write returns at most 4 MiB of keys and values; nothing was changed");
      default -> failure;
    };
  }

  private Future<HeaderResponse> compact(EtcdCall call, CompactionRequest request) {
    Principal caller = call.principal();
    Authorizer.requireWrite(caller, new byte[0], new byte[0]);
    long revision = store.requested(call.tenantId(), request.getRevision());
    if (revision == 0) {
      return store
          .state(call.tenantId(), false)
          .compose(state ->
              state.compactRevision() > 0 || request.getRevision() < 0
                  ? EtcdError.COMPACTED.failure()
                  : Future.succeededFuture(call.response(state.revision())));
    }
    RequestKey unnamed = RequestKey.of(call.principal(), "");
    // Kubernetes compacts every five minutes, which must not shorten the undo.
    Operation.Revise.Action action =
        plane.dispatcher().routing().table().hasSafeDefaults()
            ? Operation.Revise.Action.COMPACT_FOR_CLIENTS
            : Operation.Revise.Action.COMPACT;
    return new TenantCompaction(plane.dispatcher(), unnamed, action, revision, 0, plane.deadline())
        .completed(
            store
                .revise(call.tenantId(), action, revision)
                .onSuccess(now ->
                    journal.compacted(
                        KeyEvents.actor(caller, call.transport().request().remoteAddress()),
                        revision)))
        .map(call::response);
  }
}
