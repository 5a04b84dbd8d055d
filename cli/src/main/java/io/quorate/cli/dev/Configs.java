package io.quorate.cli.dev;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.quorate.cli.CliException;
import io.quorate.cli.PrivateFiles;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.file.TextFile;
import io.quorate.runtime.settings.YamlText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration files of a dev cluster: written at creation and updated at each start. Their
 * paths are relative, so that the cluster's directory can be moved and copied.
 */
record Configs(DevLayout layout, int cores) {
  private static final int DEFAULT_SHARDS = 16;
  private static final String JOIN = "join";
  private static final String BACKUP = "backup";
  private static final String ARCHIVE_INTERVAL = "archive_interval_ms";
  private static final String REQUIRED = "required";

  /** YAML is read and written through Jackson's tree model. */
  private static final ObjectMapper YAML = new ObjectMapper();

  Configs(DevLayout layout) {
    this(layout, Runtime.getRuntime().availableProcessors());
  }

  /** Writes the files of a new cluster. The gateway's is last and marks the set as complete. */
  void create(Topology topology, String adminPasswordHash) throws IOException {
    ObjectNode peers = YAML.createObjectNode();
    topology.nodes().forEach(node -> peers.put(node.id(), node.address()));
    for (Topology.Service node : topology.nodes()) {
      ObjectNode config = node(topology, node);
      config.set("peers", peers);
      config
          .putObject("bootstrap")
          .put("groups", topology.groups())
          .put("default_shards", DEFAULT_SHARDS)
          .put("admin_password_hash", adminPasswordHash);
      write(layout.config(node.id()), config);
    }
    ObjectNode config = cluster(Topology.GATEWAY);
    listen(config.putObject("gateway"), topology.gateway());
    config.putObject("limits").put("event_loops", eventLoops(topology));
    config.set("nodes", YAML.valueToTree(addresses(topology.nodes())));
    if (topology.tls()) {
      tls(config.putObject("tls"), Topology.GATEWAY);
      mutualTls(config.putObject("upstream_tls"), Topology.GATEWAY);
    }
    write(layout.config(Topology.GATEWAY), config);
  }

  /** Writes the file of a node that joins the cluster with a token. */
  void createJoining(Topology topology, Topology.Service node, String token) throws IOException {
    Path file = layout.home(node.id()).resolve("join.token");
    Files.createDirectories(file.getParent());
    PrivateFiles.write(file, token);
    ObjectNode config = node(topology, node);
    // All nodes must agree on this setting.
    JsonNode backup = load(layout.config(topology.nodes().get(0).id())).path(BACKUP);
    if (backup.has(ARCHIVE_INTERVAL)) {
      config.withObjectProperty(BACKUP).set(ARCHIVE_INTERVAL, backup.get(ARCHIVE_INTERVAL));
    }
    join(config, topology, node);
    config.putObject("bootstrap").put("groups", topology.groups());
    write(layout.config(node.id()), config);
  }

  private static void join(ObjectNode config, Topology topology, Topology.Service node) {
    List<Topology.Service> others = new ArrayList<>(topology.nodes());
    others.removeIf(other -> other.id().equals(node.id()));
    ObjectNode join = config.putObject(JOIN);
    join.set("addresses", YAML.valueToTree(addresses(others)));
    join.put("token_file", "join.token");
  }

  private static List<String> addresses(List<Topology.Service> nodes) {
    return nodes.stream().map(Topology.Service::address).toList();
  }

  private ObjectNode node(Topology topology, Topology.Service node) throws IOException {
    ObjectNode config = cluster(node.id());
    ObjectNode section =
        config
            .putObject("node")
            .put("id", node.id())
            .put("data_dir", relative(node.id(), layout.data(node.id())));
    listen(section, node);
    section.put("event_loops", eventLoops(topology));
    backup(config, node.id());
    if (topology.tls()) {
      mutualTls(config.putObject("tls"), node.id());
    }
    return config;
  }

  private void backup(ObjectNode config, String nodeId) throws IOException {
    Files.createDirectories(layout.backups());
    config
        .putObject(BACKUP)
        .put("directory", relative(nodeId, layout.backups()))
        .put(REQUIRED, "false");
  }

  /**
   * Updates all files with the current node addresses. Absolute paths into the cluster's original
   * directory become relative.
   */
  void update(Topology topology) throws IOException {
    @Nullable Path origin = origin(topology);
    ObjectNode peers = YAML.createObjectNode();
    ArrayNode all = YAML.createArrayNode();
    for (Topology.Service node : topology.nodes()) {
      ObjectNode config = load(layout.config(node.id()));
      String address = config.at("/node/advertise").asText(node.address());
      all.add(address);
      // The peers are the initial nodes, and are fixed for the lifetime of the cluster.
      if (!config.has(JOIN)) {
        peers.put(node.id(), address);
      }
    }
    for (Topology.Service node : topology.nodes()) {
      ObjectNode config = relocated(node.id(), origin);
      listen(config.withObjectProperty("node"), node);
      if (!config.has(BACKUP)) {
        backup(config, node.id());
      }
      config.withObjectProperty(BACKUP).putIfAbsent(REQUIRED, TextNode.valueOf("false"));
      if (config.has(JOIN)) {
        join(config, topology, node);
      } else {
        config.set("peers", peers);
      }
      rewrite(layout.config(node.id()), config);
    }
    ObjectNode config = relocated(Topology.GATEWAY, origin);
    listen(config.withObjectProperty("gateway"), topology.gateway());
    config.set("nodes", all);
    rewrite(layout.config(Topology.GATEWAY), config);
  }

  /** The address at which the gateway serves etcd's API; empty if it does not. */
  Optional<String> etcdAddress() throws IOException {
    return Optional.ofNullable(
        load(layout.config(Topology.GATEWAY)).at("/etcd/listen").textValue());
  }

  /** The ports of all services, including etcd's; empty if there is no cluster yet. */
  Set<Integer> ports() throws IOException {
    Optional<Topology> topology = read();
    if (topology.isEmpty()) {
      return Set.of();
    }
    Stream<Integer> ports =
        topology.get().services().stream()
            .flatMap(service -> Stream.of(service.address(), service.metrics()))
            .map(address -> HostPort.parse(address).port());
    return Stream.concat(ports, etcdPort().stream()).collect(Collectors.toSet());
  }

  private Optional<Integer> etcdPort() throws IOException {
    Optional<String> address = etcdAddress();
    try {
      return address.map(text -> HostPort.parse(text).port());
    } catch (ConfigException _) {
      // An invalid address occupies no port. DevEtcd replaces or rejects it.
      return Optional.empty();
    }
  }

  /** Makes the gateway serve a tenant by etcd's API, without sign-in. */
  void serveEtcd(String address, String tenant) throws IOException {
    ObjectNode config = load(layout.config(Topology.GATEWAY));
    config.withObjectProperty("etcd").put("listen", address).put("anonymous_tenant", tenant);
    rewrite(layout.config(Topology.GATEWAY), config);
  }

  private static void listen(ObjectNode section, Topology.Service service) {
    section.put("listen", service.address()).put("metrics_listen", service.metrics());
  }

  /**
   * Returns the cluster directory that the absolute paths refer to; null if the paths are relative,
   * or were customized and must be kept.
   */
  private @Nullable Path origin(Topology topology) throws IOException {
    for (Topology.Service node : topology.nodes()) {
      Path file = layout.config(node.id());
      ObjectNode config = load(file);
      Path secret = Path.of(text(config, "cluster", "secret_file", file));
      if (secret.isAbsolute()) {
        DevLayout there = new DevLayout(secret.resolveSibling(""));
        Path data = Path.of(text(config, "node", "data_dir", file));
        if (there.secretFile().equals(secret) && there.data(node.id()).equals(data)) {
          return there.directory();
        }
      }
    }
    return null;
  }

  private ObjectNode relocated(String service, @Nullable Path origin) throws IOException {
    ObjectNode config = load(layout.config(service));
    if (origin != null) {
      relocate(config, origin, new DevLayout(origin).home(service));
    }
    return config;
  }

  private static void relocate(ObjectNode section, Path origin, Path home) {
    for (Map.Entry<String, JsonNode> setting : section.properties()) {
      if (setting.getValue() instanceof ObjectNode inner) {
        relocate(inner, origin, home);
      } else if (setting.getValue().asText().startsWith(origin + "/")) {
        Path file = Path.of(setting.getValue().asText());
        setting.setValue(TextNode.valueOf(home.relativize(file).toString()));
      }
    }
  }

  /** Writes the file only if a setting changed, because rewriting drops the user's comments. */
  private static void rewrite(Path file, ObjectNode config) throws IOException {
    if (!load(file).equals(config)) {
      write(file, config);
    }
  }

  /** Reads the topology from the files; empty if there is no cluster yet. */
  Optional<Topology> read() throws IOException {
    Path gatewayFile = layout.config(Topology.GATEWAY);
    if (!Files.exists(gatewayFile)) {
      return Optional.empty();
    }
    List<Topology.Service> nodes = new ArrayList<>();
    int groups = 0;
    for (int i = 1; Files.exists(layout.config("n" + i)); i++) {
      Path file = layout.config("n" + i);
      ObjectNode config = load(file);
      nodes.add(service("n" + i, config, "node", file));
      groups = config.at("/bootstrap/groups").asInt(groups);
    }
    ObjectNode config = load(gatewayFile);
    Topology.Service gateway = service(Topology.GATEWAY, config, "gateway", gatewayFile);
    return Optional.of(new Topology(groups, nodes, gateway, config.has("tls")));
  }

  /**
   * Divides the cores between the processes. More event loops than a process's share only add
   * thread handoffs and split batches.
   */
  private int eventLoops(Topology topology) {
    int processes = topology.nodes().size() + 1;
    return Math.max(1, cores / processes);
  }

  /** Starts a configuration with the {@code cluster} section that all processes share. */
  private ObjectNode cluster(String service) {
    ObjectNode config = YAML.createObjectNode();
    config
        .putObject("cluster")
        .put("name", "dev")
        .put("secret_file", relative(service, layout.secretFile()))
        .put("master_key_file", relative(service, layout.masterKeyFile()));
    return config;
  }

  /** Returns a path relative to the service's directory. */
  private String relative(String service, Path file) {
    return layout.home(service).relativize(file).toString();
  }

  private void mutualTls(ObjectNode section, String service) {
    tls(section, service).put("ca", relative(service, layout.certificates().certificateFile()));
  }

  private ObjectNode tls(ObjectNode section, String service) {
    return section
        .put("certificate", relative(service, layout.certificates().certificate(service)))
        .put("private_key", relative(service, layout.certificates().privateKey(service)));
  }

  private static ObjectNode load(Path file) throws IOException {
    Object loaded;
    try {
      loaded = YamlText.parse(TextFile.read(file));
    } catch (ConfigException e) {
      throw malformed(file, "it " + e.getMessage());
    }
    if (YAML.valueToTree(loaded) instanceof ObjectNode config) {
      return config;
    }
    throw malformed(file, "it is not a YAML mapping");
  }

  private static String text(JsonNode config, String section, String setting, Path file) {
    JsonNode text = config.path(section).path(setting);
    if (text.isTextual()) {
      return text.textValue();
    }
    throw malformed(file, section + "." + setting + " is missing or not a string");
  }

  private static Topology.Service service(String id, JsonNode config, String section, Path file) {
    try {
      return new Topology.Service(
          id,
          HostPort.parse(text(config, section, "listen", file)).toString(),
          HostPort.parse(text(config, section, "metrics_listen", file)).toString());
    } catch (ConfigException e) {
      throw malformed(file, String.valueOf(e.getMessage()));
    }
  }

  private static CliException malformed(Path file, String why) {
    return CliException.error(file + " is not as `quorate dev` wrote it: " + why);
  }

  private static void write(Path file, ObjectNode config) throws IOException {
    Files.createDirectories(file.getParent());
    PrivateFiles.write(file, YamlText.format(YAML.convertValue(config, Map.class)));
  }
}
