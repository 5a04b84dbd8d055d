package io.quorate.proto.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.StoredLease;
import io.quorate.proto.op.Entry;
import java.util.Iterator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes a snapshot that {@code etcdutl snapshot restore} takes, without seeking. Its revision is
 * far above those of its keys, and is marked as compacted, so that clients of the restored etcd
 * reload their caches. It names no storage version, so that etcd 3.4 and later all open it.
 *
 * <p>Authentication is on in the file. Quorate keeps no bcrypt hashes, which etcd needs, so the
 * file's users have no password, and sign in with a client certificate.
 *
 * <p>It throws {@link IllegalStateException} before the hash is written if the keys are not those
 * of the plan. Not thread-safe.
 */
public final class EtcdSnapshotWriter {
  /** The size of the hash, which is the last piece of the output. */
  public static final int DIGEST_BYTES = Bolt.DIGEST_BYTES;

  private static final int LEASES_PER_STEP = 2_000;

  private final SnapshotPlan plan;
  private final long revision;
  private final long databaseBytes;
  private final BoltWriter file;
  private final BoltTree keyTree;
  private final BoltTree leaseTree;
  private final SortedMap<String, Long> buckets = new TreeMap<>();
  private @Nullable Iterator<StoredLease> leases;
  private long keys;
  private long keyBytes;
  private long lastRevision;
  private long subRevision;

  /**
   * Writes the beginning of the file.
   *
   * @param plan has all keys and leases
   * @param groupRevision at which the keys were read
   * @param out gets the file in pieces of up to 2 MiB, which it may keep
   */
  public EtcdSnapshotWriter(
      SnapshotPlan plan, long groupRevision, long nowMs, Consumer<byte[]> out) {
    long pages = plan.pages();
    this.plan = plan;
    this.revision = plan.revision(groupRevision, nowMs);
    this.databaseBytes = pages * BoltWriter.PAGE_BYTES;
    this.file = new BoltWriter(pages, out);
    this.keyTree = new BoltTree(file);
    this.leaseTree = new BoltTree(file);
  }

  /** The revision at which a restored etcd begins. */
  public long revision() {
    return revision;
  }

  /** The size of the file without its hash. */
  public long databaseBytes() {
    return databaseBytes;
  }

  /** Adds the next key, in the order of mod revisions. */
  public void add(Entry entry) {
    long modRevision = entry.modRevision();
    if (modRevision < Math.max(1, lastRevision) || modRevision >= revision) {
      throw new IllegalStateException("revision " + modRevision + " follows " + lastRevision);
    }
    subRevision = modRevision == lastRevision ? subRevision + 1 : 0;
    lastRevision = modRevision;
    KeyValue version = SnapshotPlan.keyValue(entry, plan.leases().leaseOf(entry.end()));
    keys++;
    keyBytes += SnapshotPlan.elementBytes(version);
    keyTree.add(EtcdSchema.revision(modRevision, subRevision), version.toByteArray());
  }

  /**
   * Writes a bounded part of what follows the last key.
   *
   * @return false when it has written the hash
   */
  public boolean finishStep() {
    if (leases == null) {
      finishKeys();
      leases = plan.leases().records();
    } else if (leases.hasNext()) {
      for (int i = 0; i < LEASES_PER_STEP && leases.hasNext(); i++) {
        StoredLease lease = leases.next();
        leaseTree.add(EtcdSchema.number(lease.getID()), lease.toByteArray());
      }
    } else if (!buckets.containsKey(EtcdSchema.LEASE)) {
      buckets.put(EtcdSchema.LEASE, leaseTree.finish());
      writeMeta();
      writeAuth();
      EtcdSchema.EMPTY.forEach(name -> buckets.put(name, new BoltTree(file).finish()));
    } else if (!file.pad()) {
      file.finish(buckets);
      return false;
    }
    return true;
  }

  private void finishKeys() {
    if (keys != plan.keys() || keyBytes != plan.keyBytes()) {
      throw new IllegalStateException(
          "the snapshot has %s keys of %s bytes instead of %s keys of %s bytes"
              .formatted(keys, keyBytes, plan.keys(), plan.keyBytes()));
    }
    // etcd's tools take the last record for the revision. No client can see the empty key.
    keyTree.add(EtcdSchema.tombstone(revision), new byte[0]);
    buckets.put(EtcdSchema.KEY, keyTree.finish());
  }

  private void writeAuth() {
    BoltTree auth = new BoltTree(file);
    auth.add("authEnabled".getBytes(US_ASCII), new byte[] {1});
    auth.add("authRevision".getBytes(US_ASCII), EtcdSchema.number(1));
    buckets.put(EtcdSchema.AUTH, auth.finish());
    BoltTree roles = new BoltTree(file);
    roles.add(EtcdSchema.ROOT.getBytes(US_ASCII), EtcdSchema.role(EtcdSchema.ROOT));
    buckets.put(EtcdSchema.ROLES, roles.finish());
    BoltTree users = new BoltTree(file);
    plan.roots()
        .forEach(user -> users.add(user.getBytes(UTF_8), EtcdSchema.user(user, EtcdSchema.ROOT)));
    buckets.put(EtcdSchema.USERS, users.finish());
  }

  private void writeMeta() {
    BoltTree meta = new BoltTree(file);
    meta.add("consistent_index".getBytes(US_ASCII), EtcdSchema.number(0));
    meta.add("finishedCompactRev".getBytes(US_ASCII), EtcdSchema.revision(revision, 0));
    meta.add("scheduledCompactRev".getBytes(US_ASCII), EtcdSchema.revision(revision, 0));
    buckets.put(EtcdSchema.META, meta.finish());
  }
}
