package io.quorate.system.simulation;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The nodes and gateways of a run, and the delivery of messages between the nodes. */
final class Cluster {
  static final List<String> NODES = List.of("n1", "n2", "n3");

  private final World world;
  private final FaultRates rates;
  private final SimulatedNetwork network;
  private final Mistake mistake;
  private final boolean movesShards;
  private final boolean usesMapDb;
  private final Map<String, ReferenceGroup> references = new LinkedHashMap<>();
  private final Map<String, SimulatedNode> nodes = new LinkedHashMap<>();
  private final List<SimulatedGateway> gateways = new ArrayList<>();
  private final Catalog catalog;
  private final boolean hasTransactions;
  private final List<String> groupIds;
  private final SerialModel serial;

  Cluster(World world, Mistake mistake, boolean hasTransactions, boolean usesMapDb, Path home) {
    this.hasTransactions = hasTransactions;
    // With three groups, a transaction can have two participants.
    this.groupIds =
        hasTransactions && Math.floorMod(world.seed(), 4) != 0
            ? List.of("g1", "g2", "g3")
            : List.of("g1", "g2");
    this.serial = new SerialModel(world);
    this.world = world;
    this.rates = FaultRates.drawn(world);
    this.movesShards = world.chance(800);
    this.network = new SimulatedNetwork(world, rates);
    this.mistake = mistake;
    this.usesMapDb = usesMapDb;
    groupIds.forEach(group ->
        references.put(
            group, new ReferenceGroup(world, group, other -> reference(other).state(), serial)));
    this.catalog = new Catalog(world, groupIds, hasTransactions);
    for (String id : NODES) {
      nodes.put(id, new SimulatedNode(this, id, home));
    }
    gateways.add(new SimulatedGateway(this, "gw1"));
    gateways.add(new SimulatedGateway(this, "gw2"));
  }

  World world() {
    return world;
  }

  FaultRates rates() {
    return rates;
  }

  SimulatedNetwork network() {
    return network;
  }

  /** Any group but that one. */
  String otherGroup(String groupId) {
    List<String> others = groupIds.stream().filter(other -> !other.equals(groupId)).toList();
    return others.get(others.size() == 1 ? 0 : world.below(others.size()));
  }

  boolean hasTransactions() {
    return hasTransactions;
  }

  SerialModel serial() {
    return serial;
  }

  /** Whether shards go to other groups in this run. */
  boolean movesShards() {
    return movesShards;
  }

  Mistake mistake() {
    return mistake;
  }

  boolean usesMapDb() {
    return usesMapDb;
  }

  Catalog catalog() {
    return catalog;
  }

  List<String> nodeIds() {
    return NODES;
  }

  List<String> groupIds() {
    return groupIds;
  }

  ReferenceGroup reference(String groupId) {
    ReferenceGroup reference = references.get(groupId);
    if (reference == null) {
      throw new IllegalStateException(groupId);
    }
    return reference;
  }

  /** A tenant's current keys, according to the models of the groups that the catalog names. */
  List<ReferenceState.Row> rowsOf(int tenantId) {
    return catalog.routes().stream()
        .filter(route -> route.getKey().tenantId() == tenantId)
        .flatMap(route ->
            reference(route.getValue().groupId())
                .state()
                .at(route.getKey(), "", "", Long.MAX_VALUE)
                .stream())
        .toList();
  }

  boolean hasExpiringKeys() {
    return catalog.routes().stream()
        .anyMatch(
            route -> reference(route.getValue().groupId()).state().hasExpiringKeys(route.getKey()));
  }

  SimulatedNode node(String id) {
    SimulatedNode node = nodes.get(id);
    if (node == null) {
      throw new IllegalStateException(id);
    }
    return node;
  }

  Collection<SimulatedNode> nodes() {
    return nodes.values();
  }

  List<SimulatedGateway> gateways() {
    return gateways;
  }

  /** The replica that leads a group and knows it; null when there is none. */
  @Nullable SimulatedReplica leaderOf(String groupId) {
    for (SimulatedNode node : nodes.values()) {
      SimulatedReplica replica = node.replica(groupId);
      if (replica != null && replica.raft().isLeader()) {
        return replica;
      }
    }
    return null;
  }

  /** Brings a message between nodes late, twice, or never. */
  void deliver(String from, String to, ReplicaMessage message) {
    if (network.loses(from, to)) {
      return;
    }
    int copies = network.duplicates() ? 2 : 1;
    for (int i = 0; i < copies; i++) {
      world.after(network.delayNanos(), node(to).process(), "message", () -> receive(to, message));
    }
  }

  private void receive(String to, ReplicaMessage message) {
    node(to).receive(message);
  }

  /** A node went away: calls to it are lost. */
  void connectionsLost(String nodeId) {
    gateways.forEach(gateway -> gateway.connectionsLost(nodeId));
  }
}
