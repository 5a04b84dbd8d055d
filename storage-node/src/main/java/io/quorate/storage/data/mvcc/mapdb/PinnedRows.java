package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.op.Keys;
import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.MvccStore.KeySink;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.Version;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the versions of each key as of a pinned revision. The live keys come from a scan at
 * that revision. The older versions were all in the history when it was pinned, so one cursor
 * serves the whole pass.
 *
 * @param compact versions that were superseded at or before these revisions are left out
 * @param live returns some of the live keys from a key on; empty at the end
 */
record PinnedRows(
    History history,
    long revision,
    CompactRevisions compact,
    Function<byte[], List<KeyVersion>> live) {

  /** Passes each key to the sink in ascending order, until the sink returns false. */
  void forEach(KeySink sink) {
    RecordFilter older = new RecordFilter(compact::of, compact.group(), revision, revision, false);
    try (Generations generations = history.retain()) {
      HistoryCursor cursor = generations.cursor(new byte[0], RevisionReader.NO_END, older);
      LiveRows rows = new LiveRows();
      KeyVersion row = rows.next();
      while (true) {
        HistoryRecord record = cursor.peek();
        byte[] key;
        Version newest = null;
        if (row != null && (record == null || record.compareKey(row.key()) >= 0)) {
          key = row.key();
          newest = row.version();
        } else if (record != null) {
          key = record.key();
        } else {
          return;
        }
        List<Version> versions =
            newest != null && (record == null || record.compareKey(key) != 0)
                ? List.of(newest)
                : VersionList.read(
                        key,
                        newest,
                        cursor,
                        () -> generations.cursor(key, Keys.successor(key), older),
                        run -> {})
                    .erasedUpTo(compact.erasable(compact.purges().of(key)));
        if (!sink.accept(key, versions)) {
          return;
        }
        if (newest != null) {
          row = rows.next();
        }
      }
    }
  }

  private final class LiveRows {
    private Iterator<KeyVersion> chunk = live.apply(new byte[0]).iterator();
    private @Nullable KeyVersion last;

    @Nullable KeyVersion next() {
      if (!chunk.hasNext() && last != null) {
        chunk = live.apply(Keys.successor(last.key())).iterator();
      }
      last = chunk.hasNext() ? chunk.next() : null;
      return last;
    }
  }
}
