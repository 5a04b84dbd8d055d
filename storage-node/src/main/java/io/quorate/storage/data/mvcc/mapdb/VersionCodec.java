package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.util.Arrays;

/**
 * The encoding of a version in a leaf or in the history.
 *
 * <pre>
 *   u8 flags | varint modRevision | varint modRevision - createRevision | varint version
 *   with TIMED: varint expiresAtMs, varint leaseId
 *   with MOVED: varint originRevision
 *   with STAMPED: a {@link Stamp}
 *   the value to the end; with EXTERNAL instead the ids of its records, i64 each
 * </pre>
 */
final class VersionCodec {
  private static final int TIMED = 1;
  private static final int EXTERNAL = 2;
  private static final int MOVED = 4;
  private static final int STAMPED = 8;
  private static final byte[] NOTHING = new byte[0];

  /** The maximum size of an encoded version without its value. */
  static final int MAX_HEAD_BYTES = 61 + Stamp.MAX_STORED_BYTES;

  private VersionCodec() {}

  /**
   * @param isExternal whether the version has the ids of {@link LargeValues} as its value
   */
  static byte[] encode(Version version, boolean isExternal) {
    ByteWriter head = head(new ByteWriter(MAX_HEAD_BYTES), version, isExternal ? EXTERNAL : 0);
    byte[] value = version.value();
    byte[] record = Arrays.copyOf(head.array(), head.size() + value.length);
    System.arraycopy(value, 0, record, head.size(), value.length);
    return record;
  }

  static ByteWriter head(ByteWriter out, Version version, int flags) {
    boolean timed = version.expiresAtMs() != 0 || version.leaseId() != 0;
    out.u8(
            flags
                | (timed ? TIMED : 0)
                | (version.originRevision() == 0 ? 0 : MOVED)
                | (version.stamp().isKnown() ? STAMPED : 0))
        .varint(version.modRevision())
        .varint(version.modRevision() - version.createRevision())
        .varint(version.version());
    if (timed) {
      out.varint(version.expiresAtMs()).varint(version.leaseId());
    }
    if (version.originRevision() != 0) {
      out.varint(version.originRevision());
    }
    return version.stamp().isKnown() ? version.stamp().write(out) : out;
  }

  static long modRevision(byte[] bytes) {
    return new ByteReader(bytes, 1, bytes.length - 1).varint();
  }

  static boolean isExternal(byte[] bytes) {
    return isExternal(bytes[0]);
  }

  static boolean isExternal(int flags) {
    return (flags & EXTERNAL) != 0;
  }

  /** The version; the value of an external one is the ids of its records. */
  static Version decode(byte[] bytes, boolean withoutValue) {
    return decode(new ByteReader(bytes), withoutValue);
  }

  /** With {@code withoutValue}, leaves the reader at the value's first byte. */
  static Version decode(ByteReader in, boolean withoutValue) {
    return decode(in.u8(), in, withoutValue);
  }

  /** Decodes what follows the flags. */
  static Version decode(int flags, ByteReader in, boolean withoutValue) {
    long modRevision = in.varint();
    long createRevision = modRevision - in.varint();
    long version = in.varint();
    long expiresAtMs = 0;
    long leaseId = 0;
    if ((flags & TIMED) != 0) {
      expiresAtMs = in.varint();
      leaseId = in.varint();
    }
    long originRevision = (flags & MOVED) == 0 ? 0 : in.varint();
    Stamp stamp = (flags & STAMPED) == 0 ? Stamp.NONE : Stamp.read(in);
    byte[] value = withoutValue ? NOTHING : in.rest();
    return new Version(
        modRevision, createRevision, version, expiresAtMs, leaseId, originRevision, stamp, value);
  }
}
