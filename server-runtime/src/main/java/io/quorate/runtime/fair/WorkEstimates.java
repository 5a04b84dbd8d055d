package io.quorate.runtime.fair;

import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Predicts the work of an operation from its tenant's earlier operations of the same shape. A
 * request does not show how many keys its range has, or how large the value is that it rewrites. An
 * estimate rises quickly and falls slowly, so a few cheap requests don't hide costly ones.
 *
 * <p>The estimates are in a direct-mapped table, which is bounded and allocates nothing.
 * Thread-safe; of two concurrent corrections, one may be lost.
 */
public final class WorkEstimates {
  private static final int SLOT_BITS = 12;

  /** The guess for a shape whose work depends on the data, until the first result arrives. */
  private static final int FIRST_GUESS = Work.TURN * 3 / 4;

  // A shape is a kind, or for scans the magnitude of the limit, with these flags.
  private static final int LARGE_PUT = 1 << 5;
  private static final int READ = 1 << 6;
  private static final int RANGE = 1 << 7;
  private static final int REWRITE = 1 << 8;
  private static final int WITHOUT_VALUES = 1 << 9;
  private static final int CHANGES = READ | 1;
  private static final int OTHER_READ = READ | 2;

  /** Each has a fingerprint of tenant and shape, and below it the work beyond the declared. */
  private final AtomicLongArray slots = new AtomicLongArray(1 << SLOT_BITS);

  public long of(Operation write) {
    return Work.declared(write) + hidden(write.tenantId(), shapeOf(write));
  }

  public long of(ReadOperation read) {
    return Work.declared(read) + hidden(read.tenantId(), shapeOf(read));
  }

  /** The work of one page of a tenant's watches. */
  public long ofChanges(int tenantId) {
    return Work.OPERATION + hidden(tenantId, CHANGES);
  }

  /** Records what a write has really cost. */
  public void correct(Operation write, long work) {
    correct(write.tenantId(), shapeOf(write), work - Work.declared(write));
  }

  /** Records what a read has really cost. */
  public void correct(ReadOperation read, long work) {
    correct(read.tenantId(), shapeOf(read), work - Work.declared(read));
  }

  private void correct(int tenantId, int shape, long hidden) {
    long hash = hash(tenantId, shape);
    long slot = slots.getOpaque(indexOf(hash));
    long next = Math.min(Integer.MAX_VALUE, Math.max(0, hidden));
    if (matches(slot, hash)) {
      int before = (int) slot;
      next = before + (next - before) / (next > before ? 2 : 8);
    } else if (next < Work.OPERATION && firstGuess(shape) == 0) {
      // Ordinary operations need no slot, and must not evict the estimates of costly ones.
      return;
    }
    slots.setOpaque(indexOf(hash), (fingerprintOf(hash) << Integer.SIZE) | next);
  }

  private long hidden(int tenantId, int shape) {
    long hash = hash(tenantId, shape);
    long slot = slots.getOpaque(indexOf(hash));
    return matches(slot, hash) ? (int) slot : firstGuess(shape);
  }

  private static int firstGuess(int shape) {
    return (shape & (RANGE | REWRITE)) == 0 ? 0 : FIRST_GUESS;
  }

  /** Fibonacci hashing. */
  private static long hash(int tenantId, int shape) {
    return (((long) tenantId << 10) | shape) * 0x9e3779b97f4a7c15L;
  }

  private static int indexOf(long hash) {
    return (int) (hash >>> (Long.SIZE - SLOT_BITS));
  }

  /** Never 0, which marks an empty slot. */
  private static long fingerprintOf(long hash) {
    return ((hash >>> 16) & 0xffff_ffffL) | 1;
  }

  private static boolean matches(long slot, long hash) {
    return (slot >>> Integer.SIZE) == fingerprintOf(hash);
  }

  @SuppressWarnings("EnumOrdinal") // Shapes never leave this process.
  private static int shapeOf(Operation write) {
    Operation plain = write.plain();
    int kind = plain.kind().ordinal();
    if (plain instanceof Operation.OfTxn of) {
      return kind | flagsOf(of.txn());
    }
    if (plain instanceof Operation.Put put && put.value().length > Work.TURN / 16) {
      // It usually replaces a large value, which says nothing about the small puts.
      return kind | LARGE_PUT;
    }
    return plain instanceof Operation.DeleteRange ? kind | RANGE : kind;
  }

  private static int flagsOf(Txn txn) {
    int flags = flagsOf(txn.success()) | flagsOf(txn.failure());
    for (Compare compare : txn.compares()) {
      flags |= compare instanceof Compare.OfRange || compare instanceof Compare.OfKeys ? RANGE : 0;
    }
    return flags;
  }

  private static int flagsOf(List<TxnStep> steps) {
    int flags = 0;
    for (TxnStep step : steps) {
      flags |=
          switch (step.kind()) {
            case RANGE -> isOneKey(((TxnStep.Range) step).query()) ? 0 : RANGE;
            case DELETE_RANGE -> RANGE;
            case APPEND, EXPIRE -> REWRITE;
            case NESTED -> flagsOf(((TxnStep.Nested) step).txn());
            case GET, PUT, DELETE, INCREMENT, UPDATE, FAIL -> 0;
          };
    }
    return flags;
  }

  /** A get through etcd's API has this form. */
  private static boolean isOneKey(RangeQuery query) {
    return KeyRange.isOneKey(query.start(), query.end());
  }

  private static int shapeOf(ReadOperation read) {
    ReadOperation plain = read.plain();
    return switch (plain) {
      case ReadOperation.Get _ -> READ;
      case ReadOperation.Scan scan -> {
        int magnitude = 1 + Integer.numberOfLeadingZeros(scan.limit()) / 2;
        yield READ | RANGE | magnitude | (scan.keysOnly() ? WITHOUT_VALUES : 0);
      }
      case ReadOperation.Count _, ReadOperation.FindChanges _, ReadOperation.KeptDifferences _ ->
          READ | RANGE | WITHOUT_VALUES;
      case ReadOperation.Versions _, ReadOperation.KeptVersions _, ReadOperation.OfLeases _ ->
          READ | RANGE;
      default -> plain instanceof ReadOperation.Changes ? CHANGES : OTHER_READ;
    };
  }
}
