package io.quorate.proto.op;

import static io.quorate.proto.op.OperationCodec.number;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.RangeQuery.Order;
import java.util.List;

/**
 * Binary encoding of a {@link Txn} within an operation.
 *
 * <pre>
 * txn      = count:varint compare{count} count:varint step{count} count:varint step{count}
 * compare  = 0 relation:u8 key:bytes value:bytes                      (of the value)
 *          | 1 to 4 relation:u8 key:bytes number:varint               (version, create, mod, lease)
 *          | 5 end:bytes compare                                      (of a range; not nested)
 *          | 6 relation:u8 key:bytes number:i64                       (of the value as a counter)
 *          | 7 to 8 relation:u8 start:bytes end:bytes number:i64      (count, digest)
 *          | 9 relation:u8 key:bytes revision:varint                  (untouched since)
 * relation = 0 (=) | 1 (!=) | 2 (&lt;) | 3 (&lt;=) | 4 (&gt;) | 5 (&gt;=)
 * step     = 0 key:bytes withoutValue:u8 (get)   | 1 key:bytes value:bytes (put)
 *          | 2 key:bytes (delete)                | 3 start:bytes end:bytes (delete range)
 *          | 4 key:bytes by:i64 (increment)      | 5 key:bytes suffix:bytes (append)
 *          | 6 ttlMs:varint leaseId:varint key:bytes value:bytes (put; not both 0)
 *          | 7 start:bytes end:bytes (large delete range)
 *          | 8 start:bytes end:bytes limit:varint keysOnly:u8 order:u8 descending:u8
 *            minMod:varint maxMod:varint minCreate:varint maxCreate:varint (range)
 *          | 9 key:bytes (0 | 1 value:bytes) (0 | 1 ttlMs:varint leaseId:varint) (update)
 *          | 10 txn (nested)                     | 11 error:u8 (fail)
 *          | 12 key:bytes ttlMs:varint (expire)
 * order    = 0 (key) | 1 (version) | 2 (create) | 3 (mod) | 4 (value)
 * </pre>
 */
final class TxnCodec {
  private static final int OF_VALUE = 0;
  private static final int OF_RANGE = 5;
  private static final int OF_COUNTER = 6;
  private static final int OF_COUNT = 7;
  private static final int OF_DIGEST = 8;
  private static final int GET = 0;
  private static final int PUT = 1;
  private static final int DELETE = 2;
  private static final int DELETE_RANGE = 3;
  private static final int INCREMENT = 4;
  private static final int APPEND = 5;
  private static final int PUT_WITH_LIFETIME = 6;
  private static final int LARGE_DELETE_RANGE = 7;
  private static final int RANGE = 8;
  private static final int UPDATE = 9;
  private static final int NESTED = 10;
  private static final int FAIL = 11;
  private static final int EXPIRE = 12;

  private static final List<Order> ORDERS =
      List.of(Order.KEY, Order.VERSION, Order.CREATE_REVISION, Order.MOD_REVISION, Order.VALUE);
  private static final int MAX_RELATION = Compare.Relation.GREATER_OR_EQUAL.code();

  private TxnCodec() {}

  static ByteWriter write(Txn txn, ByteWriter out) {
    return out.list(txn.compares(), TxnCodec::write)
        .list(txn.success(), TxnCodec::write)
        .list(txn.failure(), TxnCodec::write);
  }

  static Txn read(ByteReader in) {
    Txn txn = read(in, 0);
    if (txn.size() > Limits.MAX_NESTED_OPERATIONS) {
      throw new MalformedException("a transaction of " + txn.size() + " operations");
    }
    return txn;
  }

  private static Txn read(ByteReader in, int depth) {
    if (depth > Limits.MAX_TXN_DEPTH) {
      throw new MalformedException("transactions are nested too deeply");
    }
    return new Txn(
        in.list("comparisons", Limits.MAX_WIDE_OPERATIONS, TxnCodec::compare),
        in.list("operations", Limits.MAX_WIDE_OPERATIONS, next -> step(next, depth)),
        in.list("operations", Limits.MAX_WIDE_OPERATIONS, next -> step(next, depth)));
  }

  private static ByteWriter write(Compare compare, ByteWriter out) {
    return switch (compare.kind()) {
      case VALUE -> {
        byte[] value = ((Compare.OfValue) compare).value();
        yield out.u8(OF_VALUE).u8(compare.relation().code()).bytes(compare.key()).bytes(value);
      }
      case NUMBER -> {
        Compare.OfNumber of = (Compare.OfNumber) compare;
        out.u8(of.field().code()).u8(of.relation().code());
        yield out.bytes(of.key()).varint(of.number());
      }
      case RANGE -> {
        Compare.OfRange range = (Compare.OfRange) compare;
        yield write(range.each(), out.u8(OF_RANGE).bytes(range.end()));
      }
      case COUNTER -> {
        Compare.OfCounter of = (Compare.OfCounter) compare;
        yield out.u8(OF_COUNTER).u8(of.relation().code()).bytes(of.key()).i64(of.number());
      }
      case KEYS -> {
        Compare.OfKeys of = (Compare.OfKeys) compare;
        out.u8(of.sum() == Compare.Sum.COUNT ? OF_COUNT : OF_DIGEST).u8(of.relation().code());
        yield out.bytes(of.key()).bytes(of.end()).i64(of.number());
      }
    };
  }

  private static Compare compare(ByteReader in) {
    int field = in.boundedVarint("field of a comparison", Compare.Field.UNTOUCHED_SINCE.code());
    return switch (field) {
      case OF_RANGE -> {
        byte[] end = bound("end", in);
        yield new Compare.OfRange(
            compareKey(in.boundedVarint("field of a comparison", OF_RANGE - 1), in), end);
      }
      case OF_COUNTER -> {
        Compare.Relation relation = relation(MAX_RELATION, in);
        yield new Compare.OfCounter(key(in), relation, in.i64());
      }
      case OF_COUNT -> compareKeys(Compare.Sum.COUNT, relation(MAX_RELATION, in), in);
      case OF_DIGEST ->
          compareKeys(Compare.Sum.DIGEST, relation(Compare.Relation.NOT_EQUAL.code(), in), in);
      default -> compareKey(field, in);
    };
  }

  private static Compare.Relation relation(int maxCode, ByteReader in) {
    return Compare.Relation.ofCode(in.boundedVarint("relation", maxCode));
  }

  private static Compare compareKeys(Compare.Sum sum, Compare.Relation relation, ByteReader in) {
    return new Compare.OfKeys(bound("start", in), bound("end", in), sum, relation, in.i64());
  }

  private static Compare compareKey(int field, ByteReader in) {
    Compare.Relation relation = relation(MAX_RELATION, in);
    byte[] key = key(in);
    if (field == OF_VALUE) {
      return new Compare.OfValue(key, relation, in.bytes("value", Limits.MAX_VALUE_BYTES));
    }
    long number = in.varint();
    if (number < 0) {
      throw new MalformedException("a comparison with a number of 64 bits");
    }
    return new Compare.OfNumber(key, Compare.Field.ofCode(field), relation, number);
  }

  private static ByteWriter write(TxnStep step, ByteWriter out) {
    return switch (step.kind()) {
      case GET -> {
        TxnStep.Get get = (TxnStep.Get) step;
        yield out.u8(GET).bytes(get.key()).u8(get.withoutValue() ? 1 : 0);
      }
      case PUT -> {
        TxnStep.Put put = (TxnStep.Put) step;
        if (put.lifetime().isForever()) {
          out.u8(PUT);
        } else {
          OperationCodec.lifetime(put.lifetime(), out.u8(PUT_WITH_LIFETIME));
        }
        yield out.bytes(put.key()).bytes(put.value());
      }
      case DELETE -> out.u8(DELETE).bytes(((TxnStep.Delete) step).key());
      case DELETE_RANGE -> {
        TxnStep.DeleteRange range = (TxnStep.DeleteRange) step;
        out.u8(range.isLarge() ? LARGE_DELETE_RANGE : DELETE_RANGE);
        yield out.bytes(range.start()).bytes(range.end());
      }
      case INCREMENT -> {
        TxnStep.Increment increment = (TxnStep.Increment) step;
        yield out.u8(INCREMENT).bytes(increment.key()).i64(increment.by());
      }
      case APPEND -> {
        TxnStep.Append append = (TxnStep.Append) step;
        yield out.u8(APPEND).bytes(append.key()).bytes(append.suffix());
      }
      case RANGE -> write(((TxnStep.Range) step).query(), out.u8(RANGE));
      case UPDATE -> write((TxnStep.Update) step, out.u8(UPDATE));
      case EXPIRE -> {
        TxnStep.Expire expire = (TxnStep.Expire) step;
        yield out.u8(EXPIRE).bytes(expire.key()).varint(expire.ttlMs());
      }
      case NESTED -> write(((TxnStep.Nested) step).txn(), out.u8(NESTED));
      case FAIL -> out.u8(FAIL).u8(((TxnStep.Fail) step).code().id());
    };
  }

  private static ByteWriter write(RangeQuery query, ByteWriter out) {
    out.bytes(query.start()).bytes(query.end()).varint(query.limit());
    out.u8(query.keysOnly() ? 1 : 0)
        .u8(ORDERS.indexOf(query.order()))
        .u8(query.descending() ? 1 : 0);
    out.varint(query.modRevisions().min()).varint(query.modRevisions().max());
    return out.varint(query.createRevisions().min()).varint(query.createRevisions().max());
  }

  private static ByteWriter write(TxnStep.Update update, ByteWriter out) {
    byte[] value = update.value();
    Lifetime lifetime = update.lifetime();
    out.bytes(update.key()).u8(value == null ? 0 : 1);
    if (value != null) {
      out.bytes(value);
    }
    out.u8(lifetime == null ? 0 : 1);
    if (lifetime != null) {
      OperationCodec.lifetime(lifetime, out);
    }
    return out;
  }

  private static TxnStep step(ByteReader in, int depth) {
    int kind = in.u8();
    return switch (kind) {
      case GET -> new TxnStep.Get(key(in), in.flag());
      case PUT -> new TxnStep.Put(key(in), in.bytes("value", Limits.MAX_VALUE_BYTES));
      case DELETE -> new TxnStep.Delete(key(in));
      case DELETE_RANGE -> new TxnStep.DeleteRange(bound("start", in), bound("end", in));
      case INCREMENT -> new TxnStep.Increment(key(in), in.i64());
      case APPEND -> new TxnStep.Append(key(in), in.bytes("suffix", Limits.MAX_VALUE_BYTES));
      case PUT_WITH_LIFETIME -> put(OperationCodec.lifetime(in), in);
      case LARGE_DELETE_RANGE ->
          new TxnStep.DeleteRange(bound("start", in), bound("end", in), true);
      case RANGE -> new TxnStep.Range(query(in));
      case UPDATE ->
          new TxnStep.Update(
              key(in),
              in.flag() ? in.bytes("value", Limits.MAX_VALUE_BYTES) : null,
              in.flag() ? new Lifetime(number("time to live", in), number("lease", in)) : null);
      case EXPIRE -> new TxnStep.Expire(key(in), number("time to live", in));
      case NESTED -> new TxnStep.Nested(read(in, depth + 1));
      case FAIL -> new TxnStep.Fail(code(in.u8()));
      default -> throw new MalformedException("unknown step kind " + kind);
    };
  }

  private static RangeQuery query(ByteReader in) {
    return new RangeQuery(
        bound("start", in),
        bound("end", in),
        in.boundedVarint("limit", RangeQuery.NO_LIMIT),
        in.flag(),
        ORDERS.get(in.boundedVarint("order", ORDERS.size() - 1)),
        in.flag(),
        new RangeQuery.Bounds(number("revision", in), number("revision", in)),
        new RangeQuery.Bounds(number("revision", in), number("revision", in)));
  }

  private static ErrorCode code(int id) {
    ErrorCode code = ErrorCode.ofId(id);
    if (code.id() != id) {
      throw new MalformedException("unknown error " + id);
    }
    return code;
  }

  private static TxnStep put(Lifetime lifetime, ByteReader in) {
    return new TxnStep.Put(key(in), in.bytes("value", Limits.MAX_VALUE_BYTES), lifetime);
  }

  private static byte[] key(ByteReader in) {
    return in.bytes("key", Limits.MAX_KEY_BYTES);
  }

  private static byte[] bound(String name, ByteReader in) {
    return in.bytes(name, Limits.MAX_KEY_BYTES + 1);
  }
}
