package io.quorate.storage.mvcc.mapdb;

import io.quorate.storage.mvcc.MvccStore.KeySink;
import io.quorate.storage.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.mvcc.Position;
import io.quorate.storage.mvcc.Version;
import io.quorate.storage.mvcc.mapdb.CurrentTree.Chunk;
import io.quorate.storage.mvcc.mapdb.CurrentTree.Values;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the versions of each key as of a pinned position: the tree's, and those in the history
 * that were superseded after the compact revision. It reads in chunks, the tree before the history,
 * for the reasons given at {@link RevisionReader}. Superseded versions are read one at a time: a
 * key's versions together may be larger than the heap.
 */
record PinnedRows(History history, Position position) {

  private static final int CHUNK_ROWS = 128;
  private static final long CHUNK_BYTES = 1 << 20;

  /**
   * Passes the rows of one chunk to the sink.
   *
   * @return the start of the next chunk, or null at the end or when the sink returns false
   */
  byte @Nullable [] chunk(CurrentTree tree, byte[] from, KeySink sink) {
    Chunk chunk = tree.ascending(from, RevisionReader.NO_END, CHUNK_ROWS, CHUNK_BYTES, Values.ALL);
    byte[] to =
        chunk.last() == null ? RevisionReader.NO_END : RevisionReader.successor(chunk.last());
    try (HistoryCursor cursor =
        history.cursor(from, to, position.compactRevision(), position.revision())) {
      boolean more = cursor.next();
      for (KeyVersion row : chunk.rows()) {
        while (more && Arrays.compareUnsigned(cursor.key(), row.key()) < 0) {
          Older older = Older.read(cursor);
          if (!pass(older.key, null, older, sink)) {
            return null;
          }
          more = older.more;
        }
        Older older = Older.NONE;
        if (more && Arrays.equals(cursor.key(), row.key())) {
          older = Older.read(cursor);
          more = older.more;
        }
        if (!pass(row.key(), row.version(), older, sink)) {
          return null;
        }
      }
      while (more) {
        Older older = Older.read(cursor);
        if (!pass(older.key, null, older, sink)) {
          return null;
        }
        more = older.more;
      }
    }
    return chunk.last() == null ? null : to;
  }

  private boolean pass(byte[] key, @Nullable Version newest, Older older, KeySink sink) {
    List<Supplier<Version>> versions = new ArrayList<>(older.versions.size() + 1);
    long next = 0;
    if (newest != null && newest.modRevision() <= position.revision()) {
      versions.add(() -> newest);
      next = newest.modRevision();
    }
    for (int i = older.versions.size() - 1; i >= 0; i--) {
      Past past = older.versions.get(i);
      long supersededBy = past.supersededBy;
      if (past.modRevision == next) {
        // Archived after the tree was read: the same version twice.
        continue;
      }
      if (supersededBy <= position.revision() && supersededBy != next) {
        versions.add(() -> Version.tombstone(supersededBy));
      }
      versions.add(past.version);
      next = past.modRevision;
    }
    return versions.isEmpty() || sink.accept(key, read(versions));
  }

  private static List<Version> read(List<Supplier<Version>> versions) {
    return new AbstractList<>() {
      @Override
      public Version get(int index) {
        return versions.get(index).get();
      }

      @Override
      public int size() {
        return versions.size();
      }
    };
  }

  private record Past(long modRevision, long supersededBy, Supplier<Version> version) {}

  /** The superseded versions of one key, oldest first. */
  private static final class Older {
    static final Older NONE = new Older(new byte[0]);

    final byte[] key;
    final List<Past> versions;
    boolean more;

    private Older(byte[] key) {
      this.key = key;
      this.versions = new ArrayList<>(1);
    }

    /** Reads the records of the cursor's key and leaves the cursor at the next key. */
    static Older read(HistoryCursor cursor) {
      Older older = new Older(cursor.key());
      do {
        older.versions.add(
            new Past(cursor.modRevision(), cursor.supersededBy(), cursor.laterVersion()));
        older.more = cursor.next();
      } while (older.more && Arrays.equals(cursor.key(), older.key));
      return older;
    }
  }
}
