package io.quorate.storage.platform.identity;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The persistent identity of a node, kept in its data directory.
 *
 * @param incarnation a random id created with the directory: a wiped node gets a new one, so that
 *     it can't vote under its old name
 * @param clusterId empty until the first catalog was seen
 * @param replicas the groups with a replica created here, and their initial voters. A listed
 *     replica without a log has lost it, and must not start as if it were new
 * @param joined replicas that were added to an existing group, with the catalog's epoch then
 * @param peers incarnations of the nodes as the catalog recorded them, or of the founders before
 *     there is one. Kept here since a wiped peer must not vote even before the catalog can be read
 * @param addresses of all nodes as the catalog last had them. The configuration may lack nodes that
 *     joined later and are needed for the quorum of the catalog
 * @param leftEpoch the catalog's epoch when a replica was last deleted here since it had left its
 *     group; 0: none was
 * @param removedGroups the groups that were removed last, each with the epoch of a catalog that
 *     said so. A recovered catalog may have lost that
 * @param deletedTerms the last Raft term of each replica that was deleted here. The group's next
 *     replica starts in it, and so follows no leader that the deleted one knew to be deposed
 */
public record NodeIdentity(
    String nodeId,
    String incarnation,
    String clusterName,
    String clusterId,
    SortedMap<String, List<String>> replicas,
    SortedMap<String, Long> joined,
    SortedMap<String, String> peers,
    SortedMap<String, String> addresses,
    long leftEpoch,
    SortedMap<String, Long> removedGroups,
    SortedMap<String, Long> deletedTerms) {
  /** A recovered catalog is not expected to lack more removals. */
  private static final int KEPT_REMOVALS = 100;

  public NodeIdentity {
    replicas = new TreeMap<>(replicas);
    joined = new TreeMap<>(joined);
    peers = new TreeMap<>(peers);
    addresses = new TreeMap<>(addresses);
    removedGroups = new TreeMap<>(removedGroups);
    deletedTerms = new TreeMap<>(deletedTerms);
  }

  static NodeIdentity fresh(String nodeId, String clusterName) {
    String incarnation = UUID.randomUUID().toString();
    return new NodeIdentity(
        nodeId,
        incarnation,
        clusterName,
        "",
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        0,
        new TreeMap<>(),
        new TreeMap<>());
  }

  /**
   * @param joinedEpoch 0 for a replica that the group began with
   */
  NodeIdentity withReplica(String groupId, List<String> voters, long joinedEpoch) {
    NodeIdentity next = withoutReplica(groupId);
    next.replicas.put(groupId, List.copyOf(voters));
    if (joinedEpoch > 0) {
      next.joined.put(groupId, joinedEpoch);
    }
    return next;
  }

  NodeIdentity withoutReplica(String groupId) {
    NodeIdentity next = withCatalog(clusterId, peers, addresses);
    next.replicas.remove(groupId);
    next.joined.remove(groupId);
    return next;
  }

  NodeIdentity withDeletedTerm(String groupId, long term) {
    NodeIdentity next = withLeftEpoch(leftEpoch);
    next.deletedTerms.put(groupId, term);
    return next;
  }

  NodeIdentity withLeftEpoch(long epoch) {
    return new NodeIdentity(
        nodeId,
        incarnation,
        clusterName,
        clusterId,
        replicas,
        joined,
        peers,
        addresses,
        epoch,
        removedGroups,
        deletedTerms);
  }

  /** Adds a catalog's removals, and drops those of groups that it has put to use again. */
  NodeIdentity withRemovalsOf(CatalogView view) {
    NodeIdentity next = withLeftEpoch(leftEpoch);
    List<String> removed = view.getCluster().getRemovedGroupsList();
    List<String> last =
        removed.subList(Math.max(0, removed.size() - KEPT_REMOVALS), removed.size());
    Map<String, Long> lost = removalsLostBy(view);
    next.removedGroups
        .entrySet()
        .removeIf(one ->
            one.getValue() < view.getEpoch()
                && !last.contains(one.getKey())
                && !lost.containsKey(one.getKey()));
    last.forEach(groupId -> next.removedGroups.putIfAbsent(groupId, view.getEpoch()));
    next.deletedTerms.keySet().removeAll(last);
    return next;
  }

  /** The {@link #removedGroups} that a catalog lists because it went back to an earlier epoch. */
  public Map<String, Long> removalsLostBy(CatalogView view) {
    Map<String, Long> lost = new TreeMap<>();
    for (GroupRecord group : view.getGroupsList()) {
      long removedEpoch = removedGroups.getOrDefault(group.getGroupId(), 0L);
      if (group.getKnownEpoch() != 0 && group.getKnownEpoch() < removedEpoch) {
        lost.put(group.getGroupId(), removedEpoch);
      }
    }
    return lost;
  }

  /**
   * Whether a catalog of this epoch may open a replica here. A stale catalog, from a partitioned
   * node, may list this node in a group that it has since left: a new replica would vote without
   * the entries that the old one acknowledged.
   */
  public boolean mayOpen(String groupId, long epoch) {
    return epoch >= leftEpoch || replicas.containsKey(groupId);
  }

  /** Whether this directory has never taken part in a cluster, or in the founding of one. */
  public boolean isEmpty() {
    return clusterId.isEmpty() && peers.isEmpty() && replicas.isEmpty();
  }

  /** Whether a catalog can be that of this directory's cluster. An empty one can join any. */
  public boolean mayFollow(CatalogView view) {
    return clusterId.isEmpty()
        ? isEmpty() || (isListedIn(view) && !isReplacedIn(view))
        : clusterId.equals(view.getCluster().getClusterId());
  }

  /** Whether a catalog has this node with this data directory. */
  public boolean isRecordedIn(CatalogView view) {
    return view.getNodesList().stream()
        .anyMatch(
            node -> node.getNodeId().equals(nodeId) && node.getIncarnation().equals(incarnation));
  }

  /** Whether a catalog has a node with this id. */
  public boolean isListedIn(CatalogView view) {
    return view.getNodesList().stream().anyMatch(node -> node.getNodeId().equals(nodeId));
  }

  /**
   * Whether a catalog that went back may have lost this node's join. Unlike a node that was drained
   * and removed, this one has replicas, which may be the only current ones.
   */
  public boolean isForgottenBy(CatalogView view) {
    return view.getCluster().getRecoveredAtMs() > 0 && !replicas.isEmpty() && !isListedIn(view);
  }

  /** Whether the last catalog that was seen had this node with another data directory. */
  public boolean isReplaced() {
    return !peers.getOrDefault(nodeId, incarnation).equals(incarnation);
  }

  /** Whether a catalog has this node with another data directory. */
  public boolean isReplacedIn(CatalogView view) {
    return view.getNodesList().stream()
        .filter(node -> node.getNodeId().equals(nodeId) && !node.getIncarnation().isEmpty())
        .anyMatch(node -> !node.getIncarnation().equals(incarnation));
  }

  NodeIdentity withCatalog(
      String knownClusterId,
      SortedMap<String, String> knownPeers,
      SortedMap<String, String> knownAddresses) {
    return new NodeIdentity(
        nodeId,
        incarnation,
        clusterName,
        knownClusterId,
        replicas,
        joined,
        knownPeers,
        knownAddresses,
        leftEpoch,
        removedGroups,
        deletedTerms);
  }
}
