package io.quorate.model.kv;

import com.google.protobuf.ByteString;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Compare.Field;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RangeDigest;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.rpc.Records;
import io.quorate.v1.DeletedCount;
import io.quorate.v1.TxnDeleteRange;
import io.quorate.v1.TxnExpire;
import io.quorate.v1.TxnGetResult;
import io.quorate.v1.TxnIncrementResult;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnRange;
import io.quorate.v1.TxnRangeResult;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.TxnResponse;
import io.quorate.v1.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Converts transactions from and to {@code Kv/Txn} messages, for gateway and node alike. Pure. */
public final class TxnMessages {
  private TxnMessages() {}

  /**
   * Converts a request to a transaction, and checks its limits.
   *
   * @throws QuorateException with the problem and its position in the request
   */
  public static Txn read(TxnRequest request) {
    List<Compare> compares = each("compares", request.getComparesList(), TxnMessages::compare);
    List<TxnStep> success =
        each("success", request.getSuccessList(), step -> successStep(step, compares));
    return new Txn(compares, success, each("failure", request.getFailureList(), TxnMessages::step));
  }

  /** Converts an operation, and adds its condition to the comparisons. */
  private static TxnStep successStep(TxnOperation message, List<Compare> compares) {
    if (!message.hasConditional()) {
      return step(message);
    }
    TxnStep step = step(message.getConditional().getWrite());
    if (!(step instanceof TxnStep.OnKey write) || !step.writes()) {
      throw misplacedCondition();
    }
    compares.addAll(
        KeyOperation.compares(
            write.key(), KeyMessages.condition(message.getConditional().getCondition())));
    return step;
  }

  private static QuorateException misplacedCondition() {
    return QuorateException.invalid(
        "only a put, delete, increment, append or expire in success can have a condition");
  }

  private static <Q, T> List<T> each(String name, List<Q> messages, Function<Q, T> reader) {
    if (messages.size() > Limits.MAX_WIDE_OPERATIONS) {
      throw ErrorCode.TOO_MANY_OPERATIONS.error(
          name + " has " + messages.size() + "; the limit is " + Limits.MAX_WIDE_OPERATIONS);
    }
    List<T> all = new ArrayList<>(messages.size());
    for (Q message : messages) {
      try {
        all.add(reader.apply(message));
      } catch (QuorateException e) {
        throw e.prefixed(name + " " + all.size() + ": ");
      }
    }
    return all;
  }

  private static Compare compare(io.quorate.v1.Compare message) {
    if (message.getRelation() == io.quorate.v1.Compare.Relation.UNRECOGNIZED) {
      throw invalid("unknown comparison operator in 'relation'");
    }
    Relation relation = Relation.valueOf(message.getRelation().name());
    return switch (message.getTargetCase()) {
      case VALUE -> {
        Keys.checkValue(message.getValue().size());
        yield new Compare.OfValue(key(message), relation, message.getValue().toByteArray());
      }
      case VERSION -> number(key(message), Field.VERSION, relation, message.getVersion());
      case CREATE_REVISION ->
          number(key(message), Field.CREATE_REVISION, relation, message.getCreateRevision());
      case MOD_REVISION ->
          number(key(message), Field.MOD_REVISION, relation, message.getModRevision());
      case LEASE -> number(key(message), Field.LEASE, relation, message.getLease());
      case EXISTS -> Compare.existence(key(message), relation, message.getExists());
      case NUMBER -> new Compare.OfCounter(key(message), relation, message.getNumber());
      case COUNT -> {
        if (message.getCount() < 0) {
          throw invalid("the count to compare with must be less than 2^63");
        }
        yield sum(message, Compare.Sum.COUNT, relation, message.getCount());
      }
      case DIGEST -> sum(message, Compare.Sum.DIGEST, relation, message.getDigest());
      case TARGET_NOT_SET -> throw invalid("the comparison has no target");
    };
  }

  private static Compare sum(
      io.quorate.v1.Compare message, Compare.Sum sum, Relation relation, long number) {
    if (!message.getKey().isEmpty()) {
      throw invalid(
          "a count or digest is of a range: give a prefix, or start and end, instead of a key");
    }
    KeyRange range = range(message.getPrefix(), message.getStart(), message.getEnd());
    return new Compare.OfKeys(range.start(), range.end(), sum, relation, number);
  }

  private static Compare number(byte[] key, Field field, Relation relation, long number) {
    if (number < 0) {
      throw invalid("the version, revision or lease id to compare with must be less than 2^63");
    }
    return new Compare.OfNumber(key, field, relation, number);
  }

  private static TxnStep step(TxnOperation message) {
    return switch (message.getOperationCase()) {
      case GET -> new TxnStep.Get(key(message.getGet().getKey()), message.getGet().getKeysOnly());
      case PUT ->
          new TxnStep.Put(
              key(message.getPut().getKey()),
              value(message.getPut().getValue()),
              Records.lifetime(message.getPut().getTtlMs(), message.getPut().getLease()));
      case DELETE -> new TxnStep.Delete(key(message.getDelete().getKey()));
      case DELETE_RANGE -> range(message.getDeleteRange());
      case RANGE -> range(message.getRange());
      case CONDITIONAL -> throw misplacedCondition();
      case INCREMENT ->
          new TxnStep.Increment(
              key(message.getIncrement().getKey()), message.getIncrement().getBy());
      case APPEND ->
          new TxnStep.Append(
              key(message.getAppend().getKey()), value(message.getAppend().getValue()));
      case EXPIRE -> {
        TxnExpire expire = message.getExpire();
        yield KeyMessages.expire(
            expire.getKey().toByteArray(), expire.getTtlMs(), expire.getPersist());
      }
      case OPERATION_NOT_SET ->
          throw ErrorCode.OPERATION_UNKNOWN.error(
              "unknown operation; the server may run an older version");
    };
  }

  private static TxnStep range(TxnDeleteRange message) {
    boolean hasBounds = !message.getStart().isEmpty() || !message.getEnd().isEmpty();
    if (hasBounds && !message.getPrefix().isEmpty()) {
      throw QuorateException.invalid("a range has a prefix, or start and end, not both");
    }
    if (hasBounds) {
      return TxnStep.DeleteRange.of(
          message.getStart().toByteArray(), message.getEnd().toByteArray());
    }
    return TxnStep.DeleteRange.ofPrefix(message.getPrefix().toByteArray());
  }

  private static TxnStep range(TxnRange message) {
    KeyRange range = range(message.getPrefix(), message.getStart(), message.getEnd());
    return new TxnStep.Range(
        RangeQuery.of(
            range.start(),
            range.end(),
            message.hasLimit() && message.getLimit() >= 0
                ? message.getLimit()
                : RangeQuery.NO_LIMIT,
            message.getKeysOnly(),
            message.getReverse()));
  }

  private static KeyRange range(ByteString prefix, ByteString start, ByteString end) {
    if (start.isEmpty() && end.isEmpty()) {
      return KeyRange.ofPrefix(Keys.checkBound(prefix.toByteArray()));
    }
    if (!prefix.isEmpty()) {
      throw QuorateException.invalid("a range has a prefix, or start and end, not both");
    }
    return new KeyRange(Keys.checkBound(start.toByteArray()), Keys.checkBound(end.toByteArray()));
  }

  private static byte[] key(io.quorate.v1.Compare message) {
    if (!message.getPrefix().isEmpty()
        || !message.getStart().isEmpty()
        || !message.getEnd().isEmpty()) {
      throw invalid("a range can only be compared by count or digest");
    }
    return key(message.getKey());
  }

  private static byte[] key(ByteString key) {
    return Keys.check(key.toByteArray());
  }

  private static byte[] value(ByteString value) {
    Keys.checkValue(value.size());
    return value.toByteArray();
  }

  /** Builds the response to a committed transaction. */
  public static TxnResponse response(Outcome.Committed committed) {
    TxnResponse.Builder response =
        TxnResponse.newBuilder()
            .setSucceeded(committed.succeeded())
            .setRevision(committed.revision())
            .setTransactionId(committed.transactionId());
    for (int i = 0; i < committed.results().size(); i++) {
      response.addResults(result(committed.results().get(i), committed.revisionOf(i)));
    }
    return response.build();
  }

  private static TxnResult.Builder result(StepResult result, long revision) {
    TxnResult.Builder message = TxnResult.newBuilder();
    return switch (result.kind()) {
      case GOT -> {
        Entry entry = ((StepResult.Got) result).entry();
        TxnGetResult.Builder get = TxnGetResult.newBuilder();
        yield message.setGet(entry == null ? get : get.setKv(Records.message(entry)));
      }
      case WRITTEN -> {
        StepResult.Written written = (StepResult.Written) result;
        yield message.setPut(
            KeyMessages.put(revision, written.createRevision(), written.version()));
      }
      case DELETED -> {
        long count = ((StepResult.Deleted) result).count();
        yield message.setDelete(DeletedCount.newBuilder().setCount(count));
      }
      case ROWS -> {
        StepResult.Rows rows = (StepResult.Rows) result;
        TxnRangeResult.Builder range =
            TxnRangeResult.newBuilder().setCount(rows.count()).setMore(rows.more());
        rows.entries().forEach(entry -> range.addKvs(Records.message(entry)));
        RangeDigest.of(rows).ifPresent(range::setDigest);
        yield message.setRange(range);
      }
      case NESTED -> throw new IllegalArgumentException("this API has no nested transactions");
      case COUNTED -> {
        StepResult.Counted counted = (StepResult.Counted) result;
        yield message.setIncrement(
            TxnIncrementResult.newBuilder()
                .setValue(counted.value())
                .setRecord(KeyMessages.put(revision, counted.createRevision(), counted.version())));
      }
    };
  }

  private static QuorateException invalid(String detail) {
    return ErrorCode.COMPARE_INVALID.error(detail);
  }
}
