package io.quorate.storage.platform.config;

import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.admission.PeerAdmission;
import io.quorate.runtime.discovery.DiscoverySettings;
import io.quorate.runtime.settings.LiveConfig;
import io.quorate.runtime.settings.Secret;
import io.quorate.runtime.settings.Setting;
import io.quorate.runtime.settings.Settings;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Parses a node's configuration file; {@link NodeConfig} documents the values. */
public final class NodeConfigFile {
  /**
   * JRaft checks every 1 to 1.33 timeouts whether it heard from the leader within the last timeout,
   * so it detects a dead leader after 1 to 2.3 timeouts. Writes must resume within two seconds.
   */
  private static final int ELECTION_TIMEOUT_MS = 700;

  /** With a longer interval, history would be compacted before it is archived. */
  private static final long LONGEST_ARCHIVE_INTERVAL_MS = 600_000;

  /** The keys of a storage node, beside {@link Settings#OF_ALL}. */
  public static final List<Setting> SETTINGS =
      List.of(
          Setting.text("node.id", "The node's name in the cluster; it can't be changed"),
          Setting.text("node.data_dir", "Directory of all the node's data"),
          Setting.text(
              "node.store_dir",
              "Existing directory for the replicas' stores, on a second disk or a memory file"
                  + " system; default: they are in `node.data_dir`"),
          Setting.text("node.listen", "Address for gateways, other nodes and direct clients"),
          Setting.text(
              "node.advertise",
              "Address at which others reach the node; default: its entry in `peers`"),
          Setting.text(
              "node.metrics_listen",
              "Address of `/metrics`, `/livez` and `/readyz`, for operators"),
          Setting.threads("node.event_loops", "Event loop threads for network I/O"),
          Setting.number("node.memory_budget_bytes", 0, 0, 1L << 40)
              .means("Heap that the queues and buffers of all groups share; 0: half of the heap"),
          Setting.text(
              "node.zone",
              "Failure domain, such as a data centre; a group's replicas are spread over zones"),
          Setting.text(
              "peers.*",
              "Addresses of the cluster's first nodes, by node id; the same in all of them"),
          Setting.text(
              "founders.ids[]",
              "Instead of `peers`: the ids of the cluster's first nodes; the same in all of them"),
          Setting.text(
              "founders.addresses[]",
              "Where the nodes of `founders.ids` are discovered, each as "
                  + DiscoverySettings.FORMS),
          Setting.text(
              "join.addresses[]",
              "For a new node instead of `peers`: any nodes of the cluster, in the forms of `founders.addresses`"),
          Setting.text("join.token_file", "File with the output of `quorate cluster join-token`"),
          Setting.number("bootstrap.groups", 4, 1, 256)
              .means("Raft groups for data of a new cluster"),
          Setting.number("bootstrap.default_shards", 16, 1, 1 << 14)
              .means("Shards of the tenant `default`, a power of two"),
          Setting.number("bootstrap.replicas", 3, 1, 5)
              .means("Voters of each group of tenants: 1, 3 or 5, if there are that many"),
          Setting.text(
              "bootstrap.admin_password_hash_file",
              "File with the first passwords of `admin`, as `quorate hash-password` prints them: a line for the tenant `system`, and one for `default`."
                  + " Without the second, `default` has no usable password, unless the node listens on loopback"),
          Setting.secret(
              "bootstrap.admin_password_hash", "The password hashes themselves, instead of a file"),
          Setting.text(
              "bootstrap.marker_dir",
              "founded",
              "Directory in which an initial node notes that it has a cluster, so that it founds no other after losing its data."
                  + " Keep it on another disk than `node.data_dir`"),
          Setting.number("raft.election_timeout_ms", ELECTION_TIMEOUT_MS, 100, 60_000)
              .means("Time without a leader after which a replica starts an election"),
          Setting.number("raft.heartbeat_ms", 0, 0, 20_000)
              .means(
                  "Interval of a leader's heartbeats, from 10ms to a third of the election timeout; 0: a quarter of it"),
          Setting.number("raft.batch_bytes", Replication.DEFAULT_BATCH_BYTES, 4 << 10, 4 << 20)
              .means(
                  "Size at which a message to a follower takes no further log entry; at most 2KiB for each millisecond of the election timeout"),
          Setting.number("raft.snapshot_log_bytes", 64L << 20, 1 << 20, 1L << 40)
              .means(
                  "Log growth that triggers a snapshot. After a larger snapshot, the log"
                      + " may grow by that snapshot's size, up to 8 times this value"),
          Setting.number("raft.snapshot_entries", 0, 0, 1L << 40)
              .means("New log entries that trigger a snapshot; 0: no limit")
              .reloadable(),
          Setting.number("raft.snapshot_interval_ms", 0, 0, 365L * 24 * 3_600 * 1_000)
              .means(
                  "Age of the last snapshot that triggers a new one, if there are new entries; 0: no limit")
              .reloadable(),
          Setting.number("raft.history_ms", 600_000, 1_000, 7L * 24 * 3_600 * 1_000)
              .means("How long old versions of keys can be read")
              .reloadable(),
          Setting.number("raft.history_bytes", 2L << 30, 64L << 20, 1L << 40)
              .means(
                  "Space for a group's old versions; beyond it the tenant with the most loses its o"
                      + "ldest. All groups of a node together use at most a quarter of its disk")
              .reloadable(),
          Setting.number("scrub.interval_ms", 24L * 3_600 * 1_000, 0, 365L * 24 * 3_600 * 1_000)
              .means("Pause between two scrubs of a replica's files; 0: only on request")
              .reloadable(),
          Setting.number("scrub.bytes_per_second", 32L << 20, 0, 1L << 40)
              .means("Rate limit of a node's scrubs; 0: no limit")
              .reloadable(),
          Setting.number("repair.max_per_day", 3, 0, 10_000)
              .means("Automatic repairs of each of the node's replicas within 24 hours; 0: none")
              .reloadable(),
          Setting.number("erasure.deadline_ms", 86_400_000, 10_000, 86_400_000)
              .means(
                  "Time within which purged values and tenants leave the files; the same in all nodes"),
          Setting.number("jobs.deadline_ms", 86_400_000, 10_000, 2_592_000_000L)
              .means("How long a job can make no progress before it fails")
              .reloadable(),
          Setting.number("autopilot.replace_after_ms", 900_000, 10_000, 604_800_000)
              .means("How long a replica must be down before the autopilot replaces it")
              .reloadable(),
          Setting.number("autopilot.balance_after_ms", 300_000, 1_000, 604_800_000)
              .means("How long nodes and members must be unchanged before the autopilot balances")
              .reloadable(),
          Setting.number("autopilot.group_bytes", 512L << 20, 1 << 20, 1L << 40)
              .means(
                  "Size of a group's keys and values above which the autopilot moves shards away")
              .reloadable(),
          Setting.number("autopilot.group_operations_per_second", 10_000, 10, 1_000_000_000)
              .means(
                  "Reads and writes of a group, weighted by their work, above which the autopilot moves shards away")
              .reloadable(),
          Setting.number("log.slow_write_ms", 250, 0, 600_000)
              .means(
                  "Writes and syncs that take longer are logged, and the writes counted; 0: none")
              .reloadable(),
          Setting.text("backup.directory", "Backup store of all nodes: a directory that they share")
              .reloadable(),
          Setting.text(
                  "backup.s3.bucket",
                  "Backup store of all nodes: a bucket in S3 or an S3-compatible store")
              .reloadable(),
          Setting.text("backup.s3.prefix", "Prefix of all object names").reloadable(),
          Setting.text("backup.s3.region", "us-east-1", "Region of the bucket").reloadable(),
          Setting.text("backup.s3.endpoint", "URL of a store that is not Amazon's").reloadable(),
          Setting.text(
                  "backup.s3.allowed_endpoints[]",
                  "Hosts that `backup.s3.endpoint` can have, such as `s3.example`; default: any")
              .reloadable(),
          Setting.text(
                  "backup.s3.addressing",
                  "auto",
                  "Where requests name the bucket: `path` or `virtual_host`; `auto` is `path` with an endpoint")
              .reloadable(),
          Setting.text("backup.s3.ca", "PEM file that the store's certificate is verified with")
              .reloadable(),
          Setting.text(
                  "backup.key_file",
                  "File with the key that encrypts backups; default: the cluster's master key")
              .reloadable(),
          Setting.secret(
                  "backup.key_command",
                  "Shell command that prints the backup key at start; instead of `backup.key_file`")
              .reloadable(),
          Setting.flag(
              "backup.read_only",
              "Restore from the store, but never change it: no backups, no archive, no deletions. `quorate init --rehearse` sets it"),
          Setting.number("backup.bytes_per_second", 0, 0, 1L << 40)
              .means("Rate limit of a node's backups; 0: no limit")
              .reloadable(),
          Setting.number("backup.archive_interval_ms", 60_000, 0, LONGEST_ARCHIVE_INTERVAL_MS)
              .means(
                  "How often changes are archived in the store, for point-in-time restores; 0: never")
              .reloadable(),
          Setting.text(
                  "backup.default_schedule",
                  "true",
                  "Whether a cluster that has a store, and has never had a schedule, gets one with a tested backup each night")
              .reloadable(),
          Setting.text(
                  "backup.required",
                  "true",
                  "Whether the cluster makes its first backup without waiting for the schedule, and health reports a missing one. `quorate dev` turns it off")
              .reloadable(),
          Setting.number("backup.owner_restores", 3, 0, 1_000)
              .means("Restored tenants that a tenant's owners can have at a time")
              .reloadable(),
          Setting.number("backup.parallel_jobs", 4, 1, 64)
              .means("Scheduled backups start while fewer backups and restores than this run")
              .reloadable(),
          Setting.text(
                  "authority.key_file",
                  "PEM file with the key of an authority in `tls.ca`, with which the node issues certificates to machines. Read again when it changes")
              .reloadable(),
          Setting.number(
                  "authority.certificate_lifetime_ms", 90 * 86_400_000L, 60_000, 365 * 86_400_000L)
              .means("Lifetime of these certificates, which machines renew after a third of it")
              .reloadable(),
          Setting.text(
                  "authority.gateway_hosts[]",
                  "Further names and addresses in all gateways' certificates, such as a load balancer's")
              .reloadable(),
          Setting.text(
              "tls.ca",
              "PEM file that certificates of gateways and other nodes are verified with. Read again"
                  + " when it changes"));

  private NodeConfigFile() {}

  /** Reads a configuration file; environment variables override it. */
  public static NodeConfig read(Path file, Map<String, String> environment) {
    return Settings.read(file, environment, SETTINGS, NodeConfigFile::config);
  }

  /** Reads the configuration file of a node that starts. It can be reloaded later. */
  public static LiveConfig<NodeConfig> open(Path file, Map<String, String> environment) {
    return LiveConfig.open(file, environment, SETTINGS, NodeConfigFile::configOfServer);
  }

  /** Other commands need no master key, so that they can read the unencrypted backups of a node. */
  private static NodeConfig configOfServer(Settings settings) {
    NodeConfig config = config(settings);
    if (config.cluster().masterKeys().keys().isEmpty()) {
      throw new ConfigException(
          "cluster.master_key_file is missing: a node needs a master key to encrypt backups and"
              + " signing keys. If the cluster has none, create one with `openssl rand -base64 32 >"
              + " master.key`, and give that file to all gateways first, and then to all nodes");
    }
    return config;
  }

  /**
   * Reads only addresses and credentials. Other settings may be missing, because a shell in a
   * node's container lacks the variables that the start script sets.
   */
  public static NodeAccess readAccess(Path file, Map<String, String> environment) {
    return Settings.read(file, environment, SETTINGS, NodeConfigFile::access);
  }

  private static NodeAccess access(Settings settings) {
    Stream<HostPort> peers = settings.addresses("peers").values().stream();
    return new NodeAccess(
        settings.required("node.id"),
        Stream.concat(Stream.of(advertised(settings)), peers).distinct().toList(),
        Stream.of("founders.addresses", "join.addresses")
            .flatMap(key -> DiscoverySettings.sources(settings, key).stream())
            .toList(),
        settings.text("cluster.name").orElse(""),
        settings.clusterSecret(),
        settings.tls("tls", true));
  }

  private static HostPort advertised(Settings settings) {
    return settings.text("node.advertise").isPresent()
        ? settings.address("node.advertise")
        : settings
            .addresses("peers")
            .getOrDefault(settings.required("node.id"), settings.address("node.listen"));
  }

  private static NodeConfig config(Settings settings) {
    HostPort listen = settings.address("node.listen");
    String id = settings.required("node.id");
    SortedMap<String, HostPort> peers = settings.addresses("peers");
    MasterKeySource masterKeys = settings.masterKeys();
    return new NodeConfig(
        new NodeConfig.Cluster(
            settings.required("cluster.name"),
            settings.clusterSecret(),
            masterKeys,
            settings.maxCatalogAgeMs(),
            settings.flag(PeerAdmission.SETTING)),
        new NodeConfig.Node(
            id,
            settings.path("node.data_dir"),
            optionalPath(settings, "node.store_dir"),
            listen,
            advertised(settings),
            settings.address("node.metrics_listen"),
            settings.integer("node.event_loops"),
            settings.text("node.zone").orElse(""),
            settings.number("node.memory_budget_bytes"),
            settings.number("log.slow_write_ms")),
        peers,
        Founders.read(settings, advertised(settings)),
        settings.text("join.addresses").isEmpty()
            ? Optional.empty()
            : Optional.of(
                new NodeConfig.Join(
                    DiscoverySettings.sources(settings, "join.addresses"),
                    settings.secret("join.token_file", 1))),
        bootstrap(settings, listen),
        new NodeConfig.Raft(
            settings.integer("raft.election_timeout_ms"),
            settings.number("raft.snapshot_log_bytes"),
            settings.number("raft.history_ms"),
            settings.number("raft.history_bytes"),
            settings.number("raft.snapshot_entries"),
            settings.number("raft.snapshot_interval_ms"),
            Replication.read(settings)),
        settings.tls("tls", true),
        settings.flag("plaintext"),
        backup(settings, masterKeys),
        new NodeConfig.Integrity(
            settings.number("scrub.interval_ms"),
            settings.number("scrub.bytes_per_second"),
            settings.integer("repair.max_per_day"),
            settings.number("erasure.deadline_ms")),
        new NodeConfig.Controller(
            settings.integer("backup.parallel_jobs"),
            settings.number("jobs.deadline_ms"),
            settings.number("autopilot.replace_after_ms"),
            settings.number("autopilot.balance_after_ms"),
            settings.number("autopilot.group_bytes"),
            settings.number("autopilot.group_operations_per_second")),
        AuthorityConfig.read(settings, SETTINGS),
        settings.inForce());
  }

  /** The environment can't remove a key of the file, but can set it to empty. */
  private static Optional<Path> optionalPath(Settings settings, String key) {
    return settings.text(key).filter(text -> !text.isBlank()).map(_ -> settings.path(key));
  }

  private static BackupConfig backup(Settings settings, MasterKeySource masterKeys) {
    return new BackupConfig(
        optionalPath(settings, "backup.directory"),
        settings.text("backup.s3.bucket").map(name -> bucket(name, settings)),
        backupKeys(settings, masterKeys),
        settings.number("backup.archive_interval_ms"),
        settings.integer("backup.owner_restores"),
        settings.number("backup.bytes_per_second"),
        settings.flag("backup.read_only"),
        settings.flag("backup.default_schedule"),
        settings.flag("backup.required"));
  }

  private static BackupConfig.S3Bucket bucket(String name, Settings settings) {
    return new BackupConfig.S3Bucket(
        name,
        settings.text("backup.s3.prefix").orElse(""),
        settings.required("backup.s3.region"),
        settings.text("backup.s3.endpoint").map(text -> endpoint(text, settings)),
        settings.text("backup.s3.ca").map(_ -> settings.file("backup.s3.ca")),
        addressing(settings.required("backup.s3.addressing")));
  }

  private static BackupConfig.Addressing addressing(String text) {
    return switch (text) {
      case "auto" -> BackupConfig.Addressing.AUTO;
      case "path" -> BackupConfig.Addressing.PATH;
      case "virtual_host" -> BackupConfig.Addressing.VIRTUAL_HOST;
      default ->
          throw new ConfigException(
              "backup.s3.addressing is \"" + text + "\"; it must be auto, path or virtual_host");
    };
  }

  private static MasterKeySource backupKeys(Settings settings, MasterKeySource masterKeys) {
    Optional<String> command = settings.text("backup.key_command");
    if (settings.text("backup.key_file").isEmpty()) {
      return command.isPresent() ? settings.keyCommand("backup.key_command") : masterKeys;
    }
    if (command.isPresent()) {
      throw new ConfigException("set either backup.key_file or backup.key_command");
    }
    return settings.keyFile("backup.key_file");
  }

  private static URI endpoint(String text, Settings settings) {
    List<String> allowedHosts = settings.list("backup.s3.allowed_endpoints");
    try {
      URI endpoint = new URI(text);
      if (endpoint.getHost() != null && String.valueOf(endpoint.getScheme()).matches("https?")) {
        if (!allowedHosts.isEmpty() && !allowedHosts.contains(endpoint.getHost())) {
          throw new ConfigException(
              "backup.s3.endpoint is forbidden: backup.s3.allowed_endpoints lacks "
                  + endpoint.getHost());
        }
        return endpoint;
      }
    } catch (URISyntaxException e) {
      throw new ConfigException("backup.s3.endpoint is not a URL: " + e.getMessage(), e);
    }
    throw new ConfigException(
        "backup.s3.endpoint is \"" + text + "\"; it must be like https://s3.example.org");
  }

  private static NodeConfig.Bootstrap bootstrap(Settings settings, HostPort listen) {
    List<Secret> hashes =
        passwordHash(settings).stream()
            .flatMap(lines -> Stream.of(lines.reveal().strip().split("\\s+", -1)))
            .map(Secret::new)
            .toList();
    return new NodeConfig.Bootstrap(
        settings.integer("bootstrap.groups"),
        settings.integer("bootstrap.default_shards"),
        settings.integer("bootstrap.replicas"),
        // A development cluster has one password for both tenants.
        hashes.size() == 1 && listen.isLoopback()
            ? List.of(hashes.getFirst(), hashes.getFirst())
            : hashes,
        settings.path("bootstrap.marker_dir"));
  }

  private static Optional<Secret> passwordHash(Settings settings) {
    String file = "bootstrap.admin_password_hash_file";
    return settings.text(file).isPresent()
        ? Optional.of(settings.secret(file, 1))
        : settings.text("bootstrap.admin_password_hash").map(Secret::new);
  }
}
