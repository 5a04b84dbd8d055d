package io.quorate.storage.data.apply;

import io.quorate.storage.data.apply.saving.SnapshotFiles;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.snapshot.SnapshotDamagedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Full snapshots by directory name, and no increments. Tests can put damaged snapshots there. */
public final class InMemorySnapshots implements SnapshotFiles {
  public record Snapshot(Position position, List<Row> rows) {}

  public final Map<Path, Snapshot> files = new ConcurrentHashMap<>();

  @Override
  public void write(PinnedView view, Path directory) {
    files.put(directory, copy(view));
  }

  public static Snapshot copy(PinnedView view) {
    List<Row> rows = new ArrayList<>();
    view.forEach((key, versions) -> rows.add(new Row(key, List.copyOf(versions))));
    return new Snapshot(view.position(), rows);
  }

  @Override
  public Position position(Path directory) {
    return open(directory).position();
  }

  @Override
  public void scrub(Path directory) {
    open(directory).close();
  }

  @Override
  public Increments increments() {
    return new NoIncrements();
  }

  @Override
  public Contents open(Path directory) {
    Snapshot snapshot = files.get(directory);
    if (snapshot == null) {
      throw new SnapshotDamagedException("no snapshot in " + directory);
    }
    return new Contents() {
      @Override
      public Position position() {
        return snapshot.position();
      }

      @Override
      public Iterator<Row> rows() {
        return snapshot.rows().iterator();
      }

      @Override
      public void close() {}
    };
  }
}
