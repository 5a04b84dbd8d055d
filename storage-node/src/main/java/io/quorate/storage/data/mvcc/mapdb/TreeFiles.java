package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.mapdb.BTreeMap;
import org.mapdb.DB;

/**
 * Creates, opens and bulk-loads a {@link CurrentTree}. Methods block, and close the records if they
 * fail.
 */
final class TreeFiles {
  private static final String TREE = "current";

  private TreeFiles() {}

  static CurrentTree create(RecordStore empty) throws IOException {
    return make(empty, false, db -> maker(db).create());
  }

  static CurrentTree open(RecordStore records) throws IOException {
    return make(records, true, db -> maker(db).open());
  }

  /**
   * Bulk-loads a tree with the newest versions of rows in ascending key order.
   *
   * @param older receives every row, so that the caller can keep the older versions
   */
  static CurrentTree load(RecordStore empty, Iterator<Row> rows, Consumer<Row> older)
      throws IOException {
    return make(empty, false, db -> fill(db, rows, older));
  }

  private static BTreeMap<byte[], byte[]> fill(DB db, Iterator<Row> rows, Consumer<Row> older) {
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
    return sink.create();
  }

  private static CurrentTree make(
      RecordStore records, boolean exists, Function<DB, BTreeMap<byte[], byte[]>> map)
      throws IOException {
    try {
      CheckedStore store = new CheckedStore(records);
      DB db = new DB(store, exists, true, DB.class.getClassLoader(), 0);
      return new CurrentTree(store, map.apply(db));
    } catch (Throwable e) {
      records.close();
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
