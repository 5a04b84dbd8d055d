package io.quorate.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.client.ClientOperation.Kind;
import io.quorate.proto.op.Condition;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.Compare;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.ExpireRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnRequest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes operations and comparisons as the messages of kv.proto. A node must derive the same
 * operation from them as a gateway from {@link OperationJson}, since deduplication compares a retry
 * with the original.
 */
final class OperationMessages {
  private OperationMessages() {}

  /** The messages have room for one revision in a condition. */
  static boolean isSupported(Condition condition) {
    return !(condition instanceof Condition.Revisions wanted && wanted.revisions().length != 1);
  }

  static PutRequest.Builder put(ClientOperation put) {
    return PutRequest.newBuilder()
        .setKey(bytes(put.key()))
        .setValue(bytes(put.value()))
        .setCondition(condition(put))
        .setTtlMs(put.lifetime().ttlMs())
        .setLease(put.lifetime().leaseId());
  }

  static DeleteRequest.Builder delete(ClientOperation delete) {
    return DeleteRequest.newBuilder().setKey(bytes(delete.key())).setCondition(condition(delete));
  }

  static ExpireRequest.Builder expire(ClientOperation change) {
    ExpireRequest.Builder expire =
        ExpireRequest.newBuilder().setKey(bytes(change.key())).setCondition(condition(change));
    return change.kind() == Kind.PERSIST
        ? expire.setPersist(true)
        : expire.setTtlMs(change.lifetime().ttlMs());
  }

  static BatchOperation inBatch(ClientOperation operation) {
    BatchOperation.Builder message = BatchOperation.newBuilder();
    ByteString key = bytes(operation.key());
    switch (operation.kind()) {
      case GET -> message.getGetBuilder().setKey(key);
      case PUT -> message.setPut(put(operation));
      case DELETE -> message.setDelete(delete(operation));
      case EXPIRE, PERSIST -> message.setExpire(expire(operation));
      case INCREMENT ->
          message
              .getIncrementBuilder()
              .setKey(key)
              .setBy(operation.number())
              .setCondition(condition(operation));
      case APPEND ->
          message
              .getAppendBuilder()
              .setKey(key)
              .setValue(bytes(operation.value()))
              .setCondition(condition(operation));
      case RANGE, DELETE_RANGE -> throw new IllegalArgumentException("a batch has no ranges");
    }
    return message.build();
  }

  static TxnRequest.Builder transaction(Transaction.Parts transaction) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    transaction.comparisons().forEach(one -> request.addCompares(comparison(one)));
    transaction.success().forEach(one -> request.addSuccess(inTransaction(one)));
    transaction.failure().forEach(one -> request.addFailure(inTransaction(one)));
    return request;
  }

  /** Leaves out the condition, which is one of the comparisons. */
  private static TxnOperation inTransaction(ClientOperation operation) {
    TxnOperation.Builder message = TxnOperation.newBuilder();
    ByteString key = bytes(operation.key());
    long ttlMs = operation.lifetime().ttlMs();
    switch (operation.kind()) {
      case GET -> message.getGetBuilder().setKey(key).setKeysOnly(operation.withoutValue());
      case PUT ->
          message
              .getPutBuilder()
              .setKey(key)
              .setValue(bytes(operation.value()))
              .setTtlMs(ttlMs)
              .setLease(operation.lifetime().leaseId());
      case DELETE -> message.getDeleteBuilder().setKey(key);
      case INCREMENT -> message.getIncrementBuilder().setKey(key).setBy(operation.number());
      case APPEND -> message.getAppendBuilder().setKey(key).setValue(bytes(operation.value()));
      case EXPIRE -> message.getExpireBuilder().setKey(key).setTtlMs(ttlMs);
      case PERSIST -> message.getExpireBuilder().setKey(key).setPersist(true);
      case RANGE -> message.getRangeBuilder().setPrefix(key).setLimit((int) operation.number());
      case DELETE_RANGE -> {
        if (operation.end() == null) {
          message.getDeleteRangeBuilder().setPrefix(key);
        } else {
          message.getDeleteRangeBuilder().setStart(key).setEnd(bytes(operation.end()));
        }
      }
    }
    return message.build();
  }

  private static Compare.Builder comparison(ClientComparison comparison) {
    Compare.Builder message =
        Compare.newBuilder().setRelation(Compare.Relation.valueOf(comparison.relation().name()));
    if (comparison.end() == null) {
      message.setKey(bytes(comparison.key()));
    } else {
      message.setStart(bytes(comparison.key())).setEnd(bytes(comparison.end()));
    }
    long number = comparison.number();
    return switch (comparison.target()) {
      case EXISTS -> message.setExists(number != 0);
      case VALUE -> message.setValue(bytes(comparison.value()));
      case NUMBER -> message.setNumber(number);
      case VERSION -> message.setVersion(number);
      case CREATE_REVISION -> message.setCreateRevision(number);
      case MOD_REVISION -> message.setModRevision(number);
      case LEASE -> message.setLease(number);
      case COUNT -> message.setCount(number);
      case DIGEST -> message.setDigest(number);
    };
  }

  private static io.quorate.v1.Condition.Builder condition(ClientOperation write) {
    io.quorate.v1.Condition.Builder message = io.quorate.v1.Condition.newBuilder();
    return switch (write.condition().kind()) {
      case ALWAYS -> message;
      case ABSENT -> message.setAbsent(true);
      case EXISTS -> message.setExists(true);
      case REVISIONS ->
          message.setModRevision(((Condition.Revisions) write.condition()).revisions()[0]);
    };
  }

  /** The arrays of operations and comparisons never change, so they are not copied again. */
  private static ByteString bytes(byte @Nullable [] bytes) {
    return UnsafeByteOperations.unsafeWrap(Objects.requireNonNull(bytes));
  }
}
