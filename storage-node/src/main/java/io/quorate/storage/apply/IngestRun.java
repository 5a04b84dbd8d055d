package io.quorate.storage.apply;

import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.SortedBlock;
import io.quorate.storage.mvcc.Version;
import org.jspecify.annotations.Nullable;

/** Writes the rows of one sorted block, all at one revision. On the apply thread. */
final class IngestRun {
  private final KeyWriter writer;
  private final Operation.Ingest operation;
  private final long revision;
  private final long stampMs;

  /**
   * @param revision the revision that the written keys will have
   * @param stampMs the group's time
   */
  IngestRun(KeyWriter writer, Operation.Ingest operation, long revision, long stampMs) {
    this.writer = writer;
    this.operation = operation;
    this.revision = revision;
    this.stampMs = stampMs;
  }

  Outcome.Ingested write() {
    int written = 0;
    for (SortedBlock.Cursor row = operation.block().cursor(); row.next(); ) {
      byte[] storeKey = StoreKeys.of(operation.tenantId(), operation.shard(), row.key());
      Version previous = writer.present(storeKey);
      if (operation.writes(modRevision(previous))) {
        long expiresAtMs = row.ttlMs() == 0 ? 0 : stampMs + row.ttlMs();
        writer.write(
            storeKey, previous, KeyWriter.next(previous, expiresAtMs, 0, row.value(), revision));
        written++;
      }
    }
    return new Outcome.Ingested(
        written == 0 ? revision - 1 : revision, written, operation.block().keys() - written);
  }

  private static long modRevision(@Nullable Version version) {
    return version == null ? 0 : version.modRevision();
  }
}
