package io.quorate.storage.data.apply.state;

import io.quorate.model.access.KeyRanges;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.SortedBlock;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.op.WriteContext;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one tenant that an operation may read or write, whatever their shards. A range
 * includes the keys that don't exist yet. Immutable.
 *
 * @param all the keys that it reads or writes
 * @param exclusive the keys that it writes
 */
public record KeyLocks(KeyRanges all, KeyRanges exclusive) {
  public static final KeyLocks NONE = new KeyLocks(KeyRanges.NONE, KeyRanges.NONE);
  private static final KeyLocks READ_ALL = new KeyLocks(KeyRanges.ALL, KeyRanges.NONE);
  private static final KeyLocks WRITE_ALL = new KeyLocks(KeyRanges.ALL, KeyRanges.ALL);

  public boolean conflictsWith(KeyLocks other) {
    return exclusive.overlaps(other.all) || all.overlaps(other.exclusive);
  }

  /** The union of the locks of several operations. */
  public static KeyLocks of(List<KeyLocks> each) {
    return new KeyLocks(
        KeyRanges.of(each.stream().flatMap(locks -> locks.all.ranges().stream()).toList()),
        KeyRanges.of(each.stream().flatMap(locks -> locks.exclusive.ranges().stream()).toList()));
  }

  /** As {@link #of(Operation)}. A purge has all keys, because any intent may yet keep a version. */
  public static KeyLocks of(WriteContext context, Operation operation) {
    return context.kind() == WriteContext.Kind.KEPT ? WRITE_ALL : of(operation);
  }

  /** The locks of a write. Only the group knows the keys of a lease, so a revocation has all. */
  public static KeyLocks of(Operation operation) {
    return switch (operation.kind()) {
      case PUT -> writing(List.of(one(((Operation.Put) operation).key())));
      case DELETE -> writing(List.of(one(((Operation.Delete) operation).key())));
      case DELETE_RANGE -> {
        Operation.DeleteRange range = (Operation.DeleteRange) operation;
        yield writing(List.of(new KeyRange(range.start(), range.end())));
      }
      case INGEST -> {
        List<KeyRange> keys = new ArrayList<>();
        for (SortedBlock.Cursor row = ((Operation.Ingest) operation).block().cursor();
            row.next(); ) {
          keys.add(one(row.key()));
        }
        yield writing(keys);
      }
      case TRANSACT, TRANSACT_SHARDS -> of(((Operation.OfTxn) operation).txn());
      case REVOKE_LEASE -> WRITE_ALL;
      case GRANT_LEASE, KEEP_LEASE, REVISE -> NONE;
      case IDEMPOTENT -> of(operation.plain());
    };
  }

  /** The locks of a linearizable read. The past can't change, so a read of it has none. */
  public static KeyLocks of(ReadOperation operation) {
    ReadOperation read = operation.plain();
    if (read instanceof ReadOperation.Commits) {
      return READ_ALL;
    } else if (read.revision() != 0) {
      return NONE;
    } else if (read instanceof ReadOperation.Get get) {
      return reading(one(get.key()));
    } else if (read instanceof ReadOperation.Versions versions) {
      return reading(one(versions.key()));
    } else if (read instanceof ReadOperation.KeptVersions kept) {
      return reading(one(kept.key()));
    } else if (read instanceof ReadOperation.FindChanges find) {
      return reading(KeyRange.ofPrefix(find.query().prefix()));
    } else if (read instanceof ReadOperation.Count count) {
      return reading(new KeyRange(count.start(), count.end()));
    }
    return read instanceof ReadOperation.Scan scan
        ? reading(new KeyRange(scan.start(), scan.end()))
        : NONE;
  }

  /** The locks of both branches, since the branch is chosen only after all groups have locked. */
  private static KeyLocks of(Txn txn) {
    List<KeyRange> all = new ArrayList<>();
    List<KeyRange> written = new ArrayList<>();
    addRanges(txn, all, written);
    KeyRanges keys = KeyRanges.of(all);
    return new KeyLocks(keys, written.size() == all.size() ? keys : KeyRanges.of(written));
  }

  /** Uses no streams, because every replica does this for each prepare. */
  private static void addRanges(Txn txn, List<KeyRange> all, List<KeyRange> written) {
    txn.compares().forEach(compare -> all.add(rangeOf(compare)));
    for (List<TxnStep> branch : List.of(txn.success(), txn.failure())) {
      for (TxnStep step : branch) {
        KeyRange range = rangeOf(step);
        if (step instanceof TxnStep.Nested nested) {
          addRanges(nested.txn(), all, written);
        } else if (range != null) {
          all.add(range);
          if (step.writes()) {
            written.add(range);
          }
        }
      }
    }
  }

  private static KeyRange rangeOf(Compare compare) {
    return switch (compare.kind()) {
      case VALUE, NUMBER, COUNTER -> one(compare.key());
      case RANGE -> new KeyRange(compare.key(), ((Compare.OfRange) compare).end());
      case KEYS -> new KeyRange(compare.key(), ((Compare.OfKeys) compare).end());
    };
  }

  private static @Nullable KeyRange rangeOf(TxnStep step) {
    if (step instanceof TxnStep.OnKey onKey) {
      return one(onKey.key());
    } else if (step instanceof TxnStep.DeleteRange range) {
      return new KeyRange(range.start(), range.end());
    }
    return step instanceof TxnStep.Range range
        ? new KeyRange(range.query().start(), range.query().end())
        : null;
  }

  public static KeyLocks ofWrite(byte[] key) {
    return writing(List.of(one(key)));
  }

  private static KeyRange one(byte[] key) {
    return new KeyRange(key, Keys.successor(key));
  }

  private static KeyLocks reading(KeyRange range) {
    return new KeyLocks(KeyRanges.of(List.of(range)), KeyRanges.NONE);
  }

  private static KeyLocks writing(List<KeyRange> ranges) {
    KeyRanges keys = KeyRanges.of(ranges);
    return new KeyLocks(keys, keys);
  }
}
