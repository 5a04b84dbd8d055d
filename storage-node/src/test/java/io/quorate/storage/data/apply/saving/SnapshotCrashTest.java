package io.quorate.storage.data.apply.saving;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.LogEntry;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.raft.jraft.RaftSnapshotSteps;
import io.quorate.storage.data.snapshot.SnapshotArchive.Archived;
import io.quorate.storage.data.snapshot.SnapshotParts;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.SimulatedDisk;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Kills a replica, and cuts its power, after every file operation of increments and snapshots. A
 * new replica starts from each state that the disk can then have, and replays Raft's log.
 */
@SlowTest
@Tag(Suite.RAFT)
final class SnapshotCrashTest {
  /** The number of parts at which a merge begins. */
  private static final int MERGE_PARTS = 24;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final RaftSnapshotSteps raft = new RaftSnapshotSteps(disk.root());
  private final SavedReplica replica = open(disk, 1, 0);

  /** The group's committed entries, and the content after the last of them. */
  private final List<LogEntry> log = new ArrayList<>();

  private List<String> expected = replica.content();

  // The range of the entries in the replica's own log.
  private long firstIndex = 1;
  private long lastIndex;

  // What was reported as durable.
  private long savedIndex;
  private long snapshotIndex;
  private long previousIndex;
  private long archivedIndex;

  private final Set<String> checked = new HashSet<>();
  private int operations;
  private int writes;

  private static SavedReplica open(SimulatedDisk disk, long firstIndex, long lastIndex) {
    return new SavedReplica(disk.root(), new InMemoryStores(), firstIndex, lastIndex);
  }

  @Test
  void noCrashAtAnyFileOperationLosesAnything() throws IOException {
    // JRaft creates this directory at the first start; the test does not cover that.
    Files.createDirectory(disk.root().resolve("snapshot"));
    DurableFiles.syncDirectory(disk.root());
    disk.afterEachOperation(this::crashAfter);

    for (int i = 0; i < 40; i++) {
      write(replica, "constant" + i);
    }
    saveIncrement();
    saveSnapshot(true);
    saveIncrement();
    saveSnapshot(false);
    mergeIncrements();
    saveSnapshot(true);
    saveIncrement();
    saveSnapshot(false);
    saveIncrement();
    restartWithoutTheLastIncrementsEntries();
    saveIncrement();
    installSnapshot();
    saveIncrement();
    saveSnapshot(false);

    System.out.printf("%d file operations, %d crash states%n", operations, checked.size());
    assertThat(checked.size()).isGreaterThan(operations);
  }

  private void write(SavedReplica writer, String key) {
    writer.put(key, ("value " + writes++).repeat(20).getBytes(UTF_8));
  }

  /** Commits an overwrite, and at times a deletion and a compaction. */
  private void change(SavedReplica writer) {
    write(writer, "key" + writes % 5);
    if (writes % 3 == 0) {
      byte[] key = ("key" + (writes + 2) % 5).getBytes(UTF_8);
      writer.apply(
          new Command.Data(new Operation.Delete(1, 0, 1, Condition.ALWAYS, key)),
          new Command.Compact(writer.machine.position().revision() - 2));
    }
    committed(writer.log);
    lastIndex = replica.log.size();
  }

  /** The expected content comes from a replica that only applies the log. */
  private void committed(List<LogEntry> entries) {
    log.clear();
    log.addAll(entries);
    try (SavedReplica steady = open(new SimulatedDisk(), 1, 0)) {
      steady.log.addAll(log);
      steady.replay();
      expected = steady.content();
    }
  }

  private void saveIncrement() {
    change(replica);
    replica.machine.saver().saveIncrement();
    savedIndex = lastIndex;
    crashAfter("an increment");
  }

  /** The increments that only fill the chain repeat operations that were already checked. */
  private void mergeIncrements() throws IOException {
    disk.afterEachOperation(operation -> {});
    while (replica.parts().size() < MERGE_PARTS - 1) {
      change(replica);
      replica.machine.saver().saveIncrement();
      savedIndex = lastIndex;
    }
    disk.afterEachOperation(this::crashAfter);
    saveIncrement();
    assertThat(replica.parts()).hasSizeLessThan(MERGE_PARTS - 1);
  }

  private void saveSnapshot(boolean isFull) throws IOException {
    change(replica);
    replica.mayBeIncremental = !isFull;
    if (isFull) {
      savedIndex = snapshotIndex; // The increments are discarded before their new base is linked.
    }
    Path directory = raft.begin();
    replica.writeSnapshot(directory);
    assertThat(Files.exists(directory.resolve(SnapshotParts.FULL_FILE))).isEqualTo(isFull);
    savedIndex = lastIndex;
    archivedIndex = lastIndex;
    previousIndex = 0;
    raft.seal(directory, lastIndex);
    previousIndex = snapshotIndex;
    replica.snapshot = raft.commit(directory, lastIndex);
    firstIndex = snapshotIndex + 1;
    snapshotIndex = lastIndex;
    crashAfter("a snapshot");
  }

  /** As after a lost quorum: other entries take the indexes that the log has lost. */
  private void restartWithoutTheLastIncrementsEntries() {
    int kept = replica.log.size();
    saveIncrement();
    replica.crash();
    replica.log.subList(kept, replica.log.size()).clear();
    committed(replica.log);
    lastIndex = kept;
    savedIndex = kept;
    replica.start(kept);
    assertThat(replica.machine.appliedIndex()).isEqualTo(kept);
  }

  private void installSnapshot() throws IOException {
    SimulatedDisk leaderDisk = new SimulatedDisk();
    try (SavedReplica leader = open(leaderDisk, 1, 0)) {
      leader.log.addAll(log);
      leader.replay();
      leader.saveSnapshot();
      change(leader);
      Path sent = leader.saveSnapshot();
      assertThat(leader.parts()).hasSize(2);
      new RaftSnapshotSteps(leaderDisk.root()).seal(sent, log.size());
      Path directory = raft.begin();
      for (Path file : DurableFiles.list(sent)) {
        Path copy = directory.resolve(file.getFileName().toString());
        DurableFiles.write(copy, ByteBuffer.wrap(Files.readAllBytes(file)));
      }
      Path installed = raft.commit(directory, log.size());
      snapshotIndex = log.size();
      savedIndex = snapshotIndex;
      assertThat(replica.machine.loadSnapshot(installed)).isTrue();
    }
    replica.log.addAll(log.subList(replica.log.size(), log.size()));
    lastIndex = snapshotIndex;
    firstIndex = snapshotIndex + 1;
    crashAfter("an installed snapshot");
  }

  private void crashAfter(String operation) {
    operations++;
    List<Long> facts =
        List.of(firstIndex, lastIndex, savedIndex, snapshotIndex, previousIndex, archivedIndex);
    for (SimulatedDisk state : disk.crashStates()) {
      String listing = state.listing();
      if (checked.add(facts + listing)) {
        try {
          recoverFrom(state);
        } catch (IOException | RuntimeException | AssertionError e) {
          throw new AssertionError("a crash after " + operation + " left\n" + listing + e, e);
        }
      }
    }
  }

  private void recoverFrom(SimulatedDisk state) throws IOException {
    RaftSnapshotSteps steps = new RaftSnapshotSteps(state.root());
    try (SavedReplica restarted = open(state, firstIndex, lastIndex)) {
      GroupStateMachine machine = restarted.machine;
      assertThat(machine.appliedIndex()).as("the recovered index").isLessThanOrEqualTo(lastIndex);
      Optional<Path> newest = steps.newest();
      if (newest.isPresent()) {
        assertThat(intactIndex(newest.get()))
            .as("Raft's snapshot")
            .isGreaterThanOrEqualTo(snapshotIndex);
        assertThat(machine.loadSnapshot(newest.get())).isTrue();
      } else {
        assertThat(snapshotIndex).as("a lost snapshot").isZero();
      }
      if (previousIndex > 0) {
        assertThat(steps.previous().isPresent()).as("the previous snapshot exists").isTrue();
        assertThat(intactIndex(steps.previous().orElseThrow())).isEqualTo(previousIndex);
      }
      assertThat(machine.appliedIndex())
          .isGreaterThanOrEqualTo(Math.max(savedIndex, firstIndex - 1));
      checkArchive(restarted);

      restarted.log.addAll(log);
      restarted.replay();
      assertThat(restarted.content()).isEqualTo(expected);

      // What the crash left must not be in the way of later work.
      machine.saver().saveIncrement();
      assertThat(machine.saver().savedPosition()).isEqualTo(machine.position());
      restarted.writeSnapshot(steps.begin());
    }
  }

  private static long intactIndex(Path snapshot) throws IOException {
    try (SnapshotParts parts = SnapshotParts.open(snapshot)) {
      parts.verifyChecksums(bytes -> {});
      assertThat(RaftSnapshotSteps.sealedIndex(snapshot))
          .isEqualTo(parts.position().appliedIndex());
      return parts.position().appliedIndex();
    }
  }

  /** A partial snapshot in the archive would never be listed, and so never be deleted. */
  private void checkArchive(SavedReplica restarted) throws IOException {
    List<Archived> listed = restarted.archive.list();
    long newest = listed.isEmpty() ? 0 : listed.get(0).info().position().appliedIndex();
    assertThat(newest).as("the newest archived snapshot").isGreaterThanOrEqualTo(archivedIndex);
    Path archive = restarted.home.resolve("archive");
    if (Files.exists(archive)) {
      assertThat(DurableFiles.list(archive).stream().map(Path::toString))
          .filteredOn(name -> name.endsWith(".qsnap"))
          .hasSameSizeAs(listed);
    }
  }
}
