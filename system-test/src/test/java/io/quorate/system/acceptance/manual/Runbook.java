package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.admin.BackupRequests;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Runs the commands of docs/OPERATIONS.md on a cluster to which happens what its headings say. */
record Runbook(DevCluster cluster) {
  private static final int CONFIRMATION_NEEDED = 7;

  /** Of {@code cluster health}, whose exit code is the cluster's state. */
  private static final List<Integer> HEALTH = List.of(0, 5, 8);

  private static final Pattern ARGUMENT = Pattern.compile("'[^']*'|\\S+");

  static final String ALL_LOST = "All nodes are lost";

  /** Runs some sections, by their headings, and returns how many commands they have. */
  int runSections(Predicate<String> wanted) throws IOException, InterruptedException {
    int commands = 0;
    boolean isWanted = false;
    for (String line :
        Files.readAllLines(cluster.distribution().root().resolve("docs/OPERATIONS.md"))) {
      if (line.startsWith("## ")) {
        isWanted = wanted.test(line.substring(3));
        if (isWanted) {
          happens(line.substring(3));
        }
      } else if (isWanted && line.startsWith("    quorate ")) {
        run(line.strip());
        commands++;
      }
    }
    return commands;
  }

  QuorateClient client() {
    return client("default", "admin", cluster.password());
  }

  QuorateClient client(String tenant, String user, String password) {
    QuorateClient client =
        QuorateClient.builder(cluster.url()).tokens(TokenStore.inMemory()).build();
    var unused = client.auth().login(tenant, user, password);
    return client;
  }

  void quorate(String command) throws IOException {
    quorate(arguments(command), command);
  }

  private static List<String> arguments(String command) {
    return ARGUMENT
        .matcher(command)
        .results()
        .map(found -> found.group().replace("'", ""))
        .toList();
  }

  private void happens(String heading) throws InterruptedException {
    if (heading.equals("A node is lost")) {
      cluster.node("n3").kill();
    } else if (heading.equals("A majority is lost")) {
      for (String node : cluster.nodeIds()) {
        cluster.node(node).kill();
      }
    }
  }

  private void run(String line) throws IOException, InterruptedException {
    if (line.startsWith("quorate login")) {
      return;
    }
    if (line.endsWith("--recover-meta")) {
      recoverMeta();
    } else if (line.startsWith("quorate node --config")) {
      cluster.grow(5);
    } else if (line.contains("--restart")) {
      quorate(List.of("cluster", "roll", "--restart", restartCommand()), line);
      cluster.startAgain();
    } else {
      String command =
          line.replaceFirst(" > .*", "")
              .substring("quorate ".length())
              .replace("BACKUP", line.contains("BACKUP") ? newestBackup() : "");
      quorate(arguments(command), line);
    }
  }

  private String newestBackup() {
    try (QuorateClient staff =
        QuorateClient.builder(cluster.url()).tokens(TokenStore.inMemory()).build()) {
      var unused = staff.auth().login("system", "admin", cluster.password());
      return staff.admin().call(new BackupRequests.ListBackups()).get(0).backupId();
    }
  }

  private void quorate(List<String> arguments, String line) throws IOException {
    String tenant = arguments.get(0).equals("kv") ? "default" : "system";
    Map<String, String> environment = new Cli(cluster, cluster.signIn(tenant)).environment();
    Command.Ended ended = Cli.runInProcess(environment, new byte[0], arguments);
    if (ended.exitCode() == CONFIRMATION_NEEDED) {
      List<String> confirmed = new ArrayList<>(arguments);
      confirmed.add("--yes");
      ended = Cli.runInProcess(environment, new byte[0], confirmed);
    }
    if (!line.endsWith("health") || !HEALTH.contains(ended.exitCode())) {
      var unused = ended.orFail();
    }
  }

  /** What restarts a node of this cluster, as a shell command. */
  private String restartCommand() {
    String settings =
        cluster.environment().entrySet().stream()
            .map(entry -> "export %s='%s'; ".formatted(entry.getKey(), entry.getValue()))
            .collect(Collectors.joining());
    String quorate = cluster.distribution().command().get(0);
    return "%s%s dev stop $QUORATE_NODE --data %s && %s dev --detach --data %s"
        .formatted(settings, quorate, cluster.data(), quorate, cluster.data());
  }

  private void recoverMeta() throws IOException, InterruptedException {
    Path config = cluster.data().resolve("n1/config.yaml");
    Path out = cluster.data().resolve("recovery.log");
    ProcessBuilder recovery =
        new ProcessBuilder(
                cluster
                    .distribution()
                    .command("node", "--config", config.toString(), "--recover-meta"))
            .redirectErrorStream(true)
            .redirectOutput(out.toFile())
            .redirectInput(typed("recover meta"));
    recovery.environment().putAll(cluster.distribution().environment());
    Process process = recovery.start();
    assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
    assertThat(process.exitValue()).as(Files.readString(out)).isZero();
    cluster.node("n1").restart();
    awaitLeaderOfMeta(Set.of("n1"));
  }

  private void awaitLeaderOfMeta(Set<String> candidates) throws InterruptedException {
    Await.until(
        "meta has a leader",
        Await.PATIENCE,
        () -> {
          String leader = cluster.admin().group("meta").leader();
          return candidates.contains(leader) ? Optional.empty() : Optional.of("none: " + leader);
        });
  }

  private File typed(String line) throws IOException {
    return Files.writeString(cluster.data().resolve("typed"), line + "\n").toFile();
  }
}
