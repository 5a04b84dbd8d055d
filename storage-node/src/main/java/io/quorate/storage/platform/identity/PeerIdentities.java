package io.quorate.storage.platform.identity;

import io.quorate.internal.v1.RaftHello;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a peer's identity: it must belong to this cluster, be a known node, and have the same
 * data directory (incarnation) as before.
 *
 * <p>Until the catalog records a node's incarnation, the first one seen is trusted for the lifetime
 * of this process; the leader of {@code meta} records the ones that it has seen. Thread-safe.
 */
public final class PeerIdentities {
  /** Longer than the pause after which a rejected node connects again. */
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final String clusterName;
  private final Map<String, String> firstSeen = new ConcurrentHashMap<>();
  private volatile Known known;
  private volatile @Nullable UnknownMember unknownMember;

  private record UnknownMember(RaftHello hello, long atNanos) {}

  /** The confirmed cluster id, node ids and recorded incarnations. */
  private record Known(String clusterId, Set<String> nodeIds, Map<String, String> incarnations) {}

  /**
   * @param identity as stored in the data directory
   * @param initialNodes the configured nodes, used until the catalog is known
   */
  public PeerIdentities(NodeIdentity identity, Set<String> initialNodes) {
    this.clusterName = identity.clusterName();
    Set<String> nodeIds = new TreeSet<>(initialNodes);
    nodeIds.addAll(identity.addresses().keySet());
    this.known = new Known(identity.clusterId(), Set.copyOf(nodeIds), identity.peers());
    firstSeen.put(identity.nodeId(), identity.incarnation());
  }

  /** Replaces the known cluster id and nodes with the catalog's. */
  public synchronized void learn(
      String clusterId, Set<String> nodeIds, Map<String, String> incarnations) {
    known = new Known(clusterId, Set.copyOf(nodeIds), Map.copyOf(incarnations));
  }

  /** Accepts only the founders' data directories, until there is a catalog. */
  public synchronized void learnFounders(Map<String, String> incarnations) {
    if (known.clusterId().isEmpty()) {
      learn("", known.nodeIds(), incarnations);
    }
  }

  /** The hello of a node that is not known here, belongs to a cluster, and has called lately. */
  public Optional<RaftHello> recentUnknownMember() {
    return Optional.ofNullable(unknownMember)
        .filter(caller -> System.nanoTime() - caller.atNanos() < RECENT_NANOS)
        .map(UnknownMember::hello);
  }

  /** Returns why a peer is rejected; empty when it is accepted. */
  public Optional<String> refusal(RaftHello peer) {
    Known now = known;
    if (!clusterName.equals(peer.getClusterName())) {
      return Optional.of(
          "this is cluster \"%s\", not \"%s\"".formatted(clusterName, peer.getClusterName()));
    }
    String clusterId = peer.getClusterId();
    if (!now.clusterId().isEmpty() && !clusterId.isEmpty() && !now.clusterId().equals(clusterId)) {
      return Optional.of("this cluster's id is " + now.clusterId() + ", not " + clusterId);
    }
    String nodeId = peer.getNodeId();
    if (!now.nodeIds().contains(nodeId)) {
      if (!clusterId.isEmpty()) {
        unknownMember = new UnknownMember(peer, System.nanoTime());
      }
      return Optional.of("no node \"" + nodeId + "\" is known here");
    }
    String incarnation = peer.getNodeIncarnation();
    if (incarnation.isEmpty()) {
      return Optional.of("node " + nodeId + " gave no incarnation");
    }
    String recorded = now.incarnations().get(nodeId);
    String expected = recorded != null ? recorded : firstSeen.putIfAbsent(nodeId, incarnation);
    if (expected != null && !expected.equals(incarnation)) {
      return Optional.of(
          ("node %s now uses another data directory; if it lost its data, it lost its votes and"
                  + " acknowledged writes. Remove it from the cluster, then add it again")
              .formatted(nodeId));
    }
    return Optional.empty();
  }

  /** The incarnations that are recorded or were seen since the start, this node's own included. */
  public Map<String, String> firstSeen() {
    Map<String, String> all = new TreeMap<>(firstSeen);
    all.putAll(known.incarnations());
    return all;
  }
}
