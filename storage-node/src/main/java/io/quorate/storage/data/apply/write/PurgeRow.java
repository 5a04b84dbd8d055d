package io.quorate.storage.data.apply.write;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Version;

/**
 * A tenant whose purged data may still be in a group's files. Tenant 0 stands for the catalog.
 *
 * <pre>
 * key   = tenant:i32=0 kind:u16=16 tenant:i32
 * value = format:u8=1 revision:varint stampMs:varint compactTo:varint isUrgent:u8
 * </pre>
 *
 * @param revision that of the last purge, or of the end of the last move
 * @param stampMs the group's time at that revision
 * @param compactTo the revision up to which the tenant has given up its history
 * @param isUrgent false if the row only waits for the history window to pass its revision
 */
record PurgeRow(int tenantId, long revision, long stampMs, long compactTo, boolean isUrgent) {
  private static final int FORMAT = 1;

  static byte[] storeKey(int tenantId) {
    return StoreKeys.ownOfTenant(StoreKeys.PURGES, tenantId);
  }

  static PurgeRow read(int tenantId, Version stored) {
    ByteReader in = new ByteReader(stored.value());
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("purge format " + format + " is not known");
    }
    PurgeRow row = new PurgeRow(tenantId, in.varint(), in.varint(), in.varint(), in.flag());
    in.end();
    return row;
  }

  /** The group's compact revision from which on this row needs a round. */
  long dueAt() {
    return isUrgent ? 0 : revision;
  }

  PurgeRow awaitingWindow() {
    return new PurgeRow(tenantId, revision, stampMs, compactTo, false);
  }

  byte[] value() {
    ByteWriter out = new ByteWriter(32).u8(FORMAT).varint(revision).varint(stampMs);
    return out.varint(compactTo).u8(isUrgent ? 1 : 0).toByteArray();
  }
}
