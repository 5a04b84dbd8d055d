package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.util.Arrays;
import java.util.Comparator;

/**
 * A record of a {@link HistoryLog} without its value, copied to the heap and verified. The value is
 * read on demand, which needs a reference to the record's generation.
 *
 * <p>A version is valid from its mod revision up to the revision that superseded it, exclusive. If
 * the key's next version has another mod revision, the key was deleted then; so deletions need no
 * tombstones. A creation is a record whose two revisions are equal, so it is valid at no revision.
 */
final class HistoryRecord {
  /** The order of all key indexes: by key, and the newest version of a key first. */
  static final Comparator<HistoryRecord> KEY_ORDER =
      (left, right) -> {
        int order =
            Arrays.compareUnsigned(
                left.head,
                HistoryLog.HEADER_BYTES,
                left.keyEnd,
                right.head,
                HistoryLog.HEADER_BYTES,
                right.keyEnd);
        return order != 0 ? order : Long.compare(right.supersededBy, left.supersededBy);
      };

  static final Comparator<HistoryRecord> REVISION_ORDER =
      Comparator.comparingLong(HistoryRecord::supersededBy);

  private final HistoryLog log;
  private final int offset;
  private final byte[] head;
  private final int keyEnd;
  private final long supersededBy;

  HistoryRecord(HistoryLog log, int offset, byte[] head) {
    this.log = log;
    this.offset = offset;
    this.head = head;
    this.keyEnd = HistoryLog.HEADER_BYTES + intAt(HistoryLog.KEY_LENGTH_AT);
    this.supersededBy = (long) HistoryLog.LONG.get(head, HistoryLog.SUPERSEDED_BY_AT);
  }

  /** The hash by which filters know a key. */
  static int hash(byte[] key) {
    return (int) XxHash64.hash(key);
  }

  int keyHash() {
    return (int) XxHash64.hash(head, HistoryLog.HEADER_BYTES, keyEnd - HistoryLog.HEADER_BYTES);
  }

  int offset() {
    return offset;
  }

  long supersededBy() {
    return supersededBy;
  }

  long modRevision() {
    return (long) HistoryLog.LONG.get(head, HistoryLog.MOD_REVISION_AT);
  }

  boolean isCreation() {
    return modRevision() == supersededBy;
  }

  /** Whether this creation stands for further keys too: see {@link CreationRun}. */
  boolean isRun() {
    return isCreation() && intAt(HistoryLog.VALUE_LENGTH_AT) > 0;
  }

  /** The creation of one key of this run, as if it had a record of its own. */
  HistoryRecord creationOf(byte[] key) {
    byte[] single = Arrays.copyOf(head, HistoryLog.HEADER_BYTES + key.length);
    HistoryLog.INT.set(single, HistoryLog.KEY_LENGTH_AT, key.length);
    HistoryLog.INT.set(single, HistoryLog.VALUE_LENGTH_AT, 0);
    System.arraycopy(key, 0, single, HistoryLog.HEADER_BYTES, key.length);
    return new HistoryRecord(log, offset, single);
  }

  boolean isValidAt(long revision) {
    return modRevision() <= revision && revision < supersededBy;
  }

  byte[] key() {
    return Arrays.copyOfRange(head, HistoryLog.HEADER_BYTES, keyEnd);
  }

  /** Up to seven bytes of the key as a big-endian number, with zeros beyond the key's end. */
  long keyDigit(int from, int length) {
    int start = HistoryLog.HEADER_BYTES + from;
    long digit = 0;
    for (int at = start; at < start + length; at++) {
      digit = (digit << Byte.SIZE) | (at < keyEnd ? head[at] & 0xFF : 0);
    }
    return digit;
  }

  long keyspace() {
    return Keyspaces.of(head, HistoryLog.HEADER_BYTES, keyEnd - HistoryLog.HEADER_BYTES);
  }

  /** Compares this record's key with another. */
  int compareKey(byte[] key) {
    return Arrays.compareUnsigned(head, HistoryLog.HEADER_BYTES, keyEnd, key, 0, key.length);
  }

  /** Whether the key is below the exclusive end of a range; empty means no end. */
  boolean isBefore(byte[] end) {
    return end.length == 0 || compareKey(end) < 0;
  }

  /** The record's size in its file. */
  int bytes() {
    return head.length + intAt(HistoryLog.VALUE_LENGTH_AT);
  }

  /** The superseded version; a creation has none. */
  Version version(boolean withoutValue) {
    Version version = VersionCodec.decode(new ByteReader(head, keyEnd, head.length - keyEnd), true);
    return withoutValue ? version : version.withValue(value());
  }

  /**
   * When and by whom the key was deleted; {@link Stamp#NONE} if it was not, or if that is not
   * known.
   */
  Stamp deletion() {
    ByteReader in = new ByteReader(head, keyEnd, head.length - keyEnd);
    if (!isCreation()) {
      var _ = VersionCodec.decode(in, true);
    }
    return in.remaining() == 0 ? Stamp.NONE : Stamp.read(in);
  }

  byte[] value() {
    return log.value(
        offset + head.length,
        intAt(HistoryLog.VALUE_LENGTH_AT),
        intAt(HistoryLog.VALUE_CHECKSUM_AT));
  }

  private int intAt(int at) {
    return (int) HistoryLog.INT.get(head, at);
  }
}
