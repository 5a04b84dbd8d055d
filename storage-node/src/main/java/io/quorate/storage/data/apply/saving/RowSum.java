package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.apply.state.StateChecksum;
import io.quorate.storage.data.mvcc.MvccStore.KeySink;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.mvcc.Version;

/** Sums the hashes of rows, which gives the checksum of their position. Not thread-safe. */
final class RowSum {
  private final StateChecksum hash = new StateChecksum();
  private long checksum;
  private boolean isComplete = true;

  /**
   * Passes all rows of a view to a sink, and checks their sum unless the sink stops early.
   *
   * @throws StoreFailedException after the last row, if the sum is not the position's checksum
   */
  static void verify(PinnedView view, KeySink sink) {
    RowSum sum = new RowSum();
    view.forEach((key, versions) -> {
      sum.add(key, versions.get(0));
      sum.isComplete = sink.accept(key, versions);
      return sum.isComplete;
    });
    if (sum.isComplete && sum.checksum != view.position().checksum()) {
      throw new StoreFailedException(
          "the store is damaged",
          new StoreDamagedException("its keys don't match the checksum of its position"));
    }
  }

  /** Adds a key's newest version. A deletion counts as nothing. */
  void add(byte[] key, Version newest) {
    if (!newest.isDeleted()) {
      checksum += hash.ofKey(key, newest);
    }
  }

  /** Subtracts a live version that was replaced. */
  void subtract(byte[] key, Version replaced) {
    checksum -= hash.ofKey(key, replaced);
  }

  long checksum() {
    return checksum;
  }
}
