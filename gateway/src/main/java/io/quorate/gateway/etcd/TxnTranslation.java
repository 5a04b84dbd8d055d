package io.quorate.gateway.etcd;

import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.DeleteRangeResponse;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.PutResponse;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.ResponseHeader;
import io.quorate.etcd.v3.ResponseOp;
import io.quorate.etcd.v3.TxnCompare;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.vertx.core.AsyncResult;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Map;

/**
 * Translates one of etcd's transactions into a {@link Txn}, step for step, and its results back.
 * Pure.
 *
 * <p>An operation that returns previous values becomes a nested transaction of a read and a write.
 * Replicas can't read the history while they apply a write, so a range at a past revision is read
 * beforehand. Its step does nothing, or fails with that read's error.
 *
 * @param past the reads at past revisions, by the identity of their requests
 */
record TxnTranslation(Map<RangeRequest, AsyncResult<StepResult.Rows>> past) {
  private static final TxnStep NOTHING = sequence();

  Txn txn(TxnRequest request) {
    return new Txn(
        request.getCompareList().stream().map(TxnTranslation::compare).toList(),
        request.getSuccessList().stream().map(this::step).toList(),
        request.getFailureList().stream().map(this::step).toList());
  }

  private static Compare compare(TxnCompare compare) {
    KeyRange range = Messages.range(compare.getKey(), compare.getRangeEnd());
    byte[] key = range.start().length == 0 ? new byte[1] : Keys.check(range.start());
    Compare.Relation relation =
        switch (compare.getResult()) {
          case EQUAL -> Compare.Relation.EQUAL;
          case NOT_EQUAL -> Compare.Relation.NOT_EQUAL;
          case GREATER -> Compare.Relation.GREATER;
          case LESS -> Compare.Relation.LESS;
          case UNRECOGNIZED -> throw unknownComparison();
        };
    Compare each =
        switch (compare.getTarget()) {
          case VALUE -> new Compare.OfValue(key, relation, compare.getValue().toByteArray());
          case VERSION -> number(key, Compare.Field.VERSION, relation, compare.getVersion());
          case CREATE ->
              number(key, Compare.Field.CREATE_REVISION, relation, compare.getCreateRevision());
          case MOD -> number(key, Compare.Field.MOD_REVISION, relation, compare.getModRevision());
          case LEASE -> number(key, Compare.Field.LEASE, relation, lease(compare));
          case UNRECOGNIZED -> throw unknownComparison();
        };
    return compare.getRangeEnd().isEmpty() ? each : new Compare.OfRange(each, range.end());
  }

  private static EtcdException unknownComparison() {
    return EtcdException.own(
        GrpcStatus.INVALID_ARGUMENT, "a comparison has an unknown result or target");
  }

  /** No field is negative, so a comparison with a negative number holds always or never. */
  private static Compare number(
      byte[] key, Compare.Field field, Compare.Relation relation, long number) {
    if (number >= 0) {
      return new Compare.OfNumber(key, field, relation, number);
    }
    return new Compare.OfNumber(
        key,
        field,
        relation.holds(1) ? Compare.Relation.GREATER_OR_EQUAL : Compare.Relation.LESS,
        0);
  }

  private TxnStep step(RequestOp operation) {
    return switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> range(operation.getRequestRange());
      case REQUEST_PUT -> put(operation.getRequestPut());
      case REQUEST_DELETE_RANGE -> delete(operation.getRequestDeleteRange());
      case REQUEST_TXN, REQUEST_NOT_SET -> new TxnStep.Nested(txn(operation.getRequestTxn()));
    };
  }

  private TxnStep range(RangeRequest request) {
    AsyncResult<StepResult.Rows> read = past.get(request);
    if (read == null) {
      return new TxnStep.Range(Messages.query(request));
    }
    return read.succeeded() ? NOTHING : new TxnStep.Fail(Problems.codeOf(read.cause()));
  }

  /** Only a test for equality names a lease. The others compare with a number. */
  private static long lease(TxnCompare compare) {
    return switch (compare.getResult()) {
      case EQUAL, NOT_EQUAL -> LeaseIds.ofEtcd(compare.getLease());
      default -> compare.getLease();
    };
  }

  private static TxnStep put(PutRequest put) {
    byte[] key = Messages.key(put.getKey());
    long lease = LeaseIds.ofEtcd(put.getLease());
    TxnStep write;
    if (lease < 0) {
      write = new TxnStep.Fail(ErrorCode.LEASE_NOT_FOUND);
    } else if (put.getIgnoreValue() || put.getIgnoreLease()) {
      write =
          new TxnStep.Update(
              key,
              put.getIgnoreValue() ? null : put.getValue().toByteArray(),
              put.getIgnoreLease() ? null : Lifetime.ofLease(lease));
    } else {
      write = new TxnStep.Put(key, put.getValue().toByteArray(), Lifetime.ofLease(lease));
    }
    return put.getPrevKv() ? sequence(new TxnStep.Get(key, false), write) : write;
  }

  private static TxnStep delete(DeleteRangeRequest delete) {
    KeyRange range = Messages.range(delete.getKey(), delete.getRangeEnd());
    TxnStep write =
        delete.getRangeEnd().isEmpty()
            ? new TxnStep.Delete(range.start())
            : new TxnStep.DeleteRange(range.start(), range.end(), true);
    if (!delete.getPrevKv()) {
      return write;
    }
    return sequence(
        new TxnStep.Range(
            RangeQuery.of(range.start(), range.end(), RangeQuery.NO_LIMIT, false, false)),
        write);
  }

  private static TxnStep sequence(TxnStep... steps) {
    return new TxnStep.Nested(new Txn(List.of(), List.of(steps), List.of()));
  }

  /** Builds the response to a committed transaction, without its header. */
  TxnResponse.Builder response(TxnRequest request, Outcome.Committed committed) {
    long after = committed.revision();
    boolean hasChanged = committed.results().stream().anyMatch(TxnTranslation::changes);
    return new Results(hasChanged ? after - 1 : after, after)
        .txn(request, committed.succeeded(), committed.results());
  }

  private static boolean changes(StepResult result) {
    if (result instanceof StepResult.Nested nested) {
      return nested.results().stream().anyMatch(TxnTranslation::changes);
    }
    return result instanceof StepResult.Written
        || (result instanceof StepResult.Deleted deleted && deleted.count() > 0);
  }

  /** Converts results in order. Their headers have the new revision from the first change on. */
  private final class Results {
    private final long revisionAfter;
    private long revision;

    Results(long revisionBefore, long revisionAfter) {
      this.revision = revisionBefore;
      this.revisionAfter = revisionAfter;
    }

    TxnResponse.Builder txn(TxnRequest request, boolean succeeded, List<StepResult> results) {
      List<RequestOp> operations = succeeded ? request.getSuccessList() : request.getFailureList();
      TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(succeeded);
      for (int i = 0; i < operations.size(); i++) {
        response.addResponses(result(operations.get(i), results.get(i)));
      }
      return response;
    }

    private ResponseOp.Builder result(RequestOp operation, StepResult result) {
      ResponseOp.Builder response = ResponseOp.newBuilder();
      if (operation.hasRequestTxn()) {
        StepResult.Nested nested = (StepResult.Nested) result;
        return response.setResponseTxn(
            txn(operation.getRequestTxn(), nested.succeeded(), nested.results())
                .setHeader(ResponseHeader.getDefaultInstance()));
      }
      revision = changes(result) ? revisionAfter : revision;
      ResponseHeader header = ResponseHeader.newBuilder().setRevision(revision).build();
      if (operation.hasRequestPut()) {
        return response.setResponsePut(written(result).setHeader(header));
      } else if (operation.hasRequestDeleteRange()) {
        return response.setResponseDeleteRange(deleted(result).setHeader(header));
      }
      AsyncResult<StepResult.Rows> read = past.get(operation.getRequestRange());
      return response.setResponseRange(
          Messages.response(header, read == null ? (StepResult.Rows) result : read.result()));
    }
  }

  private static PutResponse.Builder written(StepResult result) {
    Entry previous =
        result instanceof StepResult.Nested both
            ? ((StepResult.Got) both.results().get(0)).entry()
            : null;
    PutResponse.Builder response = PutResponse.newBuilder();
    return previous == null ? response : response.setPrevKv(Messages.keyValue(previous));
  }

  private static DeleteRangeResponse.Builder deleted(StepResult result) {
    if (!(result instanceof StepResult.Nested both)) {
      return DeleteRangeResponse.newBuilder().setDeleted(((StepResult.Deleted) result).count());
    }
    DeleteRangeResponse.Builder response = deleted(both.results().get(1));
    ((StepResult.Rows) both.results().get(0))
        .entries()
        .forEach(entry -> response.addPrevKvs(Messages.keyValue(entry)));
    return response;
  }
}
