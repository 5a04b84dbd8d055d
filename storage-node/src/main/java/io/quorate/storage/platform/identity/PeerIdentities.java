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
 * of this process; the leader of {@code meta} records the ones that it has seen. An empty node
 * trusts none in this way, because it can't tell whether the caller is left from an earlier
 * cluster. Thread-safe.
 */
public final class PeerIdentities {
  /** Longer than the pause after which a rejected node connects again. */
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final String clusterName;
  private final Map<String, Seen> firstSeen = new ConcurrentHashMap<>();
  private volatile Known known;
  private volatile boolean isEmpty;
  private volatile @Nullable MemberCall memberCall;

  private record MemberCall(RaftHello hello, long atNanos) {}

  /** An incarnation, with the cluster id that its node stated, if it had one. */
  private record Seen(String incarnation, String clusterId) {
    boolean mayBeOf(String ownClusterId) {
      return clusterId.isEmpty() || clusterId.equals(ownClusterId);
    }
  }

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
    this.isEmpty = identity.isEmpty();
    firstSeen.put(identity.nodeId(), new Seen(identity.incarnation(), ""));
  }

  /** Replaces the known cluster id and nodes with the catalog's. */
  public synchronized void learn(
      String clusterId, Set<String> nodeIds, Map<String, String> incarnations) {
    known = new Known(clusterId, Set.copyOf(nodeIds), Map.copyOf(incarnations));
    isEmpty = false;
    firstSeen.values().removeIf(seen -> !seen.mayBeOf(clusterId));
  }

  /** Accepts only the founders' data directories, until there is a catalog. */
  public synchronized void learnFounders(Map<String, String> incarnations) {
    if (known.clusterId().isEmpty()) {
      learn("", known.nodeIds(), incarnations);
    }
  }

  /** While this node is empty, the hello of a cluster's member that has called it lately. */
  public Optional<RaftHello> recentMember() {
    return Optional.ofNullable(memberCall)
        .filter(caller -> isEmpty && System.nanoTime() - caller.atNanos() < RECENT_NANOS)
        .map(MemberCall::hello);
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
    if (isEmpty && !clusterId.isEmpty()) {
      memberCall = new MemberCall(peer, System.nanoTime());
    }
    if (!now.nodeIds().contains(nodeId)) {
      return Optional.of("no node \"" + nodeId + "\" is known here");
    }
    String incarnation = peer.getNodeIncarnation();
    if (incarnation.isEmpty()) {
      return Optional.of("node " + nodeId + " gave no incarnation");
    }
    String expected = now.incarnations().get(nodeId);
    if (expected == null && !isEmpty) {
      expected =
          firstSeen.computeIfAbsent(nodeId, id -> new Seen(incarnation, clusterId)).incarnation();
    }
    if (expected != null && !expected.equals(incarnation)) {
      return Optional.of(
          ("node %s now uses another data directory; if it lost its data, it lost its votes and"
                  + " acknowledged writes. Bring it back with: quorate cluster rejoin %s")
              .formatted(nodeId, nodeId));
    }
    return Optional.empty();
  }

  /** The incarnations that are recorded or were seen since the start, this node's own included. */
  public Map<String, String> firstSeen() {
    Known now = known;
    Map<String, String> all = new TreeMap<>();
    firstSeen.forEach((nodeId, seen) -> {
      if (seen.mayBeOf(now.clusterId())) {
        all.put(nodeId, seen.incarnation());
      }
    });
    all.putAll(now.incarnations());
    return all;
  }
}
