package io.quorate.proto.etcd;

import io.quorate.proto.admin.BackupEnvelope;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The form in which a client uploads a snapshot of etcd, inside a {@link BackupEnvelope}. The
 * client sorts, so that a node needs neither memory nor a temporary file. Integers are big-endian.
 *
 * <pre>
 *   body  := kind:u8=3 revision:i64 leases:i32 keys:i32 lease{leases} entry{keys}
 *   lease := id:i64 ttlMs:i64                                          by ascending id
 *   entry := (length:i32 key) (length:i32 value) mod:i64 create:i64 version:i64 lease:i64   by ascending key
 * </pre>
 */
public record EtcdUpload(long revision, int leases, int keys) {
  /** Differs from the first byte of the body of each backup file. */
  public static final int KIND = 3;

  public static final int HEAD_BYTES = 1 + Long.BYTES + 2 * Integer.BYTES;
  public static final int LEASE_BYTES = 2 * Long.BYTES;

  public void write(DataOutput out) throws IOException {
    out.writeByte(KIND);
    out.writeLong(revision);
    out.writeInt(leases);
    out.writeInt(keys);
  }

  /** Reads what follows the kind. */
  public static EtcdUpload read(DataInput in) throws IOException {
    return new EtcdUpload(in.readLong(), in.readInt(), in.readInt());
  }

  public static void write(Entry entry, DataOutput out) throws IOException {
    out.writeInt(entry.key().length);
    out.write(entry.key());
    out.writeInt(entry.value().length);
    out.write(entry.value());
    out.writeLong(entry.modRevision());
    out.writeLong(entry.createRevision());
    out.writeLong(entry.version());
    out.writeLong(entry.end().leaseId());
  }

  public static Entry readEntry(DataInput in) throws IOException {
    return new Entry(
        bytes(in, "key", Limits.MAX_KEY_BYTES),
        bytes(in, "value", Limits.MAX_VALUE_BYTES),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        new Entry.End(Entry.End.NEVER.expiresInMs(), in.readLong()));
  }

  private static byte[] bytes(DataInput in, String name, int most) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > most) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.error(
          "the snapshot has a %s of more than %s bytes; `quorate kv convert` names such keys"
              .formatted(name, most));
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }
}
