package io.quorate.storage.data.mvcc;

import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Modification;
import org.jspecify.annotations.Nullable;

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
 * @param stamp when and by whom it was written, or the key was deleted
 */
public record Version(
    long modRevision,
    long createRevision,
    long version,
    long expiresAtMs,
    long leaseId,
    long originRevision,
    Stamp stamp,
    byte[] value) {
  private static final byte[] NOTHING = new byte[0];

  /** Compared by identity. */
  private static final byte[] PURGED = new byte[0];

  /** A version that is written in this group, without a stamp. */
  public Version(
      long modRevision,
      long createRevision,
      long version,
      long expiresAtMs,
      long leaseId,
      byte[] value) {
    this(modRevision, createRevision, version, expiresAtMs, leaseId, 0, Stamp.NONE, value);
  }

  /** The mod revision that clients see and compare, which a move does not change. */
  public long visibleRevision() {
    return originRevision == 0 ? modRevision : originRevision;
  }

  public static Version tombstone(long revision) {
    return tombstone(revision, Stamp.NONE);
  }

  public static Version tombstone(long revision, Stamp stamp) {
    return new Version(revision, 0, 0, 0, 0, 0, stamp, NOTHING);
  }

  public Version withStamp(Stamp other) {
    return new Version(
        modRevision, createRevision, version, expiresAtMs, leaseId, originRevision, other, value);
  }

  /** The same version with an empty value, for scans of keys only. */
  public Version withoutValue() {
    return withValue(NOTHING);
  }

  /**
   * What a reader gets instead of a purged version. It has expired, and has no value, so no revert
   * writes it.
   */
  public Version purged() {
    return new Version(modRevision, createRevision, version, 1, 0, originRevision, stamp, PURGED);
  }

  @SuppressWarnings("ReferenceEquality") // The constant is a sentinel.
  public boolean isPurged() {
    return value == PURGED;
  }

  /** A copy with another value, for engines that store values out of line. */
  public Version withValue(byte[] other) {
    return new Version(
        modRevision, createRevision, version, expiresAtMs, leaseId, originRevision, stamp, other);
  }

  /** A copy that expires that much later, if it has a TTL. */
  public Version expiringLater(long ms) {
    return expiresAtMs == 0
        ? this
        : new Version(
            modRevision,
            createRevision,
            version,
            expiresAtMs + ms,
            leaseId,
            originRevision,
            stamp,
            value);
  }

  /**
   * Converts this version to an entry without its time and author.
   *
   * @param nowMs the group's time
   */
  public Entry entry(byte[] key, long nowMs) {
    return entry(key, nowMs, null);
  }

  /** Converts this version to the entry that clients receive. */
  public Entry entry(byte[] key, long nowMs, @Nullable Modification modified) {
    Entry.End end = Entry.End.of(expiresAtMs, leaseId, nowMs);
    return new Entry(key, value, visibleRevision(), createRevision, version, end, modified);
  }

  /** Whether the key's own TTL has passed. */
  public boolean hasExpired(long nowMs) {
    return expiresAtMs != 0 && expiresAtMs <= nowMs;
  }

  /** The TTL with which a put keeps this version's deadline; 0 if it has none. */
  public long ttlMs(long nowMs) {
    return expiresAtMs == 0
        ? 0
        : Math.clamp(expiresAtMs - nowMs, Limits.MIN_TTL_MS, Limits.MAX_TTL_MS);
  }

  /** Whether the key has a TTL or a lease. */
  public boolean expires() {
    return (expiresAtMs | leaseId) != 0;
  }

  public boolean isDeleted() {
    return version == 0;
  }
}
