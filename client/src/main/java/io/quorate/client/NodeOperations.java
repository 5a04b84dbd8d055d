package io.quorate.client;

import com.google.protobuf.ByteString;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.Condition;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.TxnResult;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds the calls for storage nodes; null for a call that needs the gateway. */
final class NodeOperations {
  private NodeOperations() {}

  static DirectCall<?, ?, Optional<KeyValue>> get(byte[] key, ReadOptions options) {
    return new DirectCall<>(
        key,
        PublicMethods.KV_GET,
        GetRequest.newBuilder()
            .setKey(ByteString.copyFrom(key))
            .setRevision(options.revision())
            .setStale(options.stale())
            .build(),
        response -> Optional.of(NodeMessages.record(response.getKv(), true)),
        Optional.empty());
  }

  static @Nullable DirectCall<?, ?, WriteResult> put(
      byte[] key, byte[] value, PutOptions options, String requestId) {
    PutRequest.Builder put = NodeMessages.put(key, value, options, requestId);
    return put == null
        ? null
        : new DirectCall<>(key, PublicMethods.KV_PUT, put.build(), NodeMessages::written, null);
  }

  static @Nullable DirectCall<?, ?, Boolean> delete(
      byte[] key, Condition condition, String requestId) {
    DeleteRequest.Builder delete = NodeMessages.delete(key, condition, requestId);
    return delete == null
        ? null
        : new DirectCall<>(
            key, PublicMethods.KV_DELETE, delete.build(), response -> response.getDeleted(), false);
  }

  static @Nullable DirectCall<?, ?, Counted> increment(
      byte[] key, long by, Condition condition, String requestId) {
    TxnOperation.Builder step = TxnOperation.newBuilder();
    step.getIncrementBuilder().setKey(ByteString.copyFrom(key)).setBy(by);
    return update(
        key, condition, step, requestId, result -> NodeMessages.counted(result.getIncrement()));
  }

  static @Nullable DirectCall<?, ?, WriteResult> append(
      byte[] key, byte[] suffix, Condition condition, String requestId) {
    TxnOperation.Builder step = TxnOperation.newBuilder();
    step.getAppendBuilder().setKey(ByteString.copyFrom(key)).setValue(ByteString.copyFrom(suffix));
    return update(key, condition, step, requestId, result -> NodeMessages.written(result.getPut()));
  }

  /** A read-modify-write of one key: the same transaction that a gateway builds for it. */
  private static <T> @Nullable DirectCall<?, ?, T> update(
      byte[] key,
      Condition condition,
      TxnOperation.Builder step,
      String requestId,
      Function<TxnResult, T> read) {
    if (!NodeMessages.isSupported(condition)) {
      return null;
    }
    ByteString bytes = ByteString.copyFrom(key);
    TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(step).setRequestId(requestId);
    txn.addFailureBuilder().getGetBuilder().setKey(bytes).setKeysOnly(true);
    if (condition instanceof Condition.Revisions wanted) {
      txn.addComparesBuilder().setKey(bytes).setModRevision(wanted.revisions()[0]);
    } else if (!(condition instanceof Condition.Always)) {
      txn.addComparesBuilder().setKey(bytes).setExists(condition instanceof Condition.Exists);
    }
    return new DirectCall<>(
        key,
        PublicMethods.KV_TXN,
        txn.build(),
        response -> read.apply(NodeMessages.updated(response)),
        null);
  }

  /** Null if the transaction was built from JSON or has no key to route by. */
  static @Nullable DirectCall<?, ?, TransactionResult> commit(
      Transaction transaction, String requestId) {
    TxnRequest message = transaction.message();
    byte[] key = message == null ? null : keyOf(message);
    if (message == null || key == null) {
      return null;
    }
    return new DirectCall<>(
        key,
        PublicMethods.KV_TXN,
        message.toBuilder().setRequestId(requestId).build(),
        response -> NodeMessages.committed(response, message),
        null);
  }

  private static byte @Nullable [] keyOf(TxnRequest txn) {
    if (txn.getComparesCount() > 0) {
      return txn.getCompares(0).getKey().toByteArray();
    }
    for (List<TxnOperation> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (TxnOperation operation : branch) {
        ByteString key =
            switch (operation.getOperationCase()) {
              case GET -> operation.getGet().getKey();
              case PUT -> operation.getPut().getKey();
              case DELETE -> operation.getDelete().getKey();
              case INCREMENT -> operation.getIncrement().getKey();
              case APPEND -> operation.getAppend().getKey();
              case RANGE, DELETE_RANGE, OPERATION_NOT_SET -> ByteString.EMPTY;
            };
        if (!key.isEmpty()) {
          return key.toByteArray();
        }
      }
    }
    return null;
  }

  /** Builds a batch call. All operations must belong to one group. */
  static @Nullable DirectCall<?, ?, List<BatchResult>> batch(
      List<BatchOperation> operations, String requestId) {
    if (operations.isEmpty()) {
      return null;
    }
    return new DirectCall<>(
        DirectBatch.keyOf(operations.get(0)),
        PublicMethods.KV_BATCH,
        BatchRequest.newBuilder().addAllOperations(operations).setRequestId(requestId).build(),
        response -> NodeMessages.batch(response, operations.size()),
        null);
  }
}
