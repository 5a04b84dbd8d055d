package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.Shards;
import io.quorate.storage.data.mvcc.Version;
import org.jspecify.annotations.Nullable;

/**
 * The last transaction of a tenant that changed keys both in this group and in another. Groups
 * apply such transactions in the order of their commit numbers, so the versions of this record say
 * which of them a revision includes.
 *
 * <pre>
 * key   = tenant:i32=0 kind:u16=13 tenant:i32
 * value = format:u8=1 number:varint writers:varint
 * </pre>
 *
 * @param number the commit number; 0 if there is no such transaction
 * @param writers the number of groups in which it changed keys
 * @param revision at which this group applied it
 */
public record LastCommit(long number, int writers, long revision) {
  private static final LastCommit NONE = new LastCommit(0, 0, 0);
  private static final int FORMAT = 1;

  /**
   * The record as of a revision.
   *
   * @throws io.quorate.storage.data.mvcc.RevisionException when the revision is not readable
   */
  public static LastCommit at(StateView view, int tenantId, long revision) {
    return of(view.get(storeKey(tenantId), revision));
  }

  public static LastCommit of(@Nullable Version stored) {
    if (stored == null) {
      return NONE;
    }
    ByteReader in = new ByteReader(stored.value());
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("last commit format " + format + " is not known");
    }
    LastCommit last =
        new LastCommit(
            in.varint(), in.boundedVarint("writers", Shards.MAX_SHARDS), stored.modRevision());
    in.end();
    return last;
  }

  public static byte[] storeKey(int tenantId) {
    return StoreKeys.ownOfTenant(StoreKeys.LAST_COMMITS, tenantId);
  }

  public byte[] value() {
    return new ByteWriter(16).u8(FORMAT).varint(number).varint(writers).toByteArray();
  }
}
