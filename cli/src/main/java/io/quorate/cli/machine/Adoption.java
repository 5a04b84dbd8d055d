package io.quorate.cli.machine;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.certs.CertificateRow;
import io.quorate.cli.certs.PemFiles;
import io.quorate.cli.machine.MachineState.Origin;
import io.quorate.cli.machine.MachineState.Stage;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.machine.SharedFile;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.file.TextFile;
import io.quorate.runtime.settings.YamlText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Takes over the certificates of servers that were installed by hand. They keep running, and keep
 * their settings and secrets.
 */
record Adoption(Shell shell, MachineFiles files) {
  /** Describes the servers that run, from their configuration files and certificates. */
  Machine describe(MachineOptions options, List<String> gateways)
      throws IOException, InterruptedException {
    Map<ServerKind, Machine.Addresses> servers = new EnumMap<>(ServerKind.class);
    Set<String> hosts = new TreeSet<>(options.hosts);
    String nodeId = null;
    for (ServerKind server : ServerKind.values()) {
      if (ServerUnits.isActive(server)) {
        Map<String, String> settings = settings(files, server);
        requireUsualFiles(server, settings);
        nodeId = settings.getOrDefault("node.id", nodeId);
        hosts.addAll(
            CertificateRow.hosts(PemFiles.certificates(files.path(server.certificate())).get(0)));
        String listen = required(server, settings, server + ".listen");
        HostPort advertised =
            HostPort.parse(
                settings.getOrDefault(
                    "node.advertise", settings.getOrDefault("peers." + nodeId, listen)));
        if (HostPort.isWildcard(advertised.host())) {
          advertised =
              new HostPort(
                  options.address == null ? MachineOptions.ownAddress(gateways) : options.address,
                  advertised.port());
        }
        servers.put(
            server,
            new Machine.Addresses(
                advertised.toString(),
                listen,
                required(server, settings, server + ".metrics_listen")));
      }
    }
    if (servers.isEmpty()) {
      throw CliException.conflict(
          "no server runs on this machine; start its servers, or leave out --adopt");
    }
    return new Machine(nodeId == null ? options.name() : nodeId, List.copyOf(hosts), servers);
  }

  /** Renewals replace these files, so a server that reads others would expire unnoticed. */
  private void requireUsualFiles(ServerKind server, Map<String, String> settings) {
    String section = server == ServerKind.NODE ? "tls" : "upstream_tls";
    Map<String, String> expected =
        new TreeMap<>(Map.of(section + ".ca", SharedFile.AUTHORITIES.fileName()));
    for (String own : List.of("tls", section)) {
      expected.put(own + ".certificate", server.certificate());
      expected.put(own + ".private_key", server.key());
    }
    expected.forEach((key, name) -> {
      if (!files.path(required(server, settings, key)).normalize().equals(files.path(name))) {
        throw CliException.conflict(
            "%s in %s must be %s, which the cluster will renew; move the file there, and restart the %s"
                .formatted(key, server.configuration(), files.path(name), server));
      }
    });
  }

  private String required(ServerKind server, Map<String, String> settings, String key) {
    return Optional.ofNullable(settings.get(key))
        .orElseThrow(() ->
            CliException.conflict(
                "--adopt needs %s in %s".formatted(key, files.path(server.configuration()))));
  }

  /** A server's file, by dotted key. */
  static Map<String, String> settings(MachineFiles files, ServerKind server) throws IOException {
    return flatten(files.read(server.configuration()));
  }

  private static Map<String, String> flatten(String yaml) {
    Map<String, String> settings = new TreeMap<>();
    flatten("", YamlText.parse(yaml), settings);
    return settings;
  }

  private static void flatten(String key, @Nullable Object value, Map<String, String> into) {
    if (value instanceof Map<?, ?> section) {
      section.forEach(
          (name, inner) -> flatten((key.isEmpty() ? "" : key + ".") + name, inner, into));
    } else if (value != null) {
      into.put(key, value.toString());
    }
  }

  /** Lets the node issue certificates from its next reload or start. */
  void addAuthority(String key, Map<String, String> sharedSettings) throws IOException {
    var _ = MachineAuthority.parse(files.read(SharedFile.AUTHORITIES.fileName()), key);
    Map<String, String> wanted = new TreeMap<>(sharedSettings);
    wanted.put(SharedFile.AUTHORITY_KEY.setting(), SharedFile.AUTHORITY_KEY.fileName());
    String before = files.read(ServerKind.NODE.configuration());
    files.write(SharedFile.AUTHORITY_KEY.fileName(), key);
    if (!flatten(before).containsKey(SharedFile.AUTHORITY_KEY.setting())) {
      wanted.keySet().removeIf(setting -> !setting.startsWith("authority."));
      String after = before.stripTrailing() + "\n" + ServerConfigs.yaml(wanted);
      try {
        YamlText.parse(after);
      } catch (ConfigException e) {
        throw new CliException(
            ExitCode.ERROR,
            "can't extend %s; set authority.key_file to ca.key there, and repeat this command"
                .formatted(files.path(ServerKind.NODE.configuration())),
            e);
      }
      files.write(ServerKind.NODE.configuration(), after);
    }
  }

  /** {@code quorate init --adopt}. */
  void registerFirst(MachineOptions options, @Nullable Path authority, Path recoveryFile)
      throws IOException, InterruptedException {
    shell.say("Checking this machine...");
    Optional<MachineState> earlier = MachineState.read(files);
    if (earlier.filter(MachineState::isWritingFiles).isPresent()
        && (files.journal().foreignPath().isEmpty()
            || (earlier.get().origin() == Origin.RECOVER
                && earlier.get().stage() == Stage.FOUNDED))) {
      throw CliException.conflict(
          earlier.get().origin().command
              + " has begun to set up this machine; repeat that command");
    }
    Machine machine = describe(options, List.of());
    if (!machine.has(ServerKind.NODE) || !machine.has(ServerKind.GATEWAY)) {
      throw CliException.conflict(
          "the first machine needs both a node and a gateway; choose another one, or start a gateway here");
    }
    String keyName = SharedFile.AUTHORITY_KEY.fileName();
    UsageChecks.check(
        authority != null || files.exists(keyName),
        "--adopt needs --authority, the directory with the cluster's ca.key");
    String configuration = files.read(ServerKind.NODE.configuration());
    boolean hadKey = files.exists(keyName);
    addAuthority(
        authority == null ? files.read(keyName) : TextFile.read(authority.resolve(keyName)),
        Map.of());
    ServerUnits.systemctl("reload", ServerKind.NODE.unit());
    shell.say("Registering this machine...");
    MachineState state =
        earlier
            .filter(known -> !known.isWritingFiles())
            .orElseGet(() ->
                MachineState.begun(
                    Origin.ADOPT,
                    machine,
                    earlier.map(MachineState::key).orElseGet(MachineKey::generate),
                    "",
                    List.of(machine.at(ServerKind.GATEWAY).advertised())))
            .save(files);
    MachineClient client = MachineClient.of(files, state);
    MachineReply reply;
    try {
      reply =
          new ServerCertificates(files, machine)
              .fetch(
                  client,
                  MachineClient.request(MachineRequest.Action.REGISTER_FIRST).setAdopts(true),
                  files.authority());
    } catch (CliException e) {
      // During an upgrade, the node may yet return to a version that does not know the setting.
      if (e.exitCode() == ExitCode.CONFLICT && !hadKey) {
        files.write(ServerKind.NODE.configuration(), configuration);
        ServerUnits.systemctl("reload", ServerKind.NODE.unit());
        Files.delete(files.path(keyName));
      }
      throw e;
    }
    new ServerUnits(files, machine).enableRenewals();
    shell.say("Saving the recovery file...");
    RecoveryFile.save(recoveryFile, false, client, files);
    // Only the new certificate comes with its authority, which a joining machine looks for.
    if (!Poll.until(
        Duration.ofSeconds(30),
        () ->
            ClusterTrust.pinned(files.authority().pin())
                .accepts(machine.at(ServerKind.GATEWAY).advertised(), Duration.ofSeconds(10)))) {
      throw CliException.error(
          "the gateway has not loaded its new certificate; read its log, and repeat this command");
    }
    state.knowing(reply).at(Stage.DONE).save(files);
    shell.say(
        "\nThe cluster now renews this machine's certificates. "
            + RecoveryFile.advice(recoveryFile));
    shell.say(
        "For each other machine, run quorate machine token with its --role. Run the printed command there, with --adopt.");
  }
}
