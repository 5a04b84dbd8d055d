package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import org.jspecify.annotations.Nullable;

/**
 * The number, size and hash of some keys, or the change of these. It is the same in every group,
 * because it covers only what clients see, and not the ids of authors.
 */
public record ShardDigest(long keys, long bytes, long hash) {
  public static final ShardDigest EMPTY = new ShardDigest(0, 0, 0);

  /** The digest of one key; a null version means absent. */
  public static ShardDigest of(StateChecksum hasher, byte[] storeKey, @Nullable Version version) {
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
            0,
            new Stamp(version.stamp().timeMs(), 0, null),
            version.value());
    return new ShardDigest(
        UsageCounts.keys(storeKey, version),
        UsageCounts.bytes(storeKey, version),
        hasher.ofKey(storeKey, portable));
  }

  public ShardDigest plus(ShardDigest other) {
    return new ShardDigest(keys + other.keys, bytes + other.bytes, hash + other.hash);
  }

  public ShardDigest minus(ShardDigest other) {
    return new ShardDigest(keys - other.keys, bytes - other.bytes, hash - other.hash);
  }

  public byte[] encoded() {
    return new ByteWriter(3 * Long.BYTES).i64(keys).i64(bytes).i64(hash).finish();
  }

  static ShardDigest read(ByteReader in) {
    return new ShardDigest(in.i64(), in.i64(), in.i64());
  }
}
