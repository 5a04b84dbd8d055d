package io.quorate.model.kv;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.rpc.Records;
import io.quorate.v1.BatchAppend;
import io.quorate.v1.BatchIncrement;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.BatchResponse;
import io.quorate.v1.BatchResult;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.ExpireRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import java.util.List;

/** Converts key operations and their results from and to the messages of kv.proto. */
public final class KeyMessages {
  private KeyMessages() {}

  /** Returns the operations of a batch; throws if there are too many. */
  public static List<BatchOperation> operations(BatchRequest request) {
    if (request.getOperationsCount() > Limits.MAX_BATCH_OPERATIONS) {
      throw QuorateException.invalid(
          "a batch has at most " + Limits.MAX_BATCH_OPERATIONS + " operations");
    }
    return request.getOperationsList();
  }

  /** Validates an operation of a batch. A get's revision and staleness are left to the caller. */
  public static KeyOperation operation(BatchOperation message) {
    if (!message.getPut().getRequestId().isEmpty()
        || !message.getDelete().getRequestId().isEmpty()
        || !message.getExpire().getRequestId().isEmpty()) {
      throw QuorateException.invalid("set request_id on the batch, not on its operations");
    }
    return switch (message.getOperationCase()) {
      case GET ->
          new KeyOperation.Get(
              Keys.check(message.getGet().getKey().toByteArray()), message.getGet().getKeysOnly());
      case PUT -> operation(message.getPut());
      case DELETE -> operation(message.getDelete());
      case EXPIRE -> operation(message.getExpire());
      case INCREMENT -> {
        BatchIncrement increment = message.getIncrement();
        yield new KeyOperation.Update(
            new TxnStep.Increment(Keys.check(increment.getKey().toByteArray()), increment.getBy()),
            condition(increment.getCondition()));
      }
      case APPEND -> {
        BatchAppend append = message.getAppend();
        Keys.checkValue(append.getValue().size());
        yield new KeyOperation.Update(
            new TxnStep.Append(
                Keys.check(append.getKey().toByteArray()), append.getValue().toByteArray()),
            condition(append.getCondition()));
      }
      case OPERATION_NOT_SET -> throw QuorateException.invalid("an operation is empty");
    };
  }

  public static KeyOperation.Put operation(PutRequest put) {
    Keys.checkValue(put.getValue().size());
    return new KeyOperation.Put(
        Keys.check(put.getKey().toByteArray()),
        put.getValue().toByteArray(),
        condition(put.getCondition()),
        Records.lifetime(put.getTtlMs(), put.getLease()));
  }

  public static KeyOperation.Delete operation(DeleteRequest delete) {
    return new KeyOperation.Delete(
        Keys.check(delete.getKey().toByteArray()), condition(delete.getCondition()));
  }

  public static KeyOperation.Update operation(ExpireRequest expire) {
    return new KeyOperation.Update(
        expire(expire.getKey().toByteArray(), expire.getTtlMs(), expire.getPersist()),
        condition(expire.getCondition()));
  }

  /** Only {@code persist} removes a TTL, so that a forgotten field can't make a key permanent. */
  static TxnStep.Expire expire(byte[] key, long ttlMs, boolean persist) {
    if (ttlMs == 0 && !persist) {
      throw ErrorCode.TTL_INVALID.error("set ttl_ms, or set persist to remove the time to live");
    }
    return new TxnStep.Expire(Keys.check(key), persist ? 0 : Lifetime.checkTtl(ttlMs));
  }

  /** Builds the response to a change of a TTL; throws if it was not applied. */
  public static PutResponse updated(Outcome outcome) {
    Object result = KeyOperation.Update.resultOf(outcome);
    if (result instanceof QuorateException error) {
      throw error;
    }
    return put((Outcome) result);
  }

  /**
   * Converts a write's condition. Without one, the write is unconditional.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  static Condition condition(io.quorate.v1.Condition condition) {
    return switch (condition.getKindCase()) {
      case ABSENT -> requireTrue("absent", condition.getAbsent(), Condition.ABSENT);
      case EXISTS -> requireTrue("exists", condition.getExists(), Condition.EXISTS);
      case MOD_REVISION -> {
        if (condition.getModRevision() <= 0) {
          throw QuorateException.invalid("condition.mod_revision must be positive");
        }
        yield new Condition.Revisions(new long[] {condition.getModRevision()});
      }
      case KIND_NOT_SET -> Condition.ALWAYS;
    };
  }

  private static Condition requireTrue(String field, boolean value, Condition condition) {
    if (!value) {
      throw QuorateException.invalid("condition." + field + " can only be true");
    }
    return condition;
  }

  /** Builds the response to a get; throws if there is no value. */
  public static GetResponse get(ReadResult result) {
    ReadResult.Found found = Refusals.expect(ReadResult.Found.class, result);
    return GetResponse.newBuilder().setKv(Records.message(found.entry())).build();
  }

  /** Builds the response to a put; throws if it was not applied. */
  public static PutResponse put(Outcome outcome) {
    Outcome.Written written = Refusals.expect(Outcome.Written.class, outcome);
    return put(written.modRevision(), written.createRevision(), written.version());
  }

  static PutResponse put(long modRevision, long createRevision, long version) {
    return PutResponse.newBuilder()
        .setModRevision(modRevision)
        .setCreateRevision(createRevision)
        .setVersion(version)
        .build();
  }

  /** Builds the response to a delete; throws if it was not applied. */
  public static DeleteResponse delete(Outcome outcome) {
    Outcome.Deleted deleted = Refusals.expect(Outcome.Deleted.class, outcome);
    return DeleteResponse.newBuilder()
        .setRevision(deleted.revision())
        .setDeleted(deleted.count() > 0)
        .build();
  }

  /**
   * Builds the response to a batch.
   *
   * @param results a {@link ReadResult}, {@link Outcome} or {@link QuorateException} for each
   *     operation
   */
  public static BatchResponse batch(List<?> results) {
    BatchResponse.Builder response = BatchResponse.newBuilder();
    long bytes = 0;
    for (Object each : results) {
      Object result = KeyOperation.Update.resultOf(each);
      BatchResult.Builder one = BatchResult.newBuilder();
      try {
        if (result instanceof QuorateException error) {
          throw error;
        } else if (result instanceof ReadResult read) {
          GetResponse get = get(read);
          if (bytes + get.getSerializedSize() > Limits.MAX_GRPC_RESPONSE_BYTES) {
            throw full();
          }
          bytes += get.getSerializedSize();
          one.setGet(get);
        } else if (result instanceof KeyOperation.Update.Incremented counter) {
          one.getIncrementBuilder().setValue(counter.value()).setRecord(put(counter.written()));
        } else if (result instanceof Outcome.Deleted deleted) {
          one.setDelete(delete(deleted));
        } else if (result instanceof Outcome outcome) {
          one.setPut(put(outcome));
        }
      } catch (QuorateException error) {
        one.setError(Records.message(error));
      }
      response.addResults(one);
    }
    return response.build();
  }

  /** The error for a get whose result would exceed the batch response's size limit. */
  public static QuorateException full() {
    return ErrorCode.OVERLOADED.error("the response is full: get this key in another batch");
  }
}
