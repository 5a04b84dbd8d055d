package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.quorate.v1.BatchResponse;
import io.quorate.v1.PutResponse;
import io.quorate.v1.TxnGetResult;
import io.quorate.v1.TxnIncrementResult;
import io.quorate.v1.TxnRangeResult;
import io.quorate.v1.TxnResponse;
import io.quorate.v1.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decodes the responses of storage nodes. */
final class NodeMessages {
  private NodeMessages() {}

  static KeyValue record(io.quorate.v1.KeyValue kv, boolean hasValue) {
    return new KeyValue(
        kv.getKey().toByteArray(),
        hasValue ? kv.getValue().toByteArray() : null,
        kv.getModRevision(),
        kv.getCreateRevision(),
        kv.getVersion(),
        new Entry.End(kv.hasExpiresInMs() ? kv.getExpiresInMs() : -1, kv.getLease()),
        Modifications.of(kv));
  }

  static WriteResult written(PutResponse put) {
    return new WriteResult(
        put.getVersion() == 1, put.getModRevision(), put.getCreateRevision(), put.getVersion());
  }

  /**
   * Returns the result of the single operation of an update.
   *
   * @throws QuorateException PRECONDITION_FAILED, with the key's current revision
   */
  static TxnResult updated(TxnResponse response) {
    if (response.getResultsCount() != 1) {
      throw unreadable(response.getResultsCount() + " results for one operation");
    }
    TxnResult result = response.getResults(0);
    if (response.getSucceeded()) {
      return result;
    }
    long revision = result.getGet().getKv().getModRevision();
    throw ErrorCode.PRECONDITION_FAILED.error(
        Refusals.of(new Outcome.ConditionFailed(revision)).detail(),
        new ProblemDetails(ErrorCode.PRECONDITION_FAILED.httpStatus(), null, revision));
  }

  static Counted counted(TxnIncrementResult increment) {
    return new Counted(increment.getValue(), written(increment.getRecord()));
  }

  /** Decodes a transaction's result, and checks that it matches the request's operations. */
  static TransactionResult committed(TxnResponse response, Transaction.Parts request) {
    List<ClientOperation> operations =
        response.getSucceeded() ? request.success() : request.failure();
    if (operations.size() != response.getResultsCount()) {
      throw unreadable(
          response.getResultsCount() + " results for " + operations.size() + " operations");
    }
    List<TransactionResult.Step> steps = new ArrayList<>();
    for (int i = 0; i < operations.size(); i++) {
      steps.add(step(response.getResults(i), operations.get(i)));
    }
    return new TransactionResult(
        response.getSucceeded(), response.getRevision(), steps, response.getTransactionId());
  }

  private static TransactionResult.Step step(TxnResult result, ClientOperation operation) {
    TransactionResult.Step step =
        switch (operation.kind()) {
          case GET -> result.hasGet() ? got(result.getGet(), !operation.withoutValue()) : null;
          case PUT, APPEND, EXPIRE, PERSIST ->
              result.hasPut() ? new TransactionResult.Wrote(written(result.getPut())) : null;
          case DELETE, DELETE_RANGE ->
              result.hasDelete()
                  ? new TransactionResult.Deleted(result.getDelete().getCount())
                  : null;
          case INCREMENT -> result.hasIncrement() ? counted(result.getIncrement()) : null;
          case RANGE -> result.hasRange() ? rows(result.getRange()) : null;
        };
    if (step == null) {
      throw unreadable(result.getResultCase() + " as the result of " + operation.kind());
    }
    return step;
  }

  private static TransactionResult.Rows rows(TxnRangeResult range) {
    return new TransactionResult.Rows(
        range.getKvsList().stream().map(kv -> record(kv, true)).toList(),
        range.getCount(),
        range.getMore());
  }

  private static TransactionResult.Got got(TxnGetResult get, boolean hasValue) {
    return new TransactionResult.Got(
        get.hasKv() ? Optional.of(record(get.getKv(), hasValue)) : Optional.empty());
  }

  static List<BatchResult> batch(BatchResponse response, int expected) {
    if (response.getResultsCount() != expected) {
      throw unreadable(response.getResultsCount() + " results for " + expected + " operations");
    }
    return response.getResultsList().stream().map(NodeMessages::batchResult).toList();
  }

  private static BatchResult batchResult(io.quorate.v1.BatchResult result) {
    return switch (result.getResultCase()) {
      case GET -> {
        KeyValue item = record(result.getGet().getKv(), true);
        yield new BatchResult(
            200, null, null, item.modRevision(), item.createRevision(), item.version(), 0, item);
      }
      case PUT -> batchResult(written(result.getPut()), 0);
      case INCREMENT ->
          batchResult(written(result.getIncrement().getRecord()), result.getIncrement().getValue());
      case DELETE ->
          result.getDelete().getDeleted()
              ? new BatchResult(204, null, null, result.getDelete().getRevision(), 0, 0, 0, null)
              : refused(ErrorCode.NOT_FOUND, "there is no such key", 0);
      case ERROR ->
          refused(
              ErrorCodes.of(result.getError().getCode(), 500),
              result.getError().getDetail(),
              result.getError().getCurrentRevision());
      case RESULT_NOT_SET -> throw unreadable("an empty result");
    };
  }

  private static BatchResult batchResult(WriteResult write, long count) {
    return new BatchResult(
        write.created() ? 201 : 200,
        null,
        null,
        write.modRevision(),
        write.createRevision(),
        write.version(),
        0,
        null,
        count);
  }

  static BatchResult refused(ErrorCode code, String detail, long currentRevision) {
    return new BatchResult(code.httpStatus(), code, detail, 0, 0, 0, currentRevision, null);
  }

  private static QuorateException unreadable(String detail) {
    return ErrorCode.INTERNAL.error("invalid response from the storage node: " + detail);
  }
}
