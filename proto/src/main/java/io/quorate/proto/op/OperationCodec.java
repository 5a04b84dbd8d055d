package io.quorate.proto.op;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Operation.Ingest.Mode;
import io.quorate.proto.op.Operation.Revise.Action;
import java.util.List;

/**
 * Binary encoding of an {@link Operation}; golden vectors in this module's tests keep it stable.
 *
 * <pre>
 * write       = context operation                                    (see {@link WriteContext})
 * operation   = plain | 5 requestHigh:i64 requestLow:i64 fingerprint:i64 plain      (once)
 * plain       = kind:u8 tenant:varint shard:varint epoch:varint body
 * put   (1)   = condition key:bytes value:bytes
 * delete(2)   = condition key:bytes
 * range (3)   = start:bytes end:bytes limit:varint
 * txn   (4)   = txn                                                  (see {@link TxnCodec})
 * put   (6)   = ttlMs:varint leaseId:varint condition key:bytes value:bytes   (not both 0)
 * grant (7)   = leaseId:varint ttlMs:varint
 * keep  (8)   = leaseId:varint
 * revoke(9)   = leaseId:varint
 * ingest(10)  = mode block                                           (see {@link SortedBlock})
 * revise(11)  = (0 (track) | 1 (compact) | 2 (raise) | 3 (compact for clients)) revision:varint
 * txn  (12)   = log2Shards:u8 txn                                    (of several shards)
 * purge(16)   = names:bytes
 * mode        = 0 (overwrite) | 1 (if absent) | 2 revision:varint (if unchanged)
 *             | 3 revision:varint (if untouched)
 * condition   = 0 (always) | 1 (absent) | 2 (exists) | 3 count:varint revision:varint{count}
 * bytes       = length:varint byte{length}
 * </pre>
 *
 * A reader consumes exactly the bytes of one operation; trailing bytes are malformed. New fields
 * are added as new kinds, since an old replica must stop at an operation that it can't apply
 * instead of skipping it.
 */
public final class OperationCodec {
  private static final int PUT = 1;
  private static final int DELETE = 2;
  private static final int DELETE_RANGE = 3;
  private static final int TRANSACT = 4;
  private static final int IDEMPOTENT = 5;
  private static final int PUT_WITH_LIFETIME = 6;
  private static final int GRANT_LEASE = 7;
  private static final int KEEP_LEASE = 8;
  private static final int REVOKE_LEASE = 9;
  private static final int INGEST = 10;
  private static final int REVISE = 11;
  private static final int TRANSACT_SHARDS = 12;

  // The numbers in between begin a context.
  private static final int PURGE = 16;

  private static final List<Action> ACTIONS =
      List.of(
          Action.TRACK, Action.COMPACT, Action.RAISE, Action.COMPACT_FOR_CLIENTS, Action.ADVANCE);

  private OperationCodec() {}

  /** Appends the operation to the writer. */
  public static ByteWriter write(Operation operation, ByteWriter out) {
    return switch (operation.kind()) {
      case PUT -> {
        Operation.Put put = (Operation.Put) operation;
        if (put.lifetime().isForever()) {
          header(PUT, put, out);
        } else {
          lifetime(put.lifetime(), header(PUT_WITH_LIFETIME, put, out));
        }
        yield condition(put.condition(), out).bytes(put.key()).bytes(put.value());
      }
      case DELETE -> {
        Operation.Delete delete = (Operation.Delete) operation;
        yield condition(delete.condition(), header(DELETE, delete, out)).bytes(delete.key());
      }
      case DELETE_RANGE -> {
        Operation.DeleteRange range = (Operation.DeleteRange) operation;
        header(DELETE_RANGE, range, out).bytes(range.start()).bytes(range.end());
        yield out.varint(range.limit());
      }
      case TRANSACT ->
          TxnCodec.write(((Operation.Transact) operation).txn(), header(TRANSACT, operation, out));
      case TRANSACT_SHARDS -> {
        Operation.TransactShards several = (Operation.TransactShards) operation;
        header(TRANSACT_SHARDS, several, out)
            .u8(Integer.numberOfTrailingZeros(several.shardCount()));
        yield TxnCodec.write(several.txn(), out);
      }
      case INGEST -> {
        Operation.Ingest ingest = (Operation.Ingest) operation;
        yield ingest.block().write(mode(ingest, header(INGEST, ingest, out)));
      }
      case GRANT_LEASE -> {
        Operation.GrantLease grant = (Operation.GrantLease) operation;
        yield header(GRANT_LEASE, grant, out).varint(grant.leaseId()).varint(grant.ttlMs());
      }
      case KEEP_LEASE ->
          header(KEEP_LEASE, operation, out).varint(((Operation.OfLease) operation).leaseId());
      case REVOKE_LEASE ->
          header(REVOKE_LEASE, operation, out).varint(((Operation.OfLease) operation).leaseId());
      case REVISE -> {
        Operation.Revise revise = (Operation.Revise) operation;
        if (revise.action() == Action.PURGE) {
          yield header(PURGE, revise, out).bytes(revise.names());
        }
        yield header(REVISE, revise, out)
            .u8(ACTIONS.indexOf(revise.action()))
            .varint(revise.revision());
      }
      case IDEMPOTENT -> {
        Operation.Idempotent idempotent = (Operation.Idempotent) operation;
        out.u8(IDEMPOTENT).i64(idempotent.requestId().high()).i64(idempotent.requestId().low());
        yield write(idempotent.operation(), out.i64(idempotent.fingerprint()));
      }
    };
  }

  /** Encodes an operation with its context. */
  public static byte[] encode(WriteContext context, Operation operation) {
    return write(operation, context.write(new ByteWriter(256))).toByteArray();
  }

  /** Reads one write that fills the reader, and returns its operation. */
  public static Operation read(ByteReader in) {
    return read(WriteContext.read(in), in);
  }

  /**
   * Reads the operation after a context. It must fill the reader; anything else is a {@link
   * MalformedException}.
   */
  public static Operation read(WriteContext context, ByteReader in) {
    int kind = in.u8();
    Operation operation;
    if (kind == IDEMPOTENT) {
      RequestId requestId = new RequestId(in.i64(), in.i64());
      operation = new Operation.Idempotent(requestId, in.i64(), plain(in.u8(), context, in));
    } else {
      operation = plain(kind, context, in);
    }
    in.end();
    return operation;
  }

  private static Operation plain(int kind, WriteContext context, ByteReader in) {
    boolean isKept = context.kind() == WriteContext.Kind.KEPT;
    if (isKept && kind != INGEST && kind != DELETE_RANGE) {
      throw new MalformedException("operation kind " + kind + " for kept versions");
    }
    int maxBound = (isKept ? Limits.MAX_KEPT_KEY_BYTES : Limits.MAX_KEY_BYTES) + 1;
    int tenantId = in.boundedVarint("tenant", Integer.MAX_VALUE);
    int shard = in.boundedVarint("shard", Shards.MAX_SHARDS - 1);
    long epoch = in.varint();
    return switch (kind) {
      case PUT -> put(tenantId, shard, epoch, Lifetime.FOREVER, in);
      case PUT_WITH_LIFETIME -> put(tenantId, shard, epoch, lifetime(in), in);
      case DELETE ->
          new Operation.Delete(
              tenantId, shard, epoch, condition(in), in.bytes("key", Limits.MAX_KEY_BYTES));
      case DELETE_RANGE ->
          new Operation.DeleteRange(
              tenantId,
              shard,
              epoch,
              in.bytes("start", maxBound),
              in.bytes("end", maxBound),
              in.boundedVarint("limit", Limits.MAX_DELETE_STEP));
      case TRANSACT -> new Operation.Transact(tenantId, shard, epoch, TxnCodec.read(in));
      case TRANSACT_SHARDS -> {
        int log2 = in.boundedVarint("shards", Integer.numberOfTrailingZeros(Shards.MAX_SHARDS));
        yield new Operation.TransactShards(tenantId, shard, epoch, 1 << log2, TxnCodec.read(in));
      }
      case INGEST -> ingest(tenantId, shard, epoch, context.isCopy(), in);
      case GRANT_LEASE ->
          new Operation.GrantLease(
              tenantId, shard, epoch, number("lease", in), number("time to live", in));
      case KEEP_LEASE -> new Operation.KeepLease(tenantId, shard, epoch, number("lease", in));
      case REVOKE_LEASE -> new Operation.RevokeLease(tenantId, shard, epoch, number("lease", in));
      case REVISE -> {
        Action action = ACTIONS.get(in.boundedVarint("action", ACTIONS.size() - 1));
        yield new Operation.Revise(tenantId, shard, epoch, action, number("revision", in));
      }
      case PURGE ->
          Operation.Revise.purge(
              tenantId, shard, epoch, in.bytes("names", Limits.MAX_KEPT_KEY_BYTES));
      default -> throw new MalformedException("unknown operation kind " + kind);
    };
  }

  private static Operation put(
      int tenantId, int shard, long epoch, Lifetime lifetime, ByteReader in) {
    return new Operation.Put(
        tenantId,
        shard,
        epoch,
        condition(in),
        in.bytes("key", Limits.MAX_KEY_BYTES),
        in.bytes("value", Limits.MAX_VALUE_BYTES),
        lifetime);
  }

  private static ByteWriter mode(Operation.Ingest ingest, ByteWriter out) {
    return switch (ingest.mode()) {
      case OVERWRITE -> out.u8(0);
      case IF_ABSENT -> out.u8(1);
      case IF_UNCHANGED -> out.u8(2).varint(ingest.unchangedSince());
      case IF_UNTOUCHED -> out.u8(3).varint(ingest.unchangedSince());
    };
  }

  private static Operation ingest(
      int tenantId, int shard, long epoch, boolean isCopy, ByteReader in) {
    int code = in.u8();
    Mode mode =
        switch (code) {
          case 0 -> Mode.OVERWRITE;
          case 1 -> Mode.IF_ABSENT;
          case 2 -> Mode.IF_UNCHANGED;
          case 3 -> Mode.IF_UNTOUCHED;
          default -> throw new MalformedException("unknown ingestion mode " + code);
        };
    long unchangedSince = mode.hasRevision() ? number("revision", in) : 0;
    return new Operation.Ingest(
        tenantId, shard, epoch, mode, unchangedSince, SortedBlock.read(in, isCopy));
  }

  static void lifetime(Lifetime lifetime, ByteWriter out) {
    out.varint(lifetime.ttlMs()).varint(lifetime.leaseId());
  }

  /** Reads a lifetime, which needs a TTL or a lease: a permanent put is encoded without one. */
  static Lifetime lifetime(ByteReader in) {
    Lifetime lifetime = new Lifetime(number("time to live", in), number("lease", in));
    if (lifetime.isForever()) {
      throw new MalformedException("a lifetime without an end");
    }
    return lifetime;
  }

  static long number(String what, ByteReader in) {
    long number = in.varint();
    if (number < 0) {
      throw new MalformedException("a " + what + " of 64 bits");
    }
    return number;
  }

  private static ByteWriter header(int kind, Operation operation, ByteWriter out) {
    out.u8(kind).varint(operation.tenantId()).varint(operation.shard());
    return out.varint(operation.epoch());
  }

  private static ByteWriter condition(Condition condition, ByteWriter out) {
    return switch (condition.kind()) {
      case ALWAYS -> out.u8(0);
      case ABSENT -> out.u8(1);
      case EXISTS -> out.u8(2);
      case REVISIONS -> {
        long[] revisions = ((Condition.Revisions) condition).revisions();
        out.u8(3).varint(revisions.length);
        for (long revision : revisions) {
          out.varint(revision);
        }
        yield out;
      }
    };
  }

  private static Condition condition(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case 0 -> Condition.ALWAYS;
      case 1 -> Condition.ABSENT;
      case 2 -> Condition.EXISTS;
      case 3 -> revisions(in);
      default -> throw new MalformedException("unknown condition kind " + kind);
    };
  }

  private static Condition revisions(ByteReader in) {
    int count = in.boundedVarint("condition revisions", Limits.MAX_CONDITION_REVISIONS);
    if (count == 0) {
      throw new MalformedException("a condition without revisions");
    }
    long[] revisions = new long[count];
    for (int i = 0; i < count; i++) {
      revisions[i] = in.varint();
    }
    return new Condition.Revisions(revisions);
  }
}
