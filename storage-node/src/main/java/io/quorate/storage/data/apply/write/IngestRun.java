package io.quorate.storage.data.apply.write;

import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.SortedBlock;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the rows of one sorted block, all at one revision. On the apply thread. */
public final class IngestRun {
  private final KeyWriter writer;
  private final Operation.Ingest operation;
  private final int shard;
  private final long revision;
  private final long stampMs;
  private final SortedBlock.Cursor row;
  private BitSet superseded = new BitSet();
  private int rows;
  private int written;

  /**
   * @param shard in the store, which is a twin for kept versions
   * @param revision the revision that the written keys will have
   * @param stampMs the group's time
   */
  public IngestRun(
      KeyWriter writer, Operation.Ingest operation, int shard, long revision, long stampMs) {
    this.shard = shard;
    this.writer = writer;
    this.operation = operation;
    this.revision = revision;
    this.stampMs = stampMs;
    this.row = operation.block().cursor();
  }

  public Outcome.Ingested write(MvccStore store) {
    List<byte[]> storeKeys = new ArrayList<>(operation.block().keys());
    List<Stamp> stamps = new ArrayList<>(operation.block().keys());
    for (SortedBlock.Cursor each = operation.block().cursor(); each.next(); ) {
      storeKeys.add(
          StoreKeys.withPrefix(operation.tenantId(), shard, each.keyAfter(StoreKeys.PREFIX_BYTES)));
      stamps.add(Stamp.of(each.modified()));
    }
    if (operation.mode() == Operation.Ingest.Mode.IF_UNTOUCHED) {
      superseded = store.supersededAfter(storeKeys, operation.unchangedSince());
    }
    writer.writeSorted(storeKeys, stamps, revision, (storeKey, previous) -> nextRow(previous));
    return new Outcome.Ingested(
        written == 0 && !writer.hasAddedAuthor(revision) ? revision - 1 : revision,
        written,
        operation.block().keys() - written);
  }

  /** The version that the next row gives its key; null if the row is skipped. */
  private @Nullable Version nextRow(@Nullable Version previous) {
    if (!row.next()) {
      throw new IllegalStateException("the store asks for more rows than the block has");
    }
    if (superseded.get(rows++)
        || !operation.writes(previous == null ? 0 : previous.modRevision())) {
      return null;
    }
    written++;
    long expiresAtMs = row.ttlMs() == 0 ? 0 : stampMs + row.ttlMs();
    return KeyWriter.next(previous, expiresAtMs, 0, row.value(), revision);
  }
}
