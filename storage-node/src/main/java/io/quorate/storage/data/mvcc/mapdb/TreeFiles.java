package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.mapdb.BTreeMap;
import org.mapdb.DB;
import org.mapdb.StoreDirect;
import org.mapdb.Utils;

/** Creates, reopens and bulk-loads the file of a {@link CurrentTree}. Methods block. */
final class TreeFiles {
  /** The size of a slice of the {@link TreeVolume}; small, since most groups are small. */
  private static final long SLICE_BYTES = 4L << 20;

  private static final int LOCK_STRIPES = 64;
  private static final String TREE = "current";

  static {
    // MapDB gives this warning only when its header's checksum is bypassed, as after each rollback.
    Utils.INSTANCE
        .getLOG()
        .setFilter(line -> !String.valueOf(line.getMessage()).startsWith("Header checksum broken"));
  }

  private record Opened(Path file, TreeVolume volume, DB db) {
    CurrentTree with(BTreeMap<byte[], byte[]> tree) {
      return new CurrentTree(file, volume, db, tree);
    }
  }

  private TreeFiles() {}

  static CurrentTree create(Path file) {
    try {
      return withEmptyTree(open(file, 0, true));
    } catch (Throwable e) {
      // On a full disk, a part of the file would be in the way of the next attempt.
      deleteQuietly(file, e);
      throw e;
    }
  }

  private static CurrentTree withEmptyTree(Opened opened) {
    try {
      return opened.with(maker(opened.db).create());
    } catch (Throwable e) {
      opened.db.close();
      throw e;
    }
  }

  /** Opens a file that was closed cleanly at this position. */
  static CurrentTree reopen(Path file, long fileBytes, Position position) {
    return reopen(open(file, fileBytes, true), db -> ClosingRecord.take(db, position));
  }

  /** Opens a file that was rolled back to a savepoint. */
  static CurrentTree reopen(Path file, Savepoint savepoint) {
    // MapDB updates the checksum of its header only when it closes the file.
    return reopen(open(file, savepoint.treeBytes(), false), db -> savepoint.freeBytes());
  }

  private static CurrentTree reopen(Opened opened, ToLongFunction<DB> freeBytes) {
    DB db = opened.db;
    try {
      FreeSpaceField.set(((CheckedStore) db.getStore()).unchecked(), freeBytes.applyAsLong(db));
      return opened.with(maker(db).open());
    } catch (Throwable e) {
      db.close();
      throw e;
    }
  }

  /**
   * Bulk-loads a tree with the newest versions of rows in ascending key order.
   *
   * @param older receives every row, so that the caller can keep the older versions
   */
  static CurrentTree load(Path file, Iterator<Row> rows, Consumer<Row> older) {
    Opened opened = open(file, 0, true);
    DB db = opened.db;
    try {
      LargeValues large = new LargeValues((CheckedStore) db.getStore());
      DB.TreeMapSink<byte[], byte[]> sink = maker(db).createFromSink();
      byte @Nullable [] last = null;
      while (rows.hasNext()) {
        Row row = rows.next();
        int order = last == null ? -1 : Arrays.compareUnsigned(last, row.key());
        if (order > 0) {
          throw new IllegalArgumentException("rows do not ascend");
        }
        last = row.key();
        older.accept(row);
        if (order == 0) {
          continue; // A further row of the same key holds only older versions.
        }
        Version newest = row.versions().get(0);
        if (!newest.isDeleted()) {
          sink.put(row.key(), CurrentTree.encode(large, row.key(), newest));
        }
      }
      return opened.with(sink.create());
    } catch (Throwable e) {
      db.close();
      deleteQuietly(file, e);
      throw e;
    }
  }

  private static void deleteQuietly(Path file, Throwable why) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      why.addSuppressed(e);
    }
  }

  private static Opened open(Path file, long fileBytes, boolean checksHeader) {
    TreeVolume.Factory volumes = new TreeVolume.Factory();
    StoreDirect store =
        StoreDirect.Companion.make(
            file.toString(),
            volumes,
            /* fileLockWait= */ 0,
            /* isReadOnly= */ false,
            /* isThreadSafe= */ true,
            Integer.numberOfTrailingZeros(LOCK_STRIPES),
            SLICE_BYTES,
            SLICE_BYTES,
            /* fileDeleteAfterClose= */ false,
            /* fileDeleteAfterOpen= */ false,
            /* checksum= */ false,
            /* checksumHeader= */ true,
            /* checksumHeaderBypass= */ !checksHeader);
    try {
      FreeSpaceField.set(store, 0);
      DB db =
          new DB(
              new CheckedStore(store, volumes.opened()),
              fileBytes > 0,
              true,
              DB.class.getClassLoader(),
              0);
      return new Opened(file, volumes.opened(), db);
    } catch (Throwable e) {
      store.close();
      throw e;
    }
  }

  private static DB.TreeMapMaker<byte[], byte[]> maker(DB db) {
    return db.treeMap(TREE)
        .keySerializer(new KeySerializer())
        .valueSerializer(new RecordSerializer())
        .maxNodeSize(CurrentTree.NODE_SIZE);
  }
}
