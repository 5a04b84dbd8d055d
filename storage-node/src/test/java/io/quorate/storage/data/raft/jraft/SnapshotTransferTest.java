package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.Await;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.jraft.TestCluster.TestNode;
import io.quorate.storage.platform.file.ResumableFile;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new replica copies its leader's snapshot over a link with 20 ms of delay in each direction. */
@SlowTest
@Tag(Suite.RAFT)
class SnapshotTransferTest {
  private static final String G = "g1";
  private static final int MIB = 1 << 20;
  private static final int DELAY_MS = 20;
  private static final int TIMEOUT_MS = 2_000;
  private static final int SNAPSHOT_LOG_BYTES = 10_000;

  @TempDir Path directory;
  private final Random random = new Random(1);
  private TestCluster cluster;
  private TestNode leader;
  private TestNode learner;
  private SlowProxy toLeader;
  private SlowProxy toLearner;

  @BeforeEach
  void start() {
    cluster =
        new TestCluster(
            directory,
            1,
            List.of(G),
            new ReplicaOptions(800, SNAPSHOT_LOG_BYTES, TIMEOUT_MS, TIMEOUT_MS));
    leader = cluster.leader(G);
    learner = cluster.startSpare();
    toLeader = cluster.proxy(leader, DELAY_MS);
    toLearner = cluster.proxy(learner, DELAY_MS);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aCopyOutlastsTheTimeoutAndResumesAfterTwoCuts() throws Exception {
    snapshotWith(part("a", 8), part("b", 40));
    toLeader.limitBandwidth(4 * MIB);
    long startNanos = System.nanoTime();

    addLearner();
    cutAt(21 * MIB);
    cluster.write(G, "during the copy");
    cutAt(42 * MIB);
    restoreLink();

    awaitCaughtUp();
    long tookMs = (System.nanoTime() - startNanos) / 1_000_000;
    System.out.printf(
        "copied 48 MiB in %d ms, and fetched %.1f MiB%n",
        tookMs, toLeader.responseBytes() / (double) MIB);
    assertThat(tookMs).isGreaterThan(5L * TIMEOUT_MS);
    // Starting from zero would fetch 90 MiB. A cut costs a sync step and the chunks in flight.
    assertThat(toLeader.responseBytes()).isLessThan(60L * MIB);
    assertThat(home(learner).resolve("snapshot-download")).doesNotExist();
  }

  @Test
  void aSlowCopyIsNotInterrupted() throws Exception {
    snapshotWith(part("a", 2));
    toLeader.limitBandwidth(MIB / 3);

    addLearner();

    awaitCaughtUp();
    assertThat(toLeader.responseBytes()).isLessThan(5L * MIB / 2);
    assertThat(replica(leader).followerStalls()).isZero();
  }

  @Test
  void aRoundTripFetchesSeveralChunks() throws Exception {
    toLeader = cluster.proxy(leader, 100);
    snapshotWith(part("a", 16));
    addLearner();
    Await.until(() -> replica(learner).copiedBytes() > MIB);
    long startNanos = System.nanoTime();

    Await.until(() -> replica(learner).copiedBytes() >= 16 * MIB);

    long roundTrips = (System.nanoTime() - startNanos) / 200_000_000;
    System.out.printf("copied 15 MiB in the time of %d round trips%n", roundTrips);
    assertThat(roundTrips).as("one chunk at a time needs 120").isLessThan(60);
  }

  @Test
  void aRestartedReplicaKeepsOnlyTheFilesThatANewerSnapshotShares() throws Exception {
    Path shared = part("a", 8);
    snapshotWith(shared, part("b", 1), part("c", 6));
    addLearner();
    cutAt(13 * MIB);
    cluster.stop(learner.id);

    snapshotWith(shared, part("b", 1), part("c", 6));
    restoreLink();
    learner = cluster.start(learner.id);

    awaitCaughtUp();
    assertThat(toLeader.responseBytes()).isLessThan((13L + 7 + 2) * MIB);
  }

  @Test
  void aSecondSnapshotReusesTheFilesOfTheFirst() throws Exception {
    Path shared = part("a", 8);
    snapshotWith(shared);
    addLearner();
    awaitCaughtUp();
    Path first = newestSnapshot(learner);
    toLearner.failAfter(0);

    snapshotWith(shared, part("b", 1));
    toLearner.failAfter(Long.MAX_VALUE);

    awaitCaughtUp();
    assertThat(toLeader.responseBytes()).isLessThan(10L * MIB);
    assertThat(first).doesNotExist();
  }

  @Test
  void theLeaderKeepsItsLogWhileWritesContinue() throws Exception {
    snapshotWith(part("a", 24));
    // The copy spans at least two of the leader's checks for a due snapshot.
    toLeader.limitBandwidth(2 * MIB);
    addLearner();

    for (int copiedMib = 1; copiedMib < 24; copiedMib += 8) {
      long bytes = (long) copiedMib * MIB;
      Await.until(() -> replica(learner).copiedBytes() > bytes);
      cluster.write(G, "x".repeat(9 * SNAPSHOT_LOG_BYTES));
    }

    Await.until(() -> learner.machines.get(G).count() == leader.machines.get(G).count());
    assertThat(learner.machines.get(G).snapshotsLoaded()).isEqualTo(1);
    Await.until(
        () -> replica(leader).status().snapshotIndex() == replica(leader).status().appliedIndex());
  }

  @Test
  void aStalledDownloadIsReportedUntilItContinues() throws Exception {
    snapshotWith(part("a", 4));
    toLeader.failAfter(MIB);

    addLearner();

    Await.until(() -> toLeader.responseBytes() >= MIB && replica(learner).isCopyStalled());
    assertThat(replica(learner).isDownloading()).isTrue();
    assertThat(replica(learner).isCatchingUp()).isTrue();
    restoreLink();
    awaitCaughtUp();
    Await.until(() -> !replica(learner).isCatchingUp());
    assertThat(replica(learner).isCopyStalled()).isFalse();
  }

  @Test
  void aFollowerThatHangsDoesNotHoldTheLeadersSnapshot() throws Exception {
    snapshotWith(part("a", 1));
    Path held = newestSnapshot(leader);

    // The learner needs this monitor to load the snapshot.
    synchronized (learner.machines.get(G)) {
      addLearner();
      Await.until(() -> replica(learner).copiedBytes() >= MIB);
      snapshotWith(part("a", 1));
      Await.until(() -> !Files.exists(held));
    }

    awaitCaughtUp();
  }

  @Test
  void aDownloadIsSyncedInSteps() throws Exception {
    snapshotWith(part("a", 9));
    Path events = directory.resolve("syncs.jfr");

    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      addLearner();
      awaitCaughtUp();
      recording.dump(events);
    }

    String partial = partialFile(newestSnapshot(leader).resolve("a")).toString();
    assertThat(RecordingFile.readAllEvents(events))
        .filteredOn(sync -> partial.equals(sync.getString("path")))
        .hasSizeGreaterThanOrEqualTo(5);
  }

  @Test
  void aFailedSyncFailsTheCopy() throws Exception {
    Path part = part("a", 1);
    snapshotWith(part);
    Files.createDirectories(partialFile(part).getParent());
    // This device accepts writes, and fails every sync.
    Files.createSymbolicLink(partialFile(part), Path.of("/dev/null"));

    addLearner();

    ToyMachine machine = learner.machines.get(G);
    Await.until(() -> machine.failure() != null || machine.snapshotsLoaded() > 0);
    assertThat(machine.failure()).isInstanceOf(UncheckedIOException.class);
  }

  private Path partialFile(Path part) throws IOException {
    return home(learner)
        .resolve("snapshot-download")
        .resolve(FileFingerprint.of(part) + ResumableFile.SUFFIX);
  }

  private Path part(String name, int mib) throws IOException {
    byte[] content = new byte[mib * MIB];
    random.nextBytes(content);
    return Files.write(Files.createTempDirectory(directory, "part").resolve(name), content);
  }

  /** Takes two snapshots, since only the second one truncates the log. */
  private void snapshotWith(Path... parts) {
    leader.machines.get(G).parts = List.of(parts);
    for (int i = 0; i < 2; i++) {
      cluster.write(G, "before a snapshot");
      replica(leader).snapshot().toCompletableFuture().join();
    }
  }

  private void addLearner() {
    replica(leader)
        .changeMembers(Set.of(leader.id), Set.of(learner.id))
        .toCompletableFuture()
        .join();
  }

  /** Lets the download continue up to a total, and cuts both nodes' connections there. */
  private void cutAt(long bytes) {
    toLeader.failAfter(bytes);
    Await.until(() -> toLeader.responseBytes() >= bytes);
    toLeader.cut();
    toLearner.cut();
  }

  private void restoreLink() {
    toLeader.failAfter(Long.MAX_VALUE);
  }

  private void awaitCaughtUp() throws IOException {
    Await.until(() -> learner.machines.get(G).entries().equals(leader.machines.get(G).entries()));
    for (Path part : leader.machines.get(G).parts) {
      assertThat(Files.mismatch(newestSnapshot(learner).resolve(part.getFileName()), part))
          .isEqualTo(-1);
    }
  }

  private Path newestSnapshot(TestNode node) {
    Path snapshots = home(node).resolve("snapshot");
    return SnapshotDirectories.of(snapshots, SnapshotDirectories.newestIndex(snapshots));
  }

  private Path home(TestNode node) {
    return directory.resolve(node.id).resolve(G);
  }

  private static RaftReplica replica(TestNode node) {
    return node.replicas.get(G);
  }
}
