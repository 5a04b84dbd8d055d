package io.quorate.proto.etcd;

import com.google.protobuf.UnsafeByteOperations;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.LeaseState;
import io.quorate.proto.op.RevisionLimits;
import java.time.Duration;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What must be known of a snapshot before its first byte is written: its leases, and the size of
 * its keys. It takes the keys in any order. Not thread-safe.
 */
public final class SnapshotPlan {
  /** For how long the file's revision stays above those that the tenant reaches. */
  private static final long VALID_MS = Duration.ofDays(365).toMillis();

  private static final int MAX_LEASE_BYTES = Bolt.ELEMENT_BYTES + Long.BYTES + 32;

  private final SnapshotLeases leases;
  private final SortedSet<String> roots = new TreeSet<>(Set.of(EtcdSchema.ROOT));
  private long keys;
  private long keyBytes;
  private long highestRevision;

  /**
   * Begins a plan.
   *
   * @param unknownLeaseSeconds the TTL of a lease that a key has, and that was not added
   */
  public SnapshotPlan(int unknownLeaseSeconds) {
    leases = new SnapshotLeases(unknownLeaseSeconds);
  }

  /** Gives a user etcd's role {@code root}, which the user {@code root} always has. */
  public void addRoot(String user) {
    roots.add(user);
  }

  SortedSet<String> roots() {
    return roots;
  }

  public void add(LeaseState lease) {
    leases.add(lease);
  }

  public void add(Entry entry) {
    Entry.End end = entry.end();
    leases.note(end);
    long leaseId =
        end.leaseId() == 0 && end.hasTtl() ? SnapshotLeases.FIRST_TTL_LEASE : end.leaseId();
    keys++;
    keyBytes += elementBytes(keyValue(entry, leaseId));
    highestRevision = Math.max(highestRevision, entry.modRevision());
  }

  static KeyValue keyValue(Entry entry, long leaseId) {
    return KeyValue.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(entry.key()))
        .setCreateRevision(entry.createRevision())
        .setModRevision(entry.modRevision())
        .setVersion(entry.version())
        .setValue(UnsafeByteOperations.unsafeWrap(entry.value()))
        .setLease(leaseId)
        .build();
  }

  static long elementBytes(KeyValue version) {
    return Bolt.ELEMENT_BYTES + EtcdSchema.REVISION_BYTES + (long) version.getSerializedSize();
  }

  public long keys() {
    return keys;
  }

  long keyBytes() {
    return keyBytes;
  }

  SnapshotLeases leases() {
    return leases;
  }

  /**
   * The revision of the file. The tenant goes on after the snapshot, and a recovery or a restore
   * can raise it to the clock's revision. So this is what a group can reach within a year.
   *
   * @param groupRevision at which the keys were read
   */
  long revision(long groupRevision, long nowMs) {
    long known = Math.max(groupRevision, highestRevision);
    return Math.max(
        RevisionLimits.byClock(known, nowMs + VALID_MS),
        Math.max(known, RevisionLimits.byClock(known, nowMs)) + VALID_MS * RevisionLimits.PER_MS);
  }

  /** The size of the database, which has up to 3 % of free pages. */
  long pages() {
    int tombstoneBytes = Bolt.ELEMENT_BYTES + EtcdSchema.REVISION_BYTES + 1;
    int metaPages = 1;
    int authPages = 3;
    return BoltWriter.FIXED_PAGES
        + BoltTree.maxPages(keyBytes + tombstoneBytes)
        + BoltTree.maxPages(leases.maxCount() * MAX_LEASE_BYTES)
        + metaPages
        + authPages
        + EtcdSchema.EMPTY.size();
  }
}
