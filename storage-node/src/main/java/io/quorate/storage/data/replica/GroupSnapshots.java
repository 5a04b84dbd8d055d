package io.quorate.storage.data.replica;

import io.quorate.storage.data.apply.saving.SnapshotFiles;
import io.quorate.storage.data.apply.saving.SnapshotFiles.Contents;
import io.quorate.storage.data.apply.saving.SnapshotFiles.Increments;
import io.quorate.storage.data.mvcc.MvccStore.KeySink;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.snapshot.SnapshotArchive;
import io.quorate.storage.data.snapshot.SnapshotChain;
import io.quorate.storage.data.snapshot.SnapshotDamagedException;
import io.quorate.storage.data.snapshot.SnapshotManifest;
import io.quorate.storage.data.snapshot.SnapshotMetadata;
import io.quorate.storage.data.snapshot.SnapshotParts;
import io.quorate.storage.data.snapshot.SnapshotWriter;
import io.quorate.storage.platform.file.UncheckedIo;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshot files of one group. Snapshots are written for Raft, which keeps the newest only, and
 * are linked into the archive, which operators see. Increments go into a {@link SnapshotChain}.
 */
public final class GroupSnapshots implements SnapshotFiles {
  private static final Logger LOG = LoggerFactory.getLogger(GroupSnapshots.class);

  /** A snapshot is a full one once the saved files are this many times as large as the store. */
  private static final double MAX_FILES_TO_STORE = 1.5;

  /** A snapshot is also a full one once the oldest file has this age, so that deleted data goes. */
  private static final long MAX_FILE_AGE_MS = TimeUnit.DAYS.toMillis(7);

  private final String groupId;
  private final Supplier<String> clusterId;
  private final SnapshotArchive archive;
  private final SnapshotChain chain;
  private final LongPredicate mayBeIncremental;
  private final BackgroundThrottle throttle;
  private final BooleanSupplier cancelled;

  /**
   * Opens the group's increments; blocks.
   *
   * @param home the directory of the group's replica
   * @param clusterId known from the first catalog on; empty before
   * @param mayBeIncremental whether a store of that many bytes may have an incremental snapshot,
   *     which other nodes must be able to read
   * @param cancelled true when the node shuts down: writing or loading a snapshot ends early
   */
  public GroupSnapshots(
      String groupId,
      Path home,
      Supplier<String> clusterId,
      SnapshotArchive archive,
      LongPredicate mayBeIncremental,
      BackgroundThrottle throttle,
      BooleanSupplier cancelled) {
    this.groupId = groupId;
    this.clusterId = clusterId;
    this.archive = archive;
    this.mayBeIncremental = mayBeIncremental;
    this.throttle = throttle;
    this.cancelled = cancelled;
    this.chain =
        UncheckedIo.get(
            "group " + groupId + ": its increments can't be opened",
            () -> SnapshotChain.open(home.resolve("increments"), throttle));
  }

  private void change(String failure, UncheckedIo.Action change) {
    UncheckedIo.run("group " + groupId + ": " + failure, change);
  }

  private static <T> T read(UncheckedIo.Call<T> read) {
    try {
      return read.run();
    } catch (IOException | UncheckedIOException e) {
      throw unreadable(e);
    }
  }

  private static SnapshotDamagedException unreadable(Exception cause) {
    return new SnapshotDamagedException("the snapshot can't be read: " + cause.getMessage(), cause);
  }

  @Override
  public void write(PinnedView view, Path directory) {
    Path file = directory.resolve(SnapshotParts.FULL_FILE);
    long nowMs = System.currentTimeMillis();
    change(
        "snapshot not written",
        () -> {
          SnapshotWriter.write(view, file, clusterId.get(), groupId, nowMs, throttle, cancelled);
          archive.addAutomatic(file);
          chain.adopt(file);
        });
  }

  @Override
  public Position position(Path directory) {
    try (Contents contents = own(read(() -> SnapshotParts.open(directory)))) {
      return contents.position();
    }
  }

  @Override
  public long baseIndex(Path directory) {
    try (SnapshotParts parts = SnapshotParts.open(directory)) {
      return parts.baseIndex();
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  @Override
  public Contents open(Path directory) {
    SnapshotParts parts = read(() -> SnapshotParts.open(directory));
    Contents contents = own(parts);
    try {
      verify(parts, BackgroundThrottle.unlimited());
      return contents;
    } catch (RuntimeException e) {
      contents.close();
      throw e;
    }
  }

  /** Takes over the parts, and closes them if they are not this group's. */
  private Contents own(SnapshotParts parts) {
    Contents contents = new OpenParts(parts, cancelled);
    try {
      parts.requireOf(clusterId.get(), groupId);
      return contents;
    } catch (SnapshotDamagedException e) {
      contents.close();
      throw e;
    }
  }

  @Override
  public void scrub(Path directory) {
    verifyAndClose(read(() -> SnapshotParts.open(directory)));
  }

  private void verifyAndClose(SnapshotParts parts) {
    try (parts) {
      parts.requireOf(clusterId.get(), groupId);
      verify(parts, throttle);
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  private void verify(SnapshotParts parts, BackgroundThrottle pace) {
    try {
      parts.verifyChecksums(bytes -> pace.pass(bytes, cancelled));
    } catch (IOException e) {
      throw unreadable(e);
    }
  }

  @Override
  public Increments increments() {
    return new ChainIncrements();
  }

  private final class ChainIncrements implements Increments {
    @Override
    public Position position() {
      return chain.manifest().position();
    }

    @Override
    public void append(Position position, Consumer<KeySink> rows, BooleanSupplier interrupted) {
      SnapshotMetadata info =
          new SnapshotMetadata(clusterId.get(), groupId, System.currentTimeMillis(), position);
      change("increment not written", () -> chain.append(info, rows, orCancelled(interrupted)));
    }

    private BooleanSupplier orCancelled(BooleanSupplier interrupted) {
      return () -> cancelled.getAsBoolean() || interrupted.getAsBoolean();
    }

    @Override
    public boolean isMergeDue() {
      return chain.isMergeDue();
    }

    @Override
    public boolean isAtLimit() {
      return chain.isAtLimit();
    }

    @Override
    public void merge(BooleanSupplier interrupted) {
      change("increments not merged", () -> chain.merge(orCancelled(interrupted)));
    }

    /** A full snapshot drops the versions that were overwritten, deleted or compacted since. */
    @Override
    public boolean suitsSnapshot(long storeBytes) {
      SnapshotManifest saved = chain.manifest();
      return mayBeIncremental.test(storeBytes)
          && !saved.parts().isEmpty()
          && saved.rawBytes() <= MAX_FILES_TO_STORE * storeBytes
          && isOldestRecent();
    }

    @Override
    public boolean hasFullSnapshotSince(long index) {
      try {
        return chain.hasFullSnapshotSince(index);
      } catch (IOException | SnapshotDamagedException e) {
        LOG.warn("group {}: its oldest saved file is unusable: {}", groupId, e.getMessage());
        return false;
      }
    }

    private boolean isOldestRecent() {
      try {
        return Math.abs(System.currentTimeMillis() - chain.oldestInfo().createdAtMs())
            < MAX_FILE_AGE_MS;
      } catch (IOException | SnapshotDamagedException e) {
        LOG.warn("group {}: its oldest saved file is unusable: {}", groupId, e.getMessage());
        return false;
      }
    }

    @Override
    public void writeSnapshot(Path directory) {
      change(
          "snapshot not written",
          () -> {
            chain.linkInto(directory);
            archive.addAutomatic(directory);
          });
    }

    @Override
    public void adopt(Path directory) {
      change("snapshot not linked", () -> chain.adopt(directory));
    }

    @Override
    public void truncateTo(Predicate<Position> isAccepted) {
      change("increments not dropped", () -> chain.truncateTo(isAccepted));
    }

    @Override
    public void clear() {
      change("increments not dropped", chain::clear);
    }

    @Override
    public Contents open() {
      return own(read(chain::open));
    }

    @Override
    public Runnable scrub() {
      SnapshotParts parts = read(chain::open);
      return () -> verifyAndClose(parts);
    }
  }

  private record OpenParts(SnapshotParts parts, BooleanSupplier cancelled) implements Contents {
    @Override
    public Position position() {
      return parts.position();
    }

    @Override
    public Iterator<Row> rows() {
      Iterator<Row> rows = read(parts::rows);
      return new Iterator<>() {
        @Override
        public boolean hasNext() {
          return read(rows::hasNext);
        }

        @Override
        public Row next() {
          if (cancelled.getAsBoolean()) {
            throw new CancellationException("the node stops");
          }
          return read(rows::next);
        }
      };
    }

    @Override
    public void close() {
      try {
        parts.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
