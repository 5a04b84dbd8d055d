package io.quorate.storage.data.mvcc;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import java.util.Arrays;

/**
 * The record of a purge: some keys' versions that were replaced or deleted by a revision have lost
 * their values.
 *
 * <pre>
 * key   = tenant:i32=0 kind:u16=7 keyspace:i64 'p' names
 * value = revision:i64
 * </pre>
 *
 * @param names a key or a prefix, as {@link io.quorate.proto.key.KeptNames} encodes it
 */
public record PurgeMark(long keyspace, byte[] names, long revision) {
  private static final int KEYSPACE_AT = 6;
  private static final int NAMES_AT = KEYSPACE_AT + Long.BYTES + 1;

  /** Whether a key among the {@link CompactRevisions#records} is that of a mark. */
  public static boolean isMark(byte[] recordKey) {
    return recordKey.length >= NAMES_AT;
  }

  /** Reads a record; a tombstone has the revision 0. */
  public static PurgeMark read(byte[] recordKey, Version stored) {
    return new PurgeMark(
        new ByteReader(recordKey, KEYSPACE_AT, Long.BYTES).i64(),
        Arrays.copyOfRange(recordKey, NAMES_AT, recordKey.length),
        stored.isDeleted() ? 0 : CompactRevisions.revisionOf(stored));
  }

  /** The mark of all keys. The record keys of the keyspace's other marks begin with its own. */
  public static PurgeMark ofAll(long keyspace, long revision) {
    return new PurgeMark(keyspace, new byte[0], revision);
  }

  public byte[] recordKey() {
    return new ByteWriter(NAMES_AT + names.length)
        .raw(CompactRevisions.recordKey(keyspace))
        .u8('p')
        .raw(names)
        .finish();
  }
}
