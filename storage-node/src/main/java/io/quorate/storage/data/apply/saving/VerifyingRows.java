package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.apply.state.RowTotals;
import io.quorate.storage.data.apply.state.UsageCounts;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotDamagedException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;

/**
 * Counts and hashes the rows of a snapshot while they are loaded: the totals must match the
 * snapshot's position. Block checksums detect corrupted bytes; this detects an intact file with
 * wrong content.
 */
final class VerifyingRows implements Iterator<Row> {
  private final Position position;
  private final Iterator<Row> rows;
  private final RowTotals totals = new RowTotals();

  private byte[] lastKey = new byte[0];

  VerifyingRows(Position position, Iterator<Row> rows) {
    this.position = position;
    this.rows = rows;
  }

  /** The tenants' usage; complete once all rows were read. */
  UsageCounts usage() {
    return totals.usage();
  }

  @Override
  public boolean hasNext() {
    if (rows.hasNext()) {
      return true;
    }
    Optional<String> mismatch = totals.mismatch(position);
    if (mismatch.isPresent()) {
      throw new SnapshotDamagedException("the snapshot has " + mismatch.get());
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
      totals.add(row.key(), newest);
    }
    return row;
  }
}
