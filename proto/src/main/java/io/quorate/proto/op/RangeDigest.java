package io.quorate.proto.op;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.XxHash64;
import java.util.List;

/**
 * The digest of a range, which changes when one of its keys is written, added or deleted. It is the
 * sum, modulo 2^64, of {@code XXH64(key modRevision:i64, seed 0)} over the keys, with the revision
 * big-endian. So it depends neither on the keys' order nor on their groups, and is 0 for no keys.
 */
public final class RangeDigest {
  private RangeDigest() {}

  /** What one key adds to the digest. */
  public static long of(byte[] key, long modRevision) {
    return XxHash64.hash(
        new ByteWriter(key.length + Long.BYTES).raw(key).i64(modRevision).finish());
  }

  /** The digest of a range, given all its records. */
  public static long of(List<Entry> entries) {
    return entries.stream().mapToLong(entry -> of(entry.key(), entry.modRevision())).sum();
  }
}
