package io.quorate.storage.data.snapshot;

import io.quorate.storage.data.mvcc.MvccStore.KeySink;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.snapshot.SnapshotManifest.Part;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.NewFile;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica's newest saved state: the parts of its last Raft snapshot, as hard links, and the
 * increments that it has written since. The chain only shortens the replay after a crash, and
 * supplies the parts of the next Raft snapshot. It can be discarded at any time.
 *
 * <p>Every change writes its file durably, then replaces the manifest, and then deletes the files
 * that the manifest no longer lists. A crash therefore leaves the old chain or the new one.
 *
 * <p>Methods block. One thread at a time changes the chain; any thread may call {@link #manifest}.
 */
public final class SnapshotChain {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotChain.class);

  /** A merge is due at this number of parts. */
  static final int MERGE_PARTS = 24;

  /** The limit on the parts, which bounds the open files and the memory of a recovery. */
  static final int MAX_PARTS = 48;

  /** A merge rewrites a part only together with newer ones of this many times its size. */
  private static final int MERGE_GROWTH = 4;

  private static final int MIN_MERGED_PARTS = 8;

  private final Path directory;
  private final BackgroundThrottle throttle;
  private volatile SnapshotManifest manifest = SnapshotManifest.EMPTY;

  private SnapshotChain(Path directory, BackgroundThrottle throttle) {
    this.directory = directory;
    this.throttle = throttle;
  }

  /** Opens the chain in a directory. A missing or damaged chain becomes an empty one. */
  public static SnapshotChain open(Path directory, BackgroundThrottle throttle) throws IOException {
    DurableFiles.createDirectory(directory);
    SnapshotChain chain = new SnapshotChain(directory, throttle);
    if (Files.exists(directory.resolve(SnapshotManifest.FILE))) {
      try {
        SnapshotManifest listed = SnapshotManifest.read(directory);
        SnapshotParts.open(directory, listed).close();
        chain.manifest = listed;
      } catch (SnapshotDamagedException | IOException e) {
        LOG.warn("{} is discarded: {}", directory, e.getMessage());
        chain.clear();
      }
    }
    chain.deleteUnlisted();
    return chain;
  }

  public SnapshotManifest manifest() {
    return manifest;
  }

  /** Opens all parts. They stay readable if the chain changes afterwards. */
  public SnapshotParts open() throws IOException {
    return SnapshotParts.open(directory, manifest);
  }

  /** The header of the oldest part, which must exist. */
  public SnapshotMetadata oldestInfo() throws IOException {
    try (SnapshotParts oldest = SnapshotParts.open(directory, manifest.first(1))) {
      return oldest.info();
    }
  }

  /** Whether the oldest part, which must exist, is a full snapshot at or after a log index. */
  public boolean hasFullSnapshotSince(long index) throws IOException {
    try (SnapshotParts oldest = SnapshotParts.open(directory, manifest.first(1))) {
      return !oldest.beginsWithIncrement() && oldest.position().appliedIndex() >= index;
    }
  }

  /** Whether an increment must wait for a merge. */
  public boolean isAtLimit() {
    return manifest.parts().size() >= MAX_PARTS;
  }

  /** Whether the parts are so many that {@link #merge} should run. */
  public boolean isMergeDue() {
    return manifest.parts().size() >= MERGE_PARTS;
  }

  /**
   * Adds an increment.
   *
   * @param rows passes the versions since the chain's position to a sink; if it throws, the chain
   *     stays as it was
   */
  public void append(SnapshotMetadata info, Consumer<KeySink> rows, BooleanSupplier cancelled)
      throws IOException {
    replaceFrom(manifest.parts().size(), info, writer -> rows.accept(writer.sink()), cancelled);
  }

  /** Replaces the newest parts, and as many older ones as is worth the cost, by one. */
  public void merge(BooleanSupplier cancelled) throws IOException {
    List<Part> parts = manifest.parts();
    int first = firstToMerge(parts.stream().mapToLong(Part::bytes).toArray());
    SnapshotManifest merged = new SnapshotManifest(parts.subList(first, parts.size()));
    try (SnapshotParts inputs = SnapshotParts.open(directory, merged)) {
      RowSource rows =
          writer -> {
            for (Iterator<Row> all = inputs.merged(first == 0); all.hasNext(); ) {
              writer.add(all.next());
            }
          };
      replaceFrom(first, inputs.info(), rows, cancelled);
    }
  }

  /**
   * Chooses the oldest part that is small beside all later ones. Each rewrite of a byte then puts
   * it into a file of several times the size, so the rewrites grow with the logarithm of the state.
   */
  static int firstToMerge(long[] partBytes) {
    int first = Math.max(0, partBytes.length - MIN_MERGED_PARTS);
    long laterBytes = 0;
    for (int i = partBytes.length - 1; i >= 0; i--) {
      if (i < first && MERGE_GROWTH * partBytes[i] <= laterBytes) {
        first = i;
      }
      laterBytes += partBytes[i];
    }
    return first;
  }

  private interface RowSource {
    void writeTo(SnapshotWriter writer) throws IOException;
  }

  /** Writes a part that follows the first {@code kept} ones. */
  private void replaceFrom(
      int kept, SnapshotMetadata info, RowSource rows, BooleanSupplier cancelled)
      throws IOException {
    SnapshotManifest before = manifest.first(kept);
    String name = Part.name(before.position().appliedIndex(), info.position().appliedIndex());
    NewFile file = DurableFiles.create(directory.resolve(name));
    try (SnapshotWriter writer = SnapshotWriter.createIncrement(file, info, throttle, cancelled)) {
      rows.writeTo(writer);
      long bytes = writer.finish().bytes();
      commit(before.plus(new Part(name, bytes, writer.rawBytes(), info.position())));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Drops the newest parts until the chain ends at a position that is accepted, or is empty. */
  public void truncateTo(Predicate<Position> isAccepted) throws IOException {
    int count = manifest.parts().size();
    while (count > 0 && !isAccepted.test(manifest.parts().get(count - 1).position())) {
      count--;
    }
    if (count < manifest.parts().size()) {
      try {
        commit(manifest.first(count));
      } catch (IOException e) {
        // The disk may be full.
        LOG.warn("{} can't be shortened, so it is discarded: {}", directory, e.getMessage());
        clear();
      }
    }
  }

  /** Replaces the chain by the snapshot in another directory. */
  public void adopt(Path snapshot) throws IOException {
    // The snapshot's parts may have the names of other files here.
    clear();
    try (SnapshotParts parts = SnapshotParts.open(snapshot)) {
      manifest = parts.linkInto(directory);
    }
  }

  /** Makes an empty directory a snapshot of the chain's position, by hard links. */
  public void linkInto(Path snapshot) throws IOException {
    try (SnapshotParts parts = open()) {
      parts.linkInto(snapshot);
    }
  }

  /** Deletes all parts. It needs no free space. */
  public void clear() throws IOException {
    manifest = SnapshotManifest.EMPTY;
    if (Files.deleteIfExists(directory.resolve(SnapshotManifest.FILE))) {
      DurableFiles.syncDirectory(directory);
    }
    deleteUnlisted();
  }

  private void commit(SnapshotManifest next) throws IOException {
    next.write(directory);
    manifest = next;
    deleteUnlisted();
  }

  private void deleteUnlisted() throws IOException {
    Set<String> listed = manifest.parts().stream().map(Part::name).collect(Collectors.toSet());
    for (Path file : DurableFiles.list(directory)) {
      String name = file.getFileName().toString();
      if (!listed.contains(name) && !name.equals(SnapshotManifest.FILE)) {
        Files.delete(file);
      }
    }
  }
}
