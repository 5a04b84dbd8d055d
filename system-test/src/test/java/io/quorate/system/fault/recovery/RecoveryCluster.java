package io.quorate.system.fault.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.fault.planted.ArmedAgent;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.LostStores;
import io.quorate.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The machines of one cluster: its processes, their disks, and their mounts of the backup store. A
 * mount is a symbolic link, and an unmounted store an empty directory. For one thread.
 */
final class RecoveryCluster implements AutoCloseable {
  static final List<String> DATA_GROUPS = List.of("g1", "g2");
  static final long ELECTION_TIMEOUT_MS = 2_000;
  static final long ARCHIVE_INTERVAL_MS = 2_000;

  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final String MOUNT = "mnt";

  /** What outlives a cluster: the backup store, its key, and a bug that all nodes have. */
  record Site(String name, Path store, Path key, Optional<Plant> bug) {}

  final JudgedGateway gateway;
  private final Site site;
  private final DevCluster processes;

  /** The nodes that are not lost. */
  private final List<String> nodeIds = new ArrayList<>(NODES);

  private RecoveryCluster(Site site, DevCluster processes, RecoveryJudge judge) {
    this.site = site;
    this.processes = processes;
    this.gateway = new JudgedGateway(processes.url(), processes.password(), judge);
  }

  /** Starts an empty cluster; after a predecessor, with that one's password. */
  static RecoveryCluster start(
      Site site, String name, Optional<RecoveryCluster> predecessor, RecoveryJudge judge)
      throws IOException, InterruptedException {
    return start(
        site,
        name,
        judge,
        data -> {
          for (String node : NODES) {
            Path home = Files.createDirectories(data.resolve(node));
            Files.createSymbolicLink(home.resolve(MOUNT), site.store());
          }
          if (predecessor.isPresent()) {
            Path password = predecessor.get().processes.data().resolve("admin.password");
            copy(password, data.resolve("admin.password"));
          }
        });
  }

  /** Starts a clone from an {@link #image}, at other addresses. */
  static RecoveryCluster startClone(Site site, String name, Path image, RecoveryJudge judge)
      throws IOException, InterruptedException {
    return start(site, name, judge, data -> Files.move(image, data));
  }

  private static RecoveryCluster start(
      Site site, String name, RecoveryJudge judge, DevCluster.Preparation preparation)
      throws IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>();
    if (site.bug().isPresent()) {
      settings.putAll(ArmedAgent.environment(site.name() + "-" + name, NODES, site.bug().get()));
    }
    settings.put("QUORATE_BACKUP_DIRECTORY", MOUNT);
    settings.put("QUORATE_BACKUP_KEY_FILE", site.key().toString());
    settings.put("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", Long.toString(ARCHIVE_INTERVAL_MS));
    settings.put("QUORATE_RAFT_ELECTION_TIMEOUT_MS", Long.toString(ELECTION_TIMEOUT_MS));
    var options = new DevCluster.Options(DATA_GROUPS.size(), settings).forBusyMachine();
    return new RecoveryCluster(
        site, DevCluster.start(site.name() + "-" + name, options, preparation), judge);
  }

  List<ServerProcess> nodes() {
    return nodeIds.stream().map(processes::node).toList();
  }

  ServerProcess leader(String group) throws InterruptedException {
    return Await.value(
        group + " has a leader",
        JudgedGateway.PATIENCE,
        () -> processes.node(gateway.insist("GET", "groups/" + group, "").path("leader").asText()));
  }

  /** Kills a node that will never return. */
  void lose(ServerProcess node) throws InterruptedException {
    node.kill();
    nodeIds.remove(node.id());
  }

  void loseStores(ServerProcess killed) throws IOException {
    LostStores.simulate(processes.data().resolve(killed.id()));
  }

  void killAll() throws InterruptedException {
    processes.killAll();
  }

  void restartGateway() throws IOException {
    processes.gateway().restart();
  }

  void unmount(ServerProcess node) throws IOException {
    Files.delete(mount(node));
    Files.createDirectory(mount(node));
  }

  /** Hides what the node has written to the empty mount point, as a mount does. */
  void remount(ServerProcess node) throws IOException {
    Path hidden = Files.createTempDirectory(processes.data(), "under-mount");
    Files.move(mount(node), hidden.resolve(MOUNT));
    Files.createSymbolicLink(mount(node), site.store());
  }

  private Path mount(ServerProcess node) {
    return processes.data().resolve(node.id()).resolve(MOUNT);
  }

  /** Copies all disks while the nodes stand still, as a snapshot of virtual machines does. */
  Path image() throws IOException, InterruptedException {
    Path image = processes.distribution().workDirectory(site.name() + "-image");
    Distribution.deleteTree(image);
    for (ServerProcess node : nodes()) {
      node.suspend();
    }
    copy(processes.data(), image);
    for (ServerProcess node : nodes()) {
      node.resume();
    }
    return image;
  }

  private static void copy(Path from, Path to) throws IOException, InterruptedException {
    List<String> command = List.of("cp", "-a", "--sparse=always", from.toString(), to.toString());
    Command.run(command, Map.of(), JudgedGateway.PATIENCE).orFail();
  }

  /** Replaces the disk of a node that does not run by its part of an image. */
  void rollBack(ServerProcess node, Path image) throws IOException {
    Path disk = Path.of(node.id(), "data");
    Distribution.deleteTree(processes.data().resolve(disk));
    Files.move(image.resolve(disk), processes.data().resolve(disk));
  }

  /** Runs {@code quorate node --recover-meta} for a node that does not run. */
  void recoverMeta(ServerProcess node) throws IOException, InterruptedException {
    recoverMeta(processes, node);
  }

  static void recoverMeta(DevCluster processes, ServerProcess node)
      throws IOException, InterruptedException {
    Path config = processes.data().resolve(node.id()).resolve("config.yaml");
    List<String> command = new ArrayList<>(List.of("sh", "-c", "echo recover meta | \"$@\"", "sh"));
    command.addAll(
        processes.distribution().command("node", "--config", config.toString(), "--recover-meta"));
    Command.run(command, processes.distribution().environment(), JudgedGateway.PATIENCE).orFail();
  }

  /** Waits until each group has a leader, and each node has all that the groups have committed. */
  void awaitReplicated() throws InterruptedException {
    awaitReplicated(gateway, nodeIds);
  }

  static void awaitReplicated(JudgedGateway gateway, List<String> nodeIds)
      throws InterruptedException {
    // The gateway caches the status of the groups. The round after the current one starts after
    // now.
    String current = statusTime(gateway);
    Await.until(
        "a new status round",
        JudgedGateway.PATIENCE,
        () -> statusTime(gateway),
        time -> !time.equals(current));
    Map<String, Long> committed = new HashMap<>();
    Await.until(
        "all replicas have caught up",
        JudgedGateway.PATIENCE,
        () -> {
          for (JsonNode group : gateway.insist("GET", "groups", "").required("items")) {
            if (!group.hasNonNull("leader")) {
              return Optional.of(group.toString());
            }
            long wanted =
                committed.computeIfAbsent(
                    group.required("group_id").asText(),
                    _ -> group.required("committed_index").asLong());
            for (JsonNode member : group.required("members")) {
              boolean isCurrent =
                  member.required("state").asText().equals("up")
                      && member.required("applied_index").asLong() >= wanted
                      && member.required("match_index").asLong() >= wanted;
              if (!isCurrent && nodeIds.contains(member.required("node_id").asText())) {
                return Optional.of(group.toString());
              }
            }
          }
          return Optional.empty();
        });
  }

  private static String statusTime(JudgedGateway gateway) throws InterruptedException {
    return gateway.insist("GET", "health", "").required("checked_at").asText();
  }

  /** Ends the processes and deletes the disks; the logs stay. */
  void discard() throws IOException, InterruptedException {
    processes.discard();
  }

  @Override
  public void close() {
    processes.close();
  }
}
