package io.quorate.proto.op;

import org.jspecify.annotations.Nullable;

/**
 * A key's record as a reader sees it. Arrays are not copied; {@code value} is empty if it was not
 * requested.
 *
 * @param modRevision the revision of the last write: the ETag
 * @param createRevision the revision that created the key
 * @param version how many writes since the creation, 1 at creation
 * @param end when the key expires
 * @param modified null for a write of a release that recorded no authors, and in a transaction's
 *     reads
 */
public record Entry(
    byte[] key,
    byte[] value,
    long modRevision,
    long createRevision,
    long version,
    End end,
    @Nullable Modification modified) {

  /**
   * A key's expiry as reported to a reader. The remaining time is relative to the read, since only
   * the group knows its own clock.
   *
   * @param expiresInMs the remaining time of the key's own TTL; -1 if it has none
   * @param leaseId the lease that the key is attached to, 0 for none
   */
  public record End(long expiresInMs, long leaseId) {
    public static final End NEVER = new End(-1, 0);

    public End {
      if (expiresInMs < -1 || leaseId < 0) {
        throw new IllegalArgumentException("ends in " + expiresInMs + " ms, lease " + leaseId);
      }
    }

    /**
     * The expiry of a stored version, as of {@code nowMs}.
     *
     * @param expiresAtMs the group's time at which the key expires, 0 for never
     * @param nowMs the group's time
     */
    public static End of(long expiresAtMs, long leaseId, long nowMs) {
      if (expiresAtMs == 0 && leaseId == 0) {
        return NEVER;
      }
      return new End(expiresAtMs == 0 ? -1 : Math.max(0, expiresAtMs - nowMs), leaseId);
    }

    public boolean hasTtl() {
      return expiresInMs >= 0;
    }
  }

  /** Creates a record without a time and an author. */
  public Entry(
      byte[] key, byte[] value, long modRevision, long createRevision, long version, End end) {
    this(key, value, modRevision, createRevision, version, end, null);
  }

  /** Creates a record that never expires. */
  public Entry(byte[] key, byte[] value, long modRevision, long createRevision, long version) {
    this(key, value, modRevision, createRevision, version, End.NEVER);
  }

  /** The bytes of its key, value and author. */
  public int bytes() {
    return key.length + value.length + (modified == null ? 0 : modified.bytes());
  }
}
