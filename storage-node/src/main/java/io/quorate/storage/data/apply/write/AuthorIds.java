package io.quorate.storage.data.apply.write;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Author;
import io.quorate.storage.data.apply.state.AuthorNames;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives authors their ids, and writes the rows that {@link AuthorNames} reads. On the apply thread.
 */
final class AuthorIds {
  /** Of one tenant in one group. The changes of further authors have only a time. */
  private static final int MAX_AUTHORS = 1_000_000;

  private static final int CACHED = 1_024;

  private final MvccStore store;
  private final KeyWriter writer;

  /** A direct-mapped cache of the rows. */
  private final @Nullable Known[] cache = new Known[CACHED];

  private long lastRevision;

  private record Known(int tenantId, Author author, int id) {}

  AuthorIds(MvccStore store, KeyWriter writer) {
    this.store = store;
    this.writer = writer;
  }

  /** The revision of the last row that this has written. */
  long lastRevision() {
    return lastRevision;
  }

  /** A stamp as the store has it. A new author's rows are written at the revision. */
  Stamp stored(int tenantId, Stamp stamp, long revision) {
    Author author = stamp.author();
    return author == null
        ? stamp
        : new Stamp(stamp.timeMs(), idOf(tenantId, author, revision), null);
  }

  private int idOf(int tenantId, Author author, long revision) {
    int slot = Math.floorMod(31 * tenantId + author.hashCode(), CACHED);
    Known known = cache[slot];
    if (known == null || known.tenantId() != tenantId || !known.author().equals(author)) {
      Version row = writer.present(AuthorNames.keyOf(tenantId, author));
      int id =
          row == null
              ? add(tenantId, author, revision)
              : (int) new ByteReader(row.value()).varint();
      known = new Known(tenantId, author, id);
      cache[slot] = known;
    }
    return known.id();
  }

  private int add(int tenantId, Author author, long revision) {
    byte[] ids = AuthorNames.idsOf(tenantId);
    List<byte[]> highest = store.latestKeys(ids, KeyPrefix.end(ids), 1);
    int id = highest.isEmpty() ? 1 : AuthorNames.idOf(highest.get(0)) + 1;
    if (id > MAX_AUTHORS) {
      return 0;
    }
    writer.put(
        AuthorNames.keyOf(tenantId, id), author.write(new ByteWriter(64)).toByteArray(), revision);
    writer.put(
        AuthorNames.keyOf(tenantId, author), new ByteWriter(4).varint(id).toByteArray(), revision);
    lastRevision = revision;
    return id;
  }
}
