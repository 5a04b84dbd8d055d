package io.quorate.storage.platform.config;

import io.quorate.model.machine.MachineNames;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.tls.TlsFiles;
import io.quorate.runtime.discovery.NodeSource;
import io.quorate.runtime.settings.Reloadable;
import io.quorate.runtime.settings.Secret;
import io.quorate.storage.platform.memory.MemoryBudget;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The configuration of a storage node. Durations are milliseconds, sizes are bytes, paths are
 * absolute.
 *
 * @param peers the addresses of the cluster's initial nodes by node id, this one included; none for
 *     a node that joins or discovers them
 * @param founders the initial nodes, if their addresses are discovered
 * @param join how this node joins an existing cluster
 * @param tls if set, the port requires a client certificate signed by the CA
 * @param plaintext whether connections to other machines are allowed without TLS
 * @param authority present if this node issues certificates
 * @param settings the effective settings by key, for display
 */
public record NodeConfig(
    Cluster cluster,
    Node node,
    SortedMap<String, HostPort> peers,
    Optional<Founders> founders,
    Optional<Join> join,
    Bootstrap bootstrap,
    Raft raft,
    Optional<TlsFiles> tls,
    boolean plaintext,
    BackupConfig backup,
    Integrity integrity,
    Controller controller,
    Optional<AuthorityConfig> authority,
    Map<String, String> settings)
    implements Reloadable<NodeConfig> {

  /**
   * The cluster that the node belongs to.
   *
   * @param secret authenticates nodes and gateways when there are no client certificates
   * @param masterKeys the keys that encrypt secrets in the catalog
   * @param maxCatalogAgeMs above which direct clients are rejected
   */
  public record Cluster(
      String name,
      Secret secret,
      MasterKeySource masterKeys,
      long maxCatalogAgeMs,
      boolean admitsUnknownMachines) {
    public Cluster {
      requireName("cluster.name", name);
    }
  }

  /**
   * This node.
   *
   * @param storeDir holds the replicas' stores; empty: the data directory does
   * @param listen the bind address of the gRPC port
   * @param advertise the address at which others reach it; default: its entry in {@code peers}
   * @param eventLoops network I/O threads; default: the number of cores
   * @param zone the failure domain, such as a data centre: replicas of a group are spread over
   *     zones; empty: not set
   * @param memoryBudgetBytes the heap that queues and buffers may take; 0: half of the heap
   * @param slowWriteMs writes and syncs that take this long are logged; 0: none
   */
  public record Node(
      String id,
      Path dataDir,
      Optional<Path> storeDir,
      HostPort listen,
      HostPort advertise,
      HostPort metricsListen,
      int eventLoops,
      String zone,
      long memoryBudgetBytes,
      long slowWriteMs) {
    public Node {
      requireName("node.id", id);
      long most = Runtime.getRuntime().maxMemory() / 4 * 3;
      if (memoryBudgetBytes != 0
          && (memoryBudgetBytes < MemoryBudget.MIN_BYTES || memoryBudgetBytes > most)) {
        throw new ConfigException(
            ("node.memory_budget_bytes is %s; it must be 0, or from %s to %s, which is three"
                    + " quarters of the heap. For a larger budget, raise -Xmx in QUORATE_NODE_OPTS")
                .formatted(memoryBudgetBytes, MemoryBudget.MIN_BYTES, most));
      }
    }
  }

  /**
   * Settings for joining an existing cluster, needed only once.
   *
   * @param addresses of any of the cluster's nodes
   * @param token from {@code quorate cluster join-token}
   */
  public record Join(List<NodeSource> addresses, Secret token) {
    public Join {
      addresses = List.copyOf(addresses);
    }
  }

  /**
   * Settings for the bootstrap of a new cluster. Later starts only write the marker.
   *
   * @param groups data groups {@code g1..gN}, in addition to {@code meta}
   * @param defaultShards shards of the tenant {@code default}, a power of two
   * @param replicas voters of a data group, if there are enough nodes: 1, 3 or 5
   * @param adminPasswordHashes Argon2id in PHC form: for the tenant {@code system}, and optionally
   *     for {@code default}
   * @param markerDir has a file for each initial node that has had a cluster
   */
  public record Bootstrap(
      int groups,
      int defaultShards,
      int replicas,
      List<Secret> adminPasswordHashes,
      Path markerDir) {
    public Bootstrap {
      adminPasswordHashes = List.copyOf(adminPasswordHashes);
      if (Integer.bitCount(defaultShards) != 1) {
        throw new ConfigException("bootstrap.default_shards must be a power of two");
      }
      if (adminPasswordHashes.size() > 2
          || adminPasswordHashes.stream().anyMatch(hash -> !hash.reveal().startsWith("$argon2"))) {
        throw new ConfigException(
            "bootstrap.admin_password_hash is not an Argon2 hash, or two of them; create one with `quorate"
                + " hash-password`");
      }
      if (replicas != 1 && replicas != 3 && replicas != 5) {
        throw new ConfigException("bootstrap.replicas must be 1, 3 or 5, not " + replicas);
      }
    }
  }

  /**
   * Raft, snapshot and history settings of replicas.
   *
   * @param snapshotLogBytes a replica makes a snapshot when its log has grown by this much
   * @param historyMs how long old versions stay readable
   * @param historyBytes how much space the old versions of a group take at most
   * @param snapshotEntries log entries that trigger a snapshot; 0: no limit
   * @param snapshotIntervalMs time that triggers a snapshot, if there are new entries; 0: never
   */
  public record Raft(
      int electionTimeoutMs,
      long snapshotLogBytes,
      long historyMs,
      long historyBytes,
      long snapshotEntries,
      long snapshotIntervalMs,
      Replication replication) {}

  /**
   * How damage to the node's files is found and repaired, and when purged data leaves them.
   *
   * @param scrubIntervalMs the pause between two scrubs of a replica; 0: only on request
   * @param scrubBytesPerSecond 0: no limit
   * @param repairsPerDay automatic repairs of each replica; 0: none
   */
  public record Integrity(
      long scrubIntervalMs, long scrubBytesPerSecond, int repairsPerDay, long erasureDeadlineMs) {}

  /** The settings that apply while this node leads {@code meta}. */
  public record Controller(
      int parallelBackups,
      long jobDeadlineMs,
      long replaceAfterMs,
      long balanceAfterMs,
      long groupBytes,
      long groupOperationsPerSecond) {}

  public NodeConfig {
    peers = new TreeMap<>(peers);
    peers.keySet().forEach(id -> requireName("a node id in peers", id));
    founders.ifPresent(
        all -> all.ids().forEach(id -> requireName("a node id in founders.ids", id)));
    if (Stream.of(!peers.isEmpty(), founders.isPresent(), join.isPresent())
            .filter(isSet -> isSet)
            .count()
        != 1) {
      throw new ConfigException(
          "set either peers or founders, the cluster's initial nodes, or join, for a new node of a cluster that exists");
    }
    if (tls.isEmpty() && !plaintext) {
      requireLoopback("node.listen", node.listen());
      requireLoopback("node.metrics_listen", node.metricsListen());
    }
  }

  @Override
  public NodeConfig reloadedFrom(NodeConfig next, Map<String, String> shown) {
    // Without a key of their own, backups use the master key, which only a restart replaces.
    boolean usesMasterKeys = next.backup.keys().equals(next.cluster.masterKeys());
    if (usesMasterKeys
        && !next.cluster.masterKeys().keyIds().equals(cluster.masterKeys().keyIds())
        && !(backup.hasSameStoreAs(next.backup) && backup.keys().equals(cluster.masterKeys()))) {
      throw new ConfigException(
          "the new backup settings rely on another master key, which only a restart applies; restart the node");
    }
    return new NodeConfig(
        cluster,
        new Node(
            node.id,
            node.dataDir,
            node.storeDir,
            node.listen,
            node.advertise,
            node.metricsListen,
            node.eventLoops,
            node.zone,
            node.memoryBudgetBytes,
            next.node.slowWriteMs),
        peers,
        founders,
        join,
        bootstrap,
        new Raft(
            raft.electionTimeoutMs,
            raft.snapshotLogBytes,
            next.raft.historyMs,
            next.raft.historyBytes,
            next.raft.snapshotEntries,
            next.raft.snapshotIntervalMs,
            raft.replication),
        tls,
        plaintext,
        usesMasterKeys ? next.backup.withKeys(cluster.masterKeys()) : next.backup,
        new Integrity(
            next.integrity.scrubIntervalMs,
            next.integrity.scrubBytesPerSecond,
            next.integrity.repairsPerDay,
            integrity.erasureDeadlineMs),
        next.controller,
        next.authority,
        shown);
  }

  /**
   * Fails if this node would bootstrap a cluster without an admin password.
   *
   * @param clusterId of the cluster that the node belongs to; empty when it has none yet
   */
  public void requireSignIn(String clusterId) {
    if (clusterId.isEmpty()
        && bootstrap.adminPasswordHashes().isEmpty()
        && metaMembers().contains(node.id())) {
      throw new ConfigException(
          "a new cluster needs a first password: write one to a file, run"
              + " `quorate hash-password --password-file FILE > HASH`, and set"
              + " bootstrap.admin_password_hash_file to HASH in the configuration of every node");
    }
  }

  /** Whether the metrics port uses TLS, like every port that other machines can reach. */
  public boolean metricsTls() {
    return tls.isPresent() && !plaintext && !node.metricsListen().isLoopback();
  }

  private static void requireLoopback(String key, HostPort address) {
    if (!address.isLoopback()) {
      throw new ConfigException(
          ("%s is %s, which other machines can reach, so it requires TLS: add a tls section, or set"
                  + " plaintext: true if the network is trusted")
              .formatted(key, address));
    }
  }

  /** The ids of the cluster's initial nodes, ascending; none for a node that joins. */
  public List<String> initialNodes() {
    return founders.map(Founders::ids).orElseGet(() -> List.copyOf(peers.keySet()));
  }

  /**
   * Whether this node has to find out which nodes are where. A plain list in join is only called.
   */
  public boolean discovers() {
    return founders.isPresent() || sources().stream().anyMatch(source -> source.fixed().isEmpty());
  }

  /** Where this node discovers others; nowhere if it has {@code peers}. */
  public List<NodeSource> sources() {
    return founders.map(Founders::addresses).or(() -> join.map(Join::addresses)).orElse(List.of());
  }

  /**
   * The voters of group {@code meta} before there is a catalog: the first five of the initial nodes
   * by name, or the first three when there are fewer than five; all nodes compute the same.
   */
  public List<String> metaMembers() {
    List<String> sorted = initialNodes();
    int members = sorted.size() >= 5 ? 5 : Math.min(3, sorted.size());
    return List.copyOf(sorted.subList(0, members));
  }

  private static void requireName(String key, String value) {
    if (!MachineNames.isName(value)) {
      throw new ConfigException(
          "%s is \"%s\"; it must be 1 to 32 lower-case letters, digits and dashes, a letter first"
              .formatted(key, value));
    }
  }
}
