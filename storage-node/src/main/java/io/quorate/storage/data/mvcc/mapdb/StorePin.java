package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.MvccStore.KeySink;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import java.util.Set;

/** A view of a {@link MapDbStore} at one position. The store keeps its history while it is open. */
final class StorePin implements PinnedView {
  private final Position position;
  private final PinnedRows rows;
  private final StoreGuard guard;
  private final Set<StorePin> pins;
  private final Runnable onUnpinned;

  /**
   * @param pins the store's open pins; the store adds this one, and {@link #close} removes it
   * @param onUnpinned runs once, after that removal
   */
  StorePin(
      Position position,
      PinnedRows rows,
      StoreGuard guard,
      Set<StorePin> pins,
      Runnable onUnpinned) {
    this.position = position;
    this.rows = rows;
    this.guard = guard;
    this.pins = pins;
    this.onUnpinned = onUnpinned;
  }

  @Override
  public Position position() {
    return position;
  }

  /** The store's compact revisions when it was pinned. */
  CompactRevisions compactRevisions() {
    return rows.compact();
  }

  @Override
  public void forEach(KeySink sink) {
    try {
      rows.forEach((key, versions) -> {
        requireHeld();
        return sink.accept(key, versions);
      });
    } catch (StoreDamagedException | InternalError e) {
      throw guard.poison(e);
    }
    requireHeld();
  }

  /** After a failure or an unpin, the row may have been read from incomplete history. */
  private void requireHeld() {
    guard.requireUsable();
    if (!pins.contains(this)) {
      throw new IllegalStateException("the view was closed");
    }
  }

  @Override
  public void close() {
    if (pins.remove(this)) {
      onUnpinned.run();
    }
  }
}
