package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupCluster.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.saving.SnapshotFiles;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.raft.jraft.TestOptions;
import io.quorate.storage.data.replica.GroupSnapshots;
import io.quorate.storage.data.snapshot.SnapshotArchive;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Incremental snapshots between real Raft replicas. */
final class IncrementalSnapshotInstallTest {
  @TempDir Path directory;

  private Path home(String nodeId) {
    return directory.resolve(nodeId).resolve(GROUP);
  }

  private SnapshotFiles files(String nodeId) {
    SnapshotArchive archive = new SnapshotArchive(home(nodeId), GROUP, 1);
    return new GroupSnapshots(
        GROUP,
        home(nodeId),
        () -> "cluster",
        archive,
        storeBytes -> true,
        BackgroundThrottle.unlimited(),
        () -> false);
  }

  private List<String> savedFiles(String nodeId) throws IOException {
    return DurableFiles.list(home(nodeId).resolve("increments")).stream()
        .map(file -> file.getFileName().toString())
        .sorted()
        .toList();
  }

  private static void commit(Group group, Command command) {
    GroupFixture.await(group.propose(command).toCompletableFuture());
  }

  private static GroupStateMachine machine(GroupCluster cluster, String nodeId) {
    return cluster.nodes().stream()
        .filter(node -> node.id.equals(nodeId))
        .findFirst()
        .orElseThrow()
        .group
        .machine();
  }

  @Test
  void aLaggingFollowerInstallsASnapshotOfSeveralPartsAndRecoversFromIt() throws IOException {
    try (GroupCluster cluster =
        new GroupCluster(directory, this::files, TestOptions.STABLE_LEADER, GroupLimits.DEFAULT)) {
      GroupCluster.Node leader = cluster.leader();
      String follower = leader.id.equals("gc1") ? "gc2" : "gc1";
      cluster.stop(follower);
      Group group = leader.group;
      commit(group, new Command.AssignShards(GroupFixture.TENANT, 0, 3, GroupFixture.EPOCH, true));
      for (int round = 0; round < 4; round++) {
        commit(group, new Command.Data(GroupFixture.put(0, "key" + round, "value".repeat(500))));
        commit(group, new Command.Data(GroupFixture.delete(0, "key" + (round - 2))));
        GroupFixture.await(group.replica().snapshot().toCompletableFuture());
      }
      GroupCluster.await("a truncated log", () -> group.replica().status().logFirstIndex() > 5);
      Position position = group.machine().position();

      cluster.start(follower);

      GroupStateMachine installed = machine(cluster, follower);
      GroupCluster.await("the snapshot", () -> installed.saver().savedPosition().equals(position));
      GroupCluster.await("its state", () -> installed.position().equals(position));
      assertThat(savedFiles(follower)).hasSize(5).isEqualTo(savedFiles(leader.id));

      commit(group, new Command.Data(GroupFixture.put(0, "later", "value")));
      Position later = group.machine().position();
      GroupCluster.await("the entry", () -> installed.position().equals(later));
      installed.saver().saveIncrement();
      cluster.nodes().forEach(node -> cluster.stop(node.id));
      DurableFiles.deleteTree(cluster.stores(follower));
      cluster.start(follower);
      assertThat(machine(cluster, follower).position()).as("without a leader").isEqualTo(later);
    }
  }
}
