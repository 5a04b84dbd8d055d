package io.quorate.cli.machine;

import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.model.machine.SharedFile;
import io.quorate.proto.admin.ApiJson;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the configuration files of a machine's servers. Afterwards they are the operator's, except
 * for one marked line in each.
 */
record ServerConfigs(MachineFiles files, Machine machine) {
  static final String JOIN_TOKEN = "join.token";
  static final String ADMIN_HASH = "admin.hash";

  private static final String MARK = " # quorate machine renew keeps this line current.";
  private static final Pattern MARKED_LIST =
      Pattern.compile("(?m)(?<=: )\\[.*\\](?=" + Pattern.quote(MARK) + "$)");
  private static final Set<String> MARKED_KEYS = Set.of("nodes", "join.addresses");

  /** Writes the shared files, and the variables that systemd passes to the node. */
  void writeSecrets(SharedConfiguration shared) throws IOException {
    for (SharedFile file : SharedFile.values()) {
      if (shared.containsFiles(file.fileName())) {
        files.write(file.fileName(), shared.getFilesOrThrow(file.fileName()));
      }
    }
    if (machine.has(ServerKind.NODE)) {
      files.writePrivate(
          "node.env",
          SharedFile.ENVIRONMENT.stream()
              .filter(shared::containsEnvironment)
              .map(name ->
                  name
                      + "=\""
                      + shared.getEnvironmentOrThrow(name).replaceAll("[\"\\\\`$]", "\\\\$0")
                      + "\"\n")
              .collect(Collectors.joining()));
    }
  }

  /** Configures the node to found a cluster by itself. */
  void writeFounder(SharedConfiguration shared, String zone) throws IOException {
    Map<String, Object> settings = ofNode(shared, zone);
    settings.put("peers." + machine.name(), machine.at(ServerKind.NODE).advertised());
    settings.put("bootstrap.admin_password_hash_file", ADMIN_HASH);
    // This file is replaced after the founding, so no marker needs to outlive the data.
    settings.put("bootstrap.marker_dir", files.dataDirectory().resolve("founded").toString());
    settings.put("bootstrap.groups", shared.getSettingsOrDefault("bootstrap.groups", "4"));
    write(ServerKind.NODE, settings);
  }

  /** Configures the servers as members. Such a node founds no cluster if it loses its data. */
  void writeMembers(SharedConfiguration shared, String zone, List<String> nodes)
      throws IOException {
    if (machine.has(ServerKind.NODE)) {
      Map<String, Object> settings = ofNode(shared, zone);
      settings.put("join.addresses", seeds(ServerKind.NODE, nodes));
      settings.put("join.token_file", JOIN_TOKEN);
      write(ServerKind.NODE, settings);
    }
    if (machine.has(ServerKind.GATEWAY)) {
      Map<String, Object> settings =
          common(ServerKind.GATEWAY, shared, SharedFile::isSettingOfGateways);
      settings.put("nodes", seeds(ServerKind.GATEWAY, nodes));
      settings.put("upstream_tls.certificate", ServerKind.GATEWAY.certificate());
      settings.put("upstream_tls.private_key", ServerKind.GATEWAY.key());
      settings.put("upstream_tls.ca", SharedFile.AUTHORITIES.fileName());
      write(ServerKind.GATEWAY, settings);
    }
  }

  /** Updates the addresses at which the servers look for the cluster at their next start. */
  void updateSeeds(List<String> nodes) throws IOException {
    for (ServerKind server : machine.servers().keySet()) {
      String before = files.read(server.configuration());
      String after =
          MARKED_LIST
              .matcher(before)
              .replaceAll(Matcher.quoteReplacement(scalar(seeds(server, nodes))));
      if (!after.equals(before)) {
        files.write(server.configuration(), after);
      }
    }
  }

  private List<String> seeds(ServerKind server, List<String> nodes) {
    Set<String> all = new TreeSet<>(nodes);
    if (machine.has(ServerKind.NODE)) {
      String own = machine.at(ServerKind.NODE).advertised();
      all.remove(own);
      if (server == ServerKind.GATEWAY || all.isEmpty()) {
        all.add(own);
      }
    }
    return List.copyOf(all);
  }

  private Map<String, Object> ofNode(SharedConfiguration shared, String zone) {
    Map<String, Object> settings = common(ServerKind.NODE, shared, SharedFile::isSettingOfNodes);
    settings.put("node.id", machine.name());
    settings.put("node.data_dir", files.dataDirectory().toString());
    settings.put("node.advertise", machine.at(ServerKind.NODE).advertised());
    if (!zone.isEmpty()) {
      settings.put("node.zone", zone);
    }
    return settings;
  }

  private Map<String, Object> common(
      ServerKind server, SharedConfiguration shared, Predicate<String> applies) {
    Map<String, Object> settings = new TreeMap<>(shared.getSettingsMap());
    Stream.of(SharedFile.values())
        .filter(file -> shared.containsFiles(file.fileName()))
        .forEach(file -> settings.put(file.setting(), file.fileName()));
    settings.keySet().removeIf(applies.negate());
    settings.put(server + ".listen", machine.at(server).listen());
    settings.put(server + ".metrics_listen", machine.at(server).metrics());
    settings.put("tls.certificate", server.certificate());
    settings.put("tls.private_key", server.key());
    return settings;
  }

  private void write(ServerKind server, Map<String, Object> settings) throws IOException {
    files.write(
        server.configuration(),
        "# You can edit this file. All keys: docs/reference/SETTINGS.md\n" + yaml(settings));
  }

  /** Nests sorted, dotted keys. A YAML library would not write the comments. */
  static String yaml(Map<String, ?> settings) {
    StringBuilder text = new StringBuilder();
    Set<List<String>> sections = new HashSet<>();
    settings.forEach((key, value) -> {
      List<String> path = List.of(key.split("\\.", -1));
      for (int depth = 0; depth < path.size(); depth++) {
        String line = "  ".repeat(depth) + path.get(depth) + ":";
        if (depth == path.size() - 1) {
          text.append(line)
              .append(' ')
              .append(scalar(value))
              .append(MARKED_KEYS.contains(key) ? MARK : "")
              .append('\n');
        } else if (sections.add(path.subList(0, depth + 1))) {
          text.append(line).append('\n');
        }
      }
    });
    return text.toString();
  }

  /** JSON is YAML too. */
  private static String scalar(Object value) {
    return ApiJson.encode(value).toStringUtf8();
  }
}
