package io.quorate.storage.data.apply;

import io.quorate.storage.data.apply.saving.SnapshotFiles;
import io.quorate.storage.data.apply.saving.SnapshotFiles.Contents;
import io.quorate.storage.data.mvcc.MvccStore.KeySink;
import io.quorate.storage.data.mvcc.Position;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Saves nothing, so that every snapshot is a full one and the store keeps no extra history. */
final class NoIncrements implements SnapshotFiles.Increments {
  @Override
  public Position position() {
    return new Position(0, 0, Long.MAX_VALUE, 0, 0, 0, 0);
  }

  @Override
  public void append(Position position, Consumer<KeySink> rows, BooleanSupplier cancelled) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isMergeDue() {
    return false;
  }

  @Override
  public boolean isAtLimit() {
    return true;
  }

  @Override
  public void merge(BooleanSupplier cancelled) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean suitsSnapshot(long storeBytes) {
    return false;
  }

  @Override
  public void writeSnapshot(Path directory) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void adopt(Path directory) {}

  @Override
  public void truncateTo(Predicate<Position> isAccepted) {}

  @Override
  public void clear() {}

  @Override
  public Contents open() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Runnable scrub() {
    return () -> {};
  }

  @Override
  public boolean hasFullSnapshotSince(long index) {
    return false;
  }
}
