package io.quorate.storage.replica;

import io.quorate.storage.apply.SnapshotFiles;
import io.quorate.storage.mvcc.MvccStore.PinnedView;
import io.quorate.storage.mvcc.MvccStores.Row;
import io.quorate.storage.mvcc.Position;
import io.quorate.storage.snapshot.SnapshotArchive;
import io.quorate.storage.snapshot.SnapshotDamagedException;
import io.quorate.storage.snapshot.SnapshotReader;
import io.quorate.storage.snapshot.SnapshotWriter;
import io.quorate.storage.throttle.BackgroundThrottle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Snapshots of one group: written for Raft, which keeps the newest only, and linked into the
 * archive, which operators see. A file is fully verified before it is used, so a damaged one
 * changes nothing.
 */
public final class GroupSnapshots implements SnapshotFiles {
  private static final String FILE = "state.qsnap";

  private final String groupId;
  private final Supplier<String> clusterId;
  private final SnapshotArchive archive;
  private final BackgroundThrottle throttle;
  private final BooleanSupplier cancelled;

  /**
   * @param clusterId known from the first catalog on; empty before
   * @param cancelled true when the node shuts down: writing or loading a snapshot ends early
   */
  public GroupSnapshots(
      String groupId,
      Supplier<String> clusterId,
      SnapshotArchive archive,
      BackgroundThrottle throttle,
      BooleanSupplier cancelled) {
    this.groupId = groupId;
    this.clusterId = clusterId;
    this.archive = archive;
    this.throttle = throttle;
    this.cancelled = cancelled;
  }

  @Override
  public void write(PinnedView view, Path directory) {
    Path file = directory.resolve(FILE);
    try {
      long nowMs = System.currentTimeMillis();
      SnapshotWriter.write(view, file, clusterId.get(), groupId, nowMs, throttle, cancelled);
      archive.add(file);
    } catch (IOException e) {
      throw new UncheckedIOException("group " + groupId + ": snapshot not written", e);
    }
  }

  @Override
  public Contents open(Path directory) {
    Path file = directory.resolve(FILE);
    try {
      SnapshotReader.verify(file);
      return new Verified(SnapshotReader.open(file), cancelled);
    } catch (IOException e) {
      throw new SnapshotDamagedException("the snapshot can't be read: " + e.getMessage(), e);
    }
  }

  private record Verified(SnapshotReader reader, BooleanSupplier cancelled) implements Contents {
    @Override
    public Position position() {
      return reader.position();
    }

    @Override
    public Iterator<Row> rows() {
      Iterator<Row> rows = reader.rows();
      return new Iterator<>() {
        @Override
        public boolean hasNext() {
          return rows.hasNext();
        }

        @Override
        public Row next() {
          if (cancelled.getAsBoolean()) {
            throw new CancellationException("the node stops");
          }
          return rows.next();
        }
      };
    }

    @Override
    public void close() {
      try {
        reader.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
