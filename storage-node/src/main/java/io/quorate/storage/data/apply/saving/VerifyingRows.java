package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.UsageCounts;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotDamagedException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Locale;

/**
 * Counts and hashes the rows of a snapshot while they are loaded: the totals must match the
 * snapshot's position. Block checksums detect corrupted bytes; this detects an intact file with
 * wrong content.
 */
final class VerifyingRows implements Iterator<Row> {
  private final Position position;
  private final Iterator<Row> rows;
  private final UsageCounts usage = new UsageCounts();
  private final RowSum sum = new RowSum();
  private long keys;

  private byte[] lastKey = new byte[0];

  VerifyingRows(Position position, Iterator<Row> rows) {
    this.position = position;
    this.rows = rows;
  }

  /** The tenants' usage; complete once all rows were read. */
  UsageCounts usage() {
    return usage;
  }

  @Override
  public boolean hasNext() {
    if (rows.hasNext()) {
      return true;
    }
    if (keys != position.keys() || sum.checksum() != position.checksum()) {
      throw new SnapshotDamagedException(
          String.format(
              Locale.ROOT,
              "the snapshot has %d keys with checksum %016x, its position says %d and %016x",
              keys,
              sum.checksum(),
              position.keys(),
              position.checksum()));
    }
    return false;
  }

  @Override
  public Row next() {
    Row row = rows.next();
    Version newest = row.versions().get(0);
    // A further row of the same key holds only older versions.
    boolean isCounted = Arrays.equals(lastKey, row.key());
    lastKey = row.key();
    if (!isCounted && !newest.isDeleted()) {
      if (!StoreKeys.isOwn(row.key())) {
        keys += StoreKeys.isUserKey(row.key()) ? 1 : 0;
        usage.changed(row.key(), null, newest);
      }
      sum.add(row.key(), newest);
    }
    return row;
  }
}
