package io.quorate.storage.apply;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.mvcc.Version;
import org.jspecify.annotations.Nullable;

/**
 * The number, size and hash of some keys, or the change of these. It is the same in every group,
 * because it covers only what clients see.
 */
record ShardDigest(long keys, long bytes, long hash) {
  static final ShardDigest EMPTY = new ShardDigest(0, 0, 0);

  /** The digest of one key; a null version means absent. */
  static ShardDigest of(StateChecksum hasher, byte[] storeKey, @Nullable Version version) {
    if (version == null) {
      return EMPTY;
    }
    Version portable =
        new Version(
            version.visibleRevision(),
            version.createRevision(),
            version.version(),
            Long.signum(version.expiresAtMs()),
            version.leaseId(),
            version.value());
    return new ShardDigest(
        1, UsageCounts.bytes(storeKey, version), hasher.ofKey(storeKey, portable));
  }

  ShardDigest plus(ShardDigest other) {
    return new ShardDigest(keys + other.keys, bytes + other.bytes, hash + other.hash);
  }

  ShardDigest minus(ShardDigest other) {
    return new ShardDigest(keys - other.keys, bytes - other.bytes, hash - other.hash);
  }

  byte[] encoded() {
    return new ByteWriter(3 * Long.BYTES).i64(keys).i64(bytes).i64(hash).finish();
  }

  static ShardDigest read(ByteReader in) {
    return new ShardDigest(in.i64(), in.i64(), in.i64());
  }
}
