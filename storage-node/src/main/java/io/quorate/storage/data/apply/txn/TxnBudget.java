package io.quorate.storage.data.apply.txn;

import io.quorate.internal.v1.TxnCost;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Limits;
import java.util.List;

/**
 * Bounds what one transaction reads: the bytes that it returns, and the keys that its ranges visit.
 * Both also count against the budget of the log entry. A transaction that exceeds only that budget
 * is rejected as overloaded, since a retry can succeed. On the apply thread.
 */
final class TxnBudget {
  /** What visiting a key costs, besides its bytes. */
  private static final int VISIT_BYTES = 64;

  private final int maxReadBytes;
  private final int entryBytes;
  private int readBytes;
  private int visitedBytes;
  private int visitedKeys;
  private int deletedKeys;

  /**
   * Creates the budget of one transaction.
   *
   * @param maxReadBytes the most bytes of keys and values that it may return
   * @param entryBytes what is left of the log entry's budget
   */
  TxnBudget(int maxReadBytes, int entryBytes) {
    this.maxReadBytes = maxReadBytes;
    this.entryBytes = entryBytes;
  }

  int readBytes() {
    return readBytes;
  }

  int visitedBytes() {
    return visitedBytes;
  }

  /** Charges keys and values that the transaction returns. */
  void returns(long bytes) throws StepRejected {
    if (readBytes + bytes > maxReadBytes) {
      throw new StepRejected(ErrorCode.PAYLOAD_TOO_LARGE);
    }
    readBytes += (int) bytes;
    if (readBytes > entryBytes) {
      throw new StepRejected(ErrorCode.OVERLOADED);
    }
  }

  /** The number of keys to fetch from a range: {@link #visits} rejects that many. */
  int keysToFetch() {
    int ofEntry = Math.max(0, entryBytes - visitedBytes) / VISIT_BYTES;
    return Math.min(Limits.MAX_TXN_RANGE_KEYS - visitedKeys, ofEntry) + 1;
  }

  /**
   * Charges the keys of a range.
   *
   * @param changedKeys the keys that earlier steps have changed, which a listing may have to skip
   */
  void visits(List<byte[]> storeKeys, int changedKeys) throws StepRejected {
    visitedKeys += storeKeys.size();
    visits(
        changedKeys * VISIT_BYTES
            + storeKeys.stream().mapToInt(storeKey -> VISIT_BYTES + storeKey.length).sum());
  }

  /**
   * Charges the search in each shard of a range but the first. Even a charge of 0 fails once the
   * entry's budget is spent, and released replicas make no such check for one shard.
   */
  void visitsShards(int[] shards) throws StepRejected {
    if (shards.length > 1) {
      visits((shards.length - 1) * VISIT_BYTES);
    }
  }

  /** Charges the keys of a range deletion that is not large. */
  void deletes(int keys) throws StepRejected {
    deletedKeys += keys;
    if (deletedKeys > Limits.MAX_DELETE_STEP) {
      throw new StepRejected(ErrorCode.RANGE_TOO_LARGE);
    }
  }

  /** The number of keys to fetch for such a deletion: {@link #deletes} rejects that many. */
  int keysToDelete() {
    return Limits.MAX_DELETE_STEP - deletedKeys + 1;
  }

  TxnCost cost() {
    return TxnCost.newBuilder()
        .setReadBytes(readBytes)
        .setVisitedKeys(visitedKeys)
        .setDeletedKeys(deletedKeys)
        .build();
  }

  /** Applies the transaction's limits to its parts in all groups together. */
  void requireRoomFor(TxnCost others) throws StepRejected {
    if (readBytes + others.getReadBytes() > maxReadBytes) {
      throw new StepRejected(ErrorCode.PAYLOAD_TOO_LARGE);
    }
    if (visitedKeys + others.getVisitedKeys() > Limits.MAX_TXN_RANGE_KEYS
        || deletedKeys + others.getDeletedKeys() > Limits.MAX_DELETE_STEP) {
      throw new StepRejected(ErrorCode.RANGE_TOO_LARGE);
    }
  }

  /** Charges bytes that were read from the store, whether or not they are returned. */
  void visits(int bytes) throws StepRejected {
    visitedBytes += bytes;
    if (visitedKeys > Limits.MAX_TXN_RANGE_KEYS || visitedBytes > Limits.MAX_ENTRY_READ_BYTES) {
      throw new StepRejected(ErrorCode.RANGE_TOO_LARGE);
    } else if (visitedBytes > entryBytes) {
      throw new StepRejected(ErrorCode.OVERLOADED);
    }
  }
}
