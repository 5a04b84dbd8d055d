package io.quorate.storage.data.mvcc.mapdb;

import java.util.function.LongUnaryOperator;

/**
 * Selects history records by their revisions.
 *
 * @param supersededAfter for each keyspace, the revision after which a record must be superseded
 * @param lowestSupersededAfter a lower bound of those revisions
 * @param supersededUpTo the last revision by which a record may be superseded
 * @param writtenUpTo the highest mod revision
 * @param withCreations whether the records of creations are selected too
 */
record RecordFilter(
    LongUnaryOperator supersededAfter,
    long lowestSupersededAfter,
    long supersededUpTo,
    long writtenUpTo,
    boolean withCreations) {

  /** The versions that were valid at a revision; a key has at most one. */
  static RecordFilter validAt(long revision) {
    return new RecordFilter(keyspace -> revision, revision, Long.MAX_VALUE, revision, false);
  }

  /** Whether a section may have a selected record. */
  boolean overlaps(KeyspaceSection section) {
    return section.maxSupersededBy() > supersededAfter.applyAsLong(section.keyspace())
        && section.minSupersededBy() <= supersededUpTo
        && (withCreations || section.minModRevision() <= writtenUpTo);
  }

  boolean isTooOld(HistoryRecord record) {
    return record.supersededBy() <= supersededAfter.applyAsLong(record.keyspace());
  }

  boolean accepts(HistoryRecord record) {
    return record.supersededBy() <= supersededUpTo
        && record.modRevision() <= writtenUpTo
        && (withCreations || !record.isCreation())
        && !isTooOld(record);
  }
}
