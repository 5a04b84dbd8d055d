package io.quorate.system.acceptance.manual;

import io.quorate.model.secret.MasterKeys;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.ServerProcess;
import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Real servers with mutual TLS, none of which has another's address in its configuration. Node
 * {@code nX} listens on 127.0.0.X, and all nodes have the same port.
 */
final class DiscoveredCluster {
  static final String GATEWAY = "gateway";

  final Path directory;
  final int nodePort = ReservedPort.next();
  private final int gatewayPort = ReservedPort.next();
  private final Distribution distribution = Distribution.find();
  private final Map<String, ServerProcess> servers = new HashMap<>();

  DiscoveredCluster(String name) throws IOException {
    directory = distribution.workDirectory(name);
    Distribution.deleteTree(directory);
    Files.createDirectories(directory);
    write("secret", "a secret of the test cluster");
    write("master.key", MasterKeys.newKey());
    write("password", "the password of the first user");
    write("hash", cli("hash-password", "--password-file", path("password")));
    cli("certs", "ca", "--dir", path("certs"));
  }

  static String ip(String nodeId) {
    return "127.0.0." + nodeId.substring(1);
  }

  /** Writes a server's configuration, with these lines for its discovery. */
  void configure(String id, String discovery) throws IOException {
    boolean isGateway = id.equals(GATEWAY);
    issue(kind(id), id, isGateway ? "127.0.0.1" : ip(id));
    String own =
        isGateway
            ? "gateway: {listen: '127.0.0.1:%s', metrics_listen: '127.0.0.1:0'}"
                .formatted(gatewayPort)
            : """
            node: {id: %s, data_dir: %s, listen: '%s:%s', metrics_listen: '127.0.0.1:0'}
            bootstrap: {groups: 1, admin_password_hash_file: hash}
            raft: {election_timeout_ms: 1500}
            """
                .formatted(id, id, ip(id), nodePort);
    String tls =
        "%s: {certificate: certs/%s.pem, private_key: certs/%s.key, ca: certs/ca.pem}"
            .formatted(isGateway ? "upstream_tls" : "tls", id, id);
    write(
        id + ".yaml",
        String.join(
            "\n",
            "cluster: {name: prod, secret_file: secret, master_key_file: master.key}",
            own,
            tls,
            discovery));
  }

  void issue(String kind, String name, String ip) {
    cli("certs", "issue", kind, name, "--ip", ip, "--dir", path("certs"));
  }

  void start(String... ids) throws IOException {
    for (String id : ids) {
      startProgram(id, command(id), Map.of());
    }
  }

  void startProgram(String id, List<String> command, Map<String, String> variables)
      throws IOException {
    ServerProcess server =
        ServerProcess.planned(
            id, directory, command, environment(variables), directory.resolve(id + ".log"));
    servers.put(id, server);
    server.restart();
  }

  void kill(String id) throws InterruptedException {
    Objects.requireNonNull(servers.remove(id)).kill();
  }

  void killAll() throws InterruptedException {
    for (String id : List.copyOf(servers.keySet())) {
      kill(id);
    }
  }

  /** Runs a server's command with options that don't start it. */
  Command.Ended beside(String id, Map<String, String> variables, String... options)
      throws IOException, InterruptedException {
    return Command.run(
        Stream.concat(command(id).stream(), Stream.of(options)).toList(),
        environment(variables),
        Await.PATIENCE);
  }

  void awaitLog(String id, String text) throws InterruptedException {
    Await.untilTrue(
        text + " in the log of " + id,
        () -> Files.readString(directory.resolve(id + ".log")).contains(text));
  }

  void signIn(String tenant) throws InterruptedException {
    awaitOutput(
        "",
        "login",
        "http://127.0.0.1:" + gatewayPort,
        "--tenant",
        tenant,
        "--user",
        "admin",
        "--password-file",
        path("password"));
  }

  /** Repeats a command of the CLI until it succeeds and prints the text. */
  void awaitOutput(String text, String... arguments) throws InterruptedException {
    var _ =
        Await.until(
            String.join(" ", arguments),
            () -> tryCli(arguments),
            ended -> ended.exitCode() == 0 && ended.out().contains(text));
  }

  String cli(String... arguments) {
    return tryCli(arguments).orFail().out();
  }

  Command.Ended tryCli(String... arguments) {
    return Cli.runInProcess(
        Map.of("HOME", path("home"), "XDG_CONFIG_HOME", path("home")),
        new byte[0],
        List.of(arguments));
  }

  void write(String file, String text) throws IOException {
    Files.writeString(directory.resolve(file), text);
  }

  String path(String file) {
    return directory.resolve(file).toString();
  }

  private List<String> command(String id) {
    return distribution.command(kind(id), "--config", path(id + ".yaml"));
  }

  private Map<String, String> environment(Map<String, String> variables) {
    Map<String, String> all = new HashMap<>(System.getenv());
    all.putAll(distribution.environment());
    all.put("QUORATE_NODE_OPTS", "-Xmx384m -XX:TieredStopAtLevel=1");
    all.put("QUORATE_GATEWAY_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");
    all.putAll(variables);
    return all;
  }

  private static String kind(String id) {
    return id.equals(GATEWAY) ? GATEWAY : "node";
  }
}
