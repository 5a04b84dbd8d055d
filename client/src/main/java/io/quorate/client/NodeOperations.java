package io.quorate.client;

import com.google.protobuf.ByteString;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Entry;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.ExpireRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.PutRequest;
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

  static @Nullable DirectCall<?, ?, WriteResult> put(ClientOperation put, String requestId) {
    if (!OperationMessages.isSupported(put.condition())) {
      return null;
    }
    PutRequest request = OperationMessages.put(put).setRequestId(requestId).build();
    return new DirectCall<>(put.key(), PublicMethods.KV_PUT, request, NodeMessages::written, null);
  }

  static @Nullable DirectCall<?, ?, Boolean> delete(ClientOperation delete, String requestId) {
    if (!OperationMessages.isSupported(delete.condition())) {
      return null;
    }
    DeleteRequest request = OperationMessages.delete(delete).setRequestId(requestId).build();
    return new DirectCall<>(
        delete.key(), PublicMethods.KV_DELETE, request, response -> response.getDeleted(), false);
  }

  static DirectCall<?, ?, Counted> increment(ClientOperation increment, String requestId) {
    return update(increment, requestId, result -> NodeMessages.counted(result.getIncrement()));
  }

  static DirectCall<?, ?, WriteResult> append(ClientOperation append, String requestId) {
    return update(append, requestId, result -> NodeMessages.written(result.getPut()));
  }

  static DirectCall<?, ?, WriteResult> expire(ClientOperation change, String requestId) {
    ExpireRequest request = OperationMessages.expire(change).setRequestId(requestId).build();
    return new DirectCall<>(
        change.key(), PublicMethods.KV_EXPIRE, request, NodeMessages::written, null);
  }

  static DirectCall<?, ?, Optional<Entry.End>> ttl(byte[] key) {
    return new DirectCall<>(
        key,
        PublicMethods.KV_GET,
        GetRequest.newBuilder().setKey(ByteString.copyFrom(key)).setKeysOnly(true).build(),
        response -> Optional.of(NodeMessages.record(response.getKv(), false).end()),
        Optional.empty());
  }

  /**
   * A read-modify-write of one key: the same transaction that a gateway builds for it. Its
   * condition has at most one revision.
   */
  private static <T> DirectCall<?, ?, T> update(
      ClientOperation update, String requestId, Function<TxnResult, T> read) {
    Transaction.Parts parts =
        new Transaction.Parts(
            ClientComparison.of(update.key(), update.condition()).stream().toList(),
            List.of(update),
            List.of(ClientOperation.get(update.key(), true)));
    return new DirectCall<>(
        update.key(),
        PublicMethods.KV_TXN,
        OperationMessages.transaction(parts).setRequestId(requestId).build(),
        response -> read.apply(NodeMessages.updated(response)),
        null);
  }

  /** Null if the transaction was built from JSON. */
  static @Nullable DirectCall<?, ?, TransactionResult> commit(
      Transaction transaction, String requestId) {
    Transaction.Parts parts = transaction.parts();
    if (parts == null) {
      return null;
    }
    List<KeyRange> ranges = parts.keys();
    return new DirectCall<>(
        routes -> routes.groupOf(ranges),
        PublicMethods.KV_TXN,
        OperationMessages.transaction(parts).setRequestId(requestId).build(),
        response -> NodeMessages.committed(response, parts),
        null);
  }

  /** Builds a batch call. All operations must belong to one group. */
  static @Nullable DirectCall<?, ?, List<BatchResult>> batch(
      List<ClientOperation> operations, String requestId) {
    if (operations.isEmpty()
        || !operations.stream().allMatch(one -> OperationMessages.isSupported(one.condition()))) {
      return null;
    }
    BatchRequest.Builder request = BatchRequest.newBuilder().setRequestId(requestId);
    operations.forEach(one -> request.addOperations(OperationMessages.inBatch(one)));
    return new DirectCall<>(
        operations.get(0).key(),
        PublicMethods.KV_BATCH,
        request.build(),
        response -> NodeMessages.batch(response, operations.size()),
        null);
  }
}
