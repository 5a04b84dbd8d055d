package io.quorate.storage.apply;

import io.quorate.storage.mvcc.MvccStore;
import io.quorate.storage.mvcc.MvccStore.KeySink;
import io.quorate.storage.mvcc.MvccStore.PinnedView;
import io.quorate.storage.mvcc.Position;
import io.quorate.storage.mvcc.StoreDamagedException;
import io.quorate.storage.mvcc.StoreFailedException;
import io.quorate.storage.mvcc.Version;

/**
 * The rows that a store passes to a snapshot, checked against the state's checksum. A snapshot with
 * wrong content therefore fails before it can replace a good one.
 */
final class SavedRows {
  private SavedRows() {}

  /** The changes that a store has passed don't lead from one position to the other. */
  static final class IncompleteChangesException extends RuntimeException {
    IncompleteChangesException(Position from, Position to) {
      super(
          "the history lacks changes between revisions %s and %s"
              .formatted(from.revision(), to.revision()));
    }
  }

  /**
   * Passes the versions between two positions to a sink.
   *
   * @throws IncompleteChangesException after the last row, if some changes were missing
   */
  static void changes(MvccStore store, Position from, Position to, KeySink sink) {
    Sum sum = new Sum();
    store.forEachChanged(
        from.revision(),
        to.revision(),
        (key, before, versions) -> {
          if (before != null) {
            sum.checksum -= sum.hash.ofKey(key, before);
          }
          sum.add(key, versions.get(0));
          var unused = sink.accept(key, versions);
        });
    if (from.checksum() + sum.checksum != to.checksum()) {
      throw new IncompleteChangesException(from, to);
    }
  }

  /** A view that throws {@link StoreFailedException} after its last row if its keys are wrong. */
  static PinnedView whole(PinnedView view) {
    return new PinnedView() {
      @Override
      public Position position() {
        return view.position();
      }

      @Override
      public void forEach(KeySink sink) {
        Sum sum = new Sum();
        view.forEach(
            (key, versions) -> {
              sum.add(key, versions.get(0));
              sum.isComplete = sink.accept(key, versions);
              return sum.isComplete;
            });
        if (sum.isComplete && sum.checksum != position().checksum()) {
          throw new StoreFailedException(
              "the store is damaged",
              new StoreDamagedException("its keys don't match the checksum of its position"));
        }
      }

      @Override
      public void close() {
        view.close();
      }
    };
  }

  private static final class Sum {
    final StateChecksum hash = new StateChecksum();
    long checksum;
    boolean isComplete = true;

    void add(byte[] key, Version newest) {
      if (!newest.isDeleted()) {
        checksum += hash.ofKey(key, newest);
      }
    }
  }
}
