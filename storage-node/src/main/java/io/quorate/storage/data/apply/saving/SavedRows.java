package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeySink;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.StoreFailedException;
import java.util.function.BooleanSupplier;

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
    RowSum sum = new RowSum();
    store.forEachChanged(
        from.revision(),
        to.revision(),
        (key, before, versions) -> {
          if (before != null) {
            sum.subtract(key, before);
          }
          sum.add(key, versions.get(0));
          var _ = sink.accept(key, versions);
        });
    if (from.checksum() + sum.checksum() != to.checksum()) {
      throw new IncompleteChangesException(from, to);
    }
  }

  /** A view that throws {@link StoreFailedException} after its last row if its keys are wrong. */
  static PinnedView whole(PinnedView view, BooleanSupplier isDiskExhausted) {
    return new PinnedView() {
      @Override
      public Position position() {
        return view.position();
      }

      @Override
      public void forEach(KeySink sink) {
        RowSum.verify(view, new SpaceCheck(sink, isDiskExhausted));
      }

      @Override
      public void close() {
        view.close();
      }
    };
  }
}
