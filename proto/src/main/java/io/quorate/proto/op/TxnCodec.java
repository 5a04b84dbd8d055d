package io.quorate.proto.op;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;

/**
 * Binary encoding of a {@link Txn} within an operation.
 *
 * <pre>
 * txn      = count:varint compare{count} count:varint step{count} count:varint step{count}
 * compare  = 0 relation:u8 key:bytes value:bytes                      (of the value)
 *          | 1 to 4 relation:u8 key:bytes number:varint               (version, create, mod, lease)
 * relation = 0 (=) | 1 (!=) | 2 (&lt;) | 3 (&lt;=) | 4 (&gt;) | 5 (&gt;=)
 * step     = 0 key:bytes withoutValue:u8 (get)   | 1 key:bytes value:bytes (put)
 *          | 2 key:bytes (delete)                | 3 start:bytes end:bytes (delete range)
 *          | 4 key:bytes by:i64 (increment)      | 5 key:bytes suffix:bytes (append)
 *          | 6 ttlMs:varint leaseId:varint key:bytes value:bytes (put; not both 0)
 * </pre>
 */
final class TxnCodec {
  private static final int OF_VALUE = 0;
  private static final int GET = 0;
  private static final int PUT = 1;
  private static final int DELETE = 2;
  private static final int DELETE_RANGE = 3;
  private static final int INCREMENT = 4;
  private static final int APPEND = 5;
  private static final int PUT_WITH_LIFETIME = 6;

  private static final int MAX_FIELD = Compare.Field.LEASE.code();
  private static final int MAX_RELATION = Compare.Relation.GREATER_OR_EQUAL.code();

  private TxnCodec() {}

  static ByteWriter write(Txn txn, ByteWriter out) {
    return out.list(txn.compares(), TxnCodec::write)
        .list(txn.success(), TxnCodec::write)
        .list(txn.failure(), TxnCodec::write);
  }

  static Txn read(ByteReader in) {
    return new Txn(
        in.list("comparisons", Limits.MAX_TXN_OPERATIONS, TxnCodec::compare),
        in.list("operations", Limits.MAX_TXN_OPERATIONS, TxnCodec::step),
        in.list("operations", Limits.MAX_TXN_OPERATIONS, TxnCodec::step));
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
    };
  }

  private static Compare compare(ByteReader in) {
    int field = in.boundedVarint("field of a comparison", MAX_FIELD);
    Compare.Relation relation = Compare.Relation.ofCode(in.boundedVarint("relation", MAX_RELATION));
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
        yield out.u8(DELETE_RANGE).bytes(range.start()).bytes(range.end());
      }
      case INCREMENT -> {
        TxnStep.Increment increment = (TxnStep.Increment) step;
        yield out.u8(INCREMENT).bytes(increment.key()).i64(increment.by());
      }
      case APPEND -> {
        TxnStep.Append append = (TxnStep.Append) step;
        yield out.u8(APPEND).bytes(append.key()).bytes(append.suffix());
      }
    };
  }

  private static TxnStep step(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case GET -> new TxnStep.Get(key(in), in.flag());
      case PUT -> new TxnStep.Put(key(in), in.bytes("value", Limits.MAX_VALUE_BYTES));
      case DELETE -> new TxnStep.Delete(key(in));
      case DELETE_RANGE -> new TxnStep.DeleteRange(bound("start", in), bound("end", in));
      case INCREMENT -> new TxnStep.Increment(key(in), in.i64());
      case APPEND -> new TxnStep.Append(key(in), in.bytes("suffix", Limits.MAX_VALUE_BYTES));
      case PUT_WITH_LIFETIME -> put(OperationCodec.lifetime(in), in);
      default -> throw new MalformedException("unknown step kind " + kind);
    };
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
