package io.quorate.storage.data.mvcc;

import io.quorate.proto.op.Entry;

/**
 * One version of a key, valid from its mod revision on. A tombstone ({@link #isDeleted()}) marks a
 * deletion at that revision.
 *
 * <p>Invariant of every key: {@code createRevision <= modRevision}, and modRevisions ascend from
 * one version to the next. {@code version} counts writes since the creation: 1 at creation, 0 in a
 * tombstone. Arrays are not copied.
 *
 * @param expiresAtMs the group time at which the key expires, or 0 for never
 * @param leaseId the lease that the key is attached to, or 0 for none
 * @param originRevision for a version that came from another group, its mod revision there; else 0
 */
public record Version(
    long modRevision,
    long createRevision,
    long version,
    long expiresAtMs,
    long leaseId,
    long originRevision,
    byte[] value) {
  private static final byte[] NOTHING = new byte[0];

  /** A version that is written in this group. */
  public Version(
      long modRevision,
      long createRevision,
      long version,
      long expiresAtMs,
      long leaseId,
      byte[] value) {
    this(modRevision, createRevision, version, expiresAtMs, leaseId, 0, value);
  }

  /** The mod revision that clients see and compare, which a move does not change. */
  public long visibleRevision() {
    return originRevision == 0 ? modRevision : originRevision;
  }

  public static Version tombstone(long revision) {
    return new Version(revision, 0, 0, 0, 0, NOTHING);
  }

  /** The same version with an empty value, for scans of keys only. */
  public Version withoutValue() {
    return withValue(NOTHING);
  }

  /** A copy with another value, for engines that store values out of line. */
  public Version withValue(byte[] other) {
    return new Version(
        modRevision, createRevision, version, expiresAtMs, leaseId, originRevision, other);
  }

  /** A copy that expires that much later, if it has a TTL. */
  public Version expiringLater(long ms) {
    return expiresAtMs == 0
        ? this
        : new Version(
            modRevision, createRevision, version, expiresAtMs + ms, leaseId, originRevision, value);
  }

  /**
   * Converts this version to the entry that clients receive.
   *
   * @param nowMs the group's time
   */
  public Entry entry(byte[] key, long nowMs) {
    Entry.End end = Entry.End.of(expiresAtMs, leaseId, nowMs);
    return new Entry(key, value, visibleRevision(), createRevision, version, end);
  }

  /** Whether the key has a TTL or a lease. */
  public boolean expires() {
    return (expiresAtMs | leaseId) != 0;
  }

  public boolean isDeleted() {
    return version == 0;
  }
}
