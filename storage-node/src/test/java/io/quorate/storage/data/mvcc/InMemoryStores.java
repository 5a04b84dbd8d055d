package io.quorate.storage.data.mvcc;

import io.quorate.storage.data.mvcc.MvccStores.Row;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The fake engine: obviously right rather than fast. Directories are names only; the last
 * checkpoint is remembered by this object, so a test restarts a store by opening it again here, and
 * {@link #crash} forgets it.
 */
public final class InMemoryStores implements MvccStores {
  private final Map<Path, InMemoryStore> checkpoints = new HashMap<>();

  @Override
  public long earlierFormatBytes(Path directory) {
    return 0;
  }

  @Override
  public synchronized Optional<MvccStore> open(Path directory) {
    @Nullable InMemoryStore left = checkpoints.get(directory);
    return left == null
        ? Optional.empty()
        : Optional.of(new InMemoryStore(left, store -> remember(directory, store)));
  }

  @Override
  public synchronized MvccStore create(Path directory) {
    checkpoints.remove(directory);
    return new InMemoryStore(store -> remember(directory, store));
  }

  @Override
  public MvccStore load(Path directory, Position position, Iterator<Row> rows) {
    InMemoryStore store = (InMemoryStore) create(directory);
    store.load(position, rows);
    return store;
  }

  /** Makes the next read of a key in one of these stores need the disk. */
  public static void evict(MvccStore store, byte[] key) {
    ((InMemoryStore) store).evict(key);
  }

  /** Forgets what the directory holds, as after a crash or damage. */
  public synchronized void crash(Path directory) {
    checkpoints.remove(directory);
  }

  private synchronized void remember(Path directory, Optional<InMemoryStore> checkpoint) {
    checkpoints.compute(directory, (same, old) -> checkpoint.orElse(null));
  }
}
