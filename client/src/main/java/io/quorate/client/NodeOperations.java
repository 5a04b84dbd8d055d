package io.quorate.client;

import com.google.protobuf.ByteString;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.Compare;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.ExpireRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.TxnDeleteRange;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnRange;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.TxnResult;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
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

  static DirectCall<?, ?, WriteResult> expire(
      byte[] key, long ttlMs, Condition condition, String requestId) {
    ExpireRequest expire =
        NodeMessages.expire(key, ttlMs)
            .setCondition(NodeMessages.condition(condition))
            .setRequestId(requestId)
            .build();
    return new DirectCall<>(key, PublicMethods.KV_EXPIRE, expire, NodeMessages::written, null);
  }

  static DirectCall<?, ?, Optional<Entry.End>> ttl(byte[] key) {
    return new DirectCall<>(
        key,
        PublicMethods.KV_GET,
        GetRequest.newBuilder().setKey(ByteString.copyFrom(key)).setKeysOnly(true).build(),
        response -> Optional.of(NodeMessages.record(response.getKv(), false).end()),
        Optional.empty());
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

  /** Null if the transaction was built from JSON. */
  static @Nullable DirectCall<?, ?, TransactionResult> commit(
      Transaction transaction, String requestId) {
    TxnRequest message = transaction.message();
    if (message == null) {
      return null;
    }
    List<KeyRange> ranges =
        Stream.concat(
                message.getComparesList().stream().map(NodeOperations::keysOf),
                Stream.concat(message.getSuccessList().stream(), message.getFailureList().stream())
                    .map(NodeOperations::keysOf))
            .toList();
    return new DirectCall<>(
        routes -> routes.groupOf(ranges),
        PublicMethods.KV_TXN,
        message.toBuilder().setRequestId(requestId).build(),
        response -> NodeMessages.committed(response, message),
        null);
  }

  private static KeyRange keysOf(Compare compare) {
    return compare.getKey().isEmpty()
        ? range(compare.getPrefix(), compare.getStart(), compare.getEnd())
        : only(compare.getKey());
  }

  private static KeyRange keysOf(TxnOperation operation) {
    TxnRange read = operation.getRange();
    TxnDeleteRange deleted = operation.getDeleteRange();
    return switch (operation.getOperationCase()) {
      case GET -> only(operation.getGet().getKey());
      case PUT -> only(operation.getPut().getKey());
      case DELETE -> only(operation.getDelete().getKey());
      case INCREMENT -> only(operation.getIncrement().getKey());
      case APPEND -> only(operation.getAppend().getKey());
      case EXPIRE -> only(operation.getExpire().getKey());
      case RANGE -> range(read.getPrefix(), read.getStart(), read.getEnd());
      case DELETE_RANGE -> range(deleted.getPrefix(), deleted.getStart(), deleted.getEnd());
      case CONDITIONAL -> keysOf(operation.getConditional().getWrite());
      case OPERATION_NOT_SET -> throw new IllegalArgumentException("an empty operation");
    };
  }

  private static KeyRange only(ByteString key) {
    byte[] start = key.toByteArray();
    return new KeyRange(start, Keys.successor(start));
  }

  private static KeyRange range(ByteString prefix, ByteString start, ByteString end) {
    return prefix.isEmpty()
        ? new KeyRange(start.toByteArray(), end.toByteArray())
        : KeyRange.ofPrefix(prefix.toByteArray());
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
