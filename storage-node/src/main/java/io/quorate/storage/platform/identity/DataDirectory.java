package io.quorate.storage.platform.identity;

import io.quorate.internal.v1.CatalogView;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process's exclusive lock on a data directory, and the node identity in it. The lock is the
 * operating system's, so it is released however the process ends. Thread-safe; changes block for a
 * sync.
 */
public final class DataDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

  static final String LOCK = "lock";

  /** The subdirectory that has a directory for each replica. */
  public static final String GROUPS = "groups";

  /** The subdirectory of the log that all replicas share. */
  public static final String RAFT_LOG = "log";

  private final Path path;
  private final ClusterMarkers markers;
  private final FileChannel lock;
  private final IdentityFile file;
  private final Path recoverMeta;
  private volatile NodeIdentity identity;

  private DataDirectory(Path path, FileChannel lock, IdentityFile file, NodeIdentity identity) {
    this.path = path;
    this.markers = new ClusterMarkers(path);
    this.lock = lock;
    this.file = file;
    this.recoverMeta = path.resolve("recover-meta");
    this.identity = identity;
  }

  /** Locks the directory for this node, and creates it if it does not exist. */
  public static DataDirectory open(Path path, String nodeId, String clusterName) {
    FileChannel lock = lock(path);
    try {
      IdentityFile file = new IdentityFile(path);
      NodeIdentity identity = file.read().orElseGet(() -> NodeIdentity.fresh(nodeId, clusterName));
      requireSame(path, "node", identity.nodeId(), nodeId);
      requireSame(path, "cluster", identity.clusterName(), clusterName);
      ClusterMarkers markers = new ClusterMarkers(path);
      markers.requireOwnedBy(identity);
      if (!file.holds(identity)) {
        file.write(identity);
      }
      markers.markAll(identity.clusterId());
      return new DataDirectory(path, lock, file, identity);
    } catch (RuntimeException e) {
      release(lock);
      throw e;
    }
  }

  /** Reads the identity in a directory that another process may have locked; empty if it is new. */
  public static Optional<NodeIdentity> peek(Path path) {
    return new IdentityFile(path).read();
  }

  public Path path() {
    return path;
  }

  public NodeIdentity identity() {
    return identity;
  }

  /** Durably records that a replica of the group is created here. */
  public synchronized void recordReplica(String groupId, List<String> voters, long joinedEpoch) {
    if (!identity.replicas().containsKey(groupId)) {
      store(identity.withReplica(groupId, voters, joinedEpoch));
    }
    markers.mark(path.resolve(GROUPS).resolve(groupId), identity.clusterId());
  }

  /**
   * Durably records the nodes that found a cluster, unless this directory has one already.
   *
   * @param incarnations by node id
   * @return whether they were recorded
   */
  public synchronized boolean recordFounders(SortedMap<String, String> incarnations) {
    if (!identity.isEmpty()) {
      return false;
    }
    store(identity.withCatalog("", incarnations, identity.addresses()));
    return true;
  }

  /** Durably records that a replica is about to be deleted, since it has left its group. */
  public synchronized void recordLeaving(long epoch) {
    if (epoch > identity.leftEpoch()) {
      store(identity.withLeftEpoch(epoch));
    }
  }

  /** Durably records the term of a replica that is about to be deleted. It never falls. */
  public synchronized void recordDeletedTerm(String groupId, long term) {
    if (term > identity.deletedTerms().getOrDefault(groupId, 0L)) {
      store(identity.withDeletedTerm(groupId, term));
    }
  }

  /** Durably records that a replica is completely deleted. */
  public synchronized void forgetReplica(String groupId) {
    if (identity.replicas().containsKey(groupId)) {
      store(identity.withoutReplica(groupId));
    }
  }

  /**
   * Records the cluster id and the nodes from the catalog.
   *
   * @param incarnations by node id, for the nodes that have one
   * @param addresses by node id, for all nodes
   */
  public synchronized void recordCatalog(
      String clusterId,
      SortedMap<String, String> incarnations,
      SortedMap<String, String> addresses) {
    NodeIdentity present = identity;
    if (!present.clusterId().isEmpty() && !present.clusterId().equals(clusterId)) {
      throw new IdentityException(
          path
              + " belongs to cluster "
              + present.clusterId()
              + ", but the node received the catalog of cluster "
              + clusterId);
    }
    store(present.withCatalog(clusterId, incarnations, addresses));
    if (present.clusterId().isEmpty()) {
      markers.markAll(clusterId);
    }
  }

  /** Durably records which groups the catalog has removed. */
  public synchronized void recordRemovals(CatalogView view) {
    store(identity.withRemovalsOf(view));
  }

  /** Rewrites the identity's files if they differ from it, and returns whether they did. */
  public synchronized boolean restoreIdentity() {
    if (!lock.isOpen() || file.holds(identity)) {
      return false;
    }
    LOG.error("the identity file in {} was damaged, and is written again", path);
    file.write(identity);
    return true;
  }

  /** Whether the replica of {@code meta} is marked for recovery as the only member. */
  public boolean isMetaToRecover() {
    return Files.exists(recoverMeta);
  }

  /** Sets or clears the marker for the recovery of {@code meta}; setting it is durable. */
  public void recoverMeta(boolean wanted) {
    try {
      if (wanted) {
        DurableFiles.replace(recoverMeta, ByteBuffer.allocate(0));
      } else {
        Files.delete(recoverMeta);
      }
    } catch (IOException e) {
      throw new IdentityException(recoverMeta + " can't be changed: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    release(lock);
  }

  private static void release(FileChannel lock) {
    try {
      lock.close();
    } catch (IOException e) {
      throw new IdentityException("the lock can't be released: " + e.getMessage(), e);
    }
  }

  private void store(NodeIdentity next) {
    if (!next.equals(identity)) {
      file.write(next);
      identity = next;
    }
  }

  private static FileChannel lock(Path path) {
    try {
      Files.createDirectories(path);
      FileChannel channel =
          FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (isLocked(channel)) {
        return channel;
      }
      channel.close();
    } catch (IOException e) {
      throw new IdentityException(path + " can't be used: " + e.getMessage(), e);
    }
    throw new IdentityException(
        path + " is in use by another process: stop that first",
        new IOException("the lock file is locked"));
  }

  static boolean isLocked(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false; // held by another node of this process, in a test
    }
  }

  private static void requireSame(Path path, String what, String stored, String configured) {
    if (!stored.equals(configured)) {
      throw new IdentityException(
          ("%s belongs to %s \"%s\", but the configuration says \"%s\". Each node needs a data"
                  + " directory of its own: correct the configuration, or use another node.data_dir.")
              .formatted(path, what, stored, configured));
    }
  }
}
