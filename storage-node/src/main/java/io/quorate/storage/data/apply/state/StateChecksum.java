package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.XxHash64;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;

/**
 * Hashes of a live key and of a whole state. The state's checksum is the sum of its keys' hashes,
 * so a write updates it with one subtraction and one addition, and key order does not matter.
 *
 * <pre>
 * of a key   = XXH64(mod:i64 create:i64 version:i64 expiresAtMs:i64 leaseId:i64 [origin:i64]
 *                    [timeMs:i64 authorId:i32] XXH64(value):i64 storeKey)
 * of a state = XXH64(revision:i64 compactRevision:i64 stampMs:i64 keys:i64 checksum:i64)
 * </pre>
 *
 * Replicas of different software versions compare these hashes, so they must not change. Not
 * thread-safe: an instance reuses its buffer.
 */
public final class StateChecksum {
  private final ByteWriter buffer = new ByteWriter(256);

  public long ofKey(byte[] storeKey, Version version) {
    begin(
        version.modRevision(),
        version.createRevision(),
        version.version(),
        version.expiresAtMs(),
        version.leaseId());
    addOptional(version.originRevision(), version.stamp().timeMs(), version.stamp().authorId());
    return finish(XxHash64.hash(version.value()), storeKey, storeKey.length);
  }

  private void begin(
      long modRevision, long createRevision, long version, long expiresAtMs, long leaseId) {
    buffer.clear();
    buffer.i64(modRevision).i64(createRevision).i64(version).i64(expiresAtMs).i64(leaseId);
  }

  private void addOptional(long originRevision, long timeMs, int authorId) {
    if (originRevision != 0) {
      buffer.i64(originRevision);
    }
    if (timeMs != 0) {
      buffer.i64(timeMs).i32(authorId);
    }
  }

  /** The value is hashed in place: it may be 1 MiB, and copying costs as much as hashing. */
  private long finish(long valueHash, byte[] storeKey, int keyLength) {
    buffer.i64(valueHash).raw(storeKey, 0, keyLength);
    return XxHash64.hash(buffer.array(), 0, buffer.size());
  }

  public long ofState(Position position) {
    buffer.clear();
    buffer.i64(position.revision()).i64(position.compactRevision()).i64(position.stampMs());
    buffer.i64(position.keys()).i64(position.checksum());
    return XxHash64.hash(buffer.array(), 0, buffer.size());
  }
}
