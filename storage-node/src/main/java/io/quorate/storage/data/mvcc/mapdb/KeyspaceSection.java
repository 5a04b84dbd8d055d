package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.HistoryUsage;
import java.nio.ByteBuffer;

/**
 * The records of one keyspace in one generation.
 *
 * @param from the first of their positions, in the key order and in the revision order alike
 * @param to the end of their positions, exclusive
 * @param minModRevision the lowest mod revision of a record that is not a creation
 * @param hasRuns whether any record is that of a {@link CreationRun}
 */
record KeyspaceSection(
    long keyspace,
    int from,
    int to,
    long minSupersededBy,
    long maxSupersededBy,
    long minModRevision,
    long bytes,
    boolean hasRuns) {

  static KeyspaceSection empty(long keyspace, int from) {
    return new KeyspaceSection(keyspace, from, from, Long.MAX_VALUE, 0, Long.MAX_VALUE, 0, false);
  }

  KeyspaceSection with(HistoryRecord record) {
    return new KeyspaceSection(
        keyspace,
        from,
        to + 1,
        Math.min(minSupersededBy, record.supersededBy()),
        Math.max(maxSupersededBy, record.supersededBy()),
        record.isCreation() ? minModRevision : Math.min(minModRevision, record.modRevision()),
        bytes + record.bytes(),
        hasRuns || record.isRun());
  }

  HistoryUsage.Span span() {
    return new HistoryUsage.Span(minSupersededBy, maxSupersededBy, bytes);
  }

  void write(ByteBuffer out) {
    out.putLong(keyspace).putInt(from).putInt(to).putLong(minSupersededBy);
    out.putLong(maxSupersededBy)
        .putLong(minModRevision)
        .putLong(bytes)
        .put((byte) (hasRuns ? 1 : 0));
  }

  static KeyspaceSection read(ByteBuffer in) {
    return new KeyspaceSection(
        in.getLong(),
        in.getInt(),
        in.getInt(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.get() != 0);
  }
}
