package io.quorate.storage.data.snapshot;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;

/**
 * The snapshot file, format 1. All integers are big-endian; varints are unsigned LEB128.
 *
 * <pre>
 *   file    := magic:i64 meta block* index trailer
 *   meta    := length:i32 body xxh64(magic and all before)
 *     body  := clusterId groupId createdAtMs:i64 position:7×i64        strings with varint length
 *   block   := packing:u8 packedLength:i32 length:i32 rows:i32 body xxh64(head and packed body)
 *     packing 0: uncompressed; 1: LZ4 block format
 *     body  := row*
 *     row   := shared:varint suffix versions:varint version*     suffix with varint length; key = previous key's first shared
 *              bytes, then the suffix; shared is 0 in a block's first row
 *              a key whose versions are larger than 4 MiB has several rows, each the first of its block: older
 *              readers reject them
 *     version := flags:u8 modRevision:varint [stamp]             newest first
 *              flags: 1 for a value and not a tombstone, 2 if it has times, 4 if it was moved, 8 with a {@link Stamp}
 *              [modRevision - createRevision:varint version:varint [expiresAtMs:varint
 *              leaseId:varint] [originRevision:varint] value]
 *   index   := 2:u8 length:i32 body xxh64(head and body)
 *     body  := blocks:varint (offset:varint firstKey)*
 *   trailer := indexOffset:i64 rows:i64 versions:i64 xxh64(all before it) magic:i64
 * </pre>
 *
 * XXH64 with seed 0. The whole-file checksum decides whether a file is accepted; block checksums
 * locate damage, and protect a reader that starts at a block.
 *
 * <p>An increment has the same layout under a magic number of its own, so that no reader takes it
 * for a whole state. Its rows are the versions that were written after the previous part of its
 * {@link SnapshotManifest}, so a row may be a tombstone alone. A large row is alone in its block.
 */
final class SnapshotFormat {
  /** "QSNAP" and the format. */
  static final long MAGIC = 0x5153_4E41_5000_0001L;

  /** "QSINC" and the format. */
  static final long INCREMENT_MAGIC = 0x5153_494E_4300_0001L;

  static final long END_MAGIC = 0x5153_4E41_5045_4E44L;

  static final int PLAIN = 0;
  static final int LZ4 = 1;
  static final int INDEX = 2;

  /** A block is closed when it reaches this; a row of large values makes a larger one. */
  static final int BLOCK_BYTES = 48 << 10;

  /** A row is closed at this size; the key's remaining versions start a new row. */
  static final int ROW_BYTES = 4 << 20;

  /** The same limit in an increment, where it is lower because many are read at once. */
  static final int INCREMENT_ROW_BYTES = 256 << 10;

  /** No block is larger, in older files either. */
  static final int MAX_BLOCK_BYTES = 1 << 30;

  static final int MAX_META_BYTES = 4 << 10;
  static final int MAX_KEY_BYTES = 1 << 16;
  static final int META_HEAD_BYTES = 12;
  static final int BLOCK_HEAD_BYTES = 13;
  static final int INDEX_HEAD_BYTES = 5;
  static final int HASH_BYTES = 8;
  static final int TRAILER_BYTES = 40;

  private static final int TOMBSTONE = 0;
  private static final int VALUE = 1;
  private static final int TIMED = 2;
  private static final int MOVED = 4;
  private static final int STAMPED = 8;

  private SnapshotFormat() {}

  static void writeMeta(ByteWriter out, SnapshotMetadata info) {
    out.string(info.clusterId()).string(info.groupId()).i64(info.createdAtMs());
    info.position().write(out);
  }

  static SnapshotMetadata readMeta(ByteReader in) {
    String clusterId = in.string("cluster id", SnapshotMetadata.MAX_ID_BYTES);
    String groupId = in.string("group id", SnapshotMetadata.MAX_ID_BYTES);
    long createdAtMs = in.i64();
    Position position = Position.read(in);
    in.end();
    return new SnapshotMetadata(clusterId, groupId, createdAtMs, position);
  }

  static void writeVersion(ByteWriter out, Version version) {

    boolean timed = version.expiresAtMs() != 0 || version.leaseId() != 0;
    int kind =
        version.isDeleted()
            ? TOMBSTONE
            : VALUE | (timed ? TIMED : 0) | (version.originRevision() == 0 ? 0 : MOVED);
    out.u8(kind | (version.stamp().isKnown() ? STAMPED : 0)).varint(version.modRevision());
    if (version.stamp().isKnown()) {
      version.stamp().write(out);
    }
    if (version.isDeleted()) {
      return;
    }
    out.varint(version.modRevision() - version.createRevision()).varint(version.version());
    if (timed) {
      out.varint(version.expiresAtMs()).varint(version.leaseId());
    }
    if (version.originRevision() != 0) {
      out.varint(version.originRevision());
    }
    out.bytes(version.value());
  }

  static Version readVersion(ByteReader in) {
    int flags = in.u8();
    long modRevision = in.varint();
    boolean isTombstone = (flags & ~STAMPED) == TOMBSTONE;
    if (!isTombstone && (flags & ~(TIMED | MOVED | STAMPED)) != VALUE) {
      throw new SnapshotDamagedException("a version with flags " + flags);
    }
    Stamp stamp = (flags & STAMPED) == 0 ? Stamp.NONE : Stamp.read(in);
    if (isTombstone) {
      return Version.tombstone(modRevision, stamp);
    }
    long createRevision = modRevision - in.varint();
    long version = in.varint();
    boolean timed = (flags & TIMED) != 0;
    long expiresAtMs = timed ? in.varint() : 0;
    long leaseId = timed ? in.varint() : 0;
    long originRevision = (flags & MOVED) == 0 ? 0 : in.varint();
    byte[] value = in.bytes("value", in.remaining());
    return new Version(
        modRevision, createRevision, version, expiresAtMs, leaseId, originRevision, stamp, value);
  }
}
