package io.quorate.storage.data.raft.jraft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.Await;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.jraft.TestCluster.TestNode;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EntryScrubTest {
  private static final String G = "g1";
  private static final String ENTRY = "an applied entry";

  @TempDir Path directory;

  @Test
  void theOnlyReplicaServesOnWhileNoSnapshotCanReplaceADamagedEntry() throws IOException {
    try (TestCluster cluster =
        new TestCluster(directory, 1, List.of(G), TestOptions.withElectionTimeoutMs(300))) {
      cluster.write(G, ENTRY);
      cluster.write(G, "a later entry");
      TestNode node = cluster.leader(G);
      ToyMachine machine = node.machines.get(G);
      damageEntry(node);
      machine.disk = CompletableFuture.failedFuture(new IOException("No space left on device"));

      assertThat(node.engine.scrubEntries(G, bytes -> {})).isTrue();

      assertThat(node.log.damages()).isEmpty();
      cluster.write(G, "an entry after the scrub");
      assertThat(machine.failure()).isNull();

      machine.disk = CompletableFuture.completedFuture(null);
      assertThat(node.engine.scrubEntries(G, bytes -> {})).isTrue();
      assertThat(node.engine.scrubEntries(G, bytes -> {})).isFalse();
    }
  }

  /** The damage shows whether the entry is read. */
  @Test
  void aStartDoesNotReadTheEntriesThatTheStateHas() throws IOException {
    try (TestCluster cluster =
        new TestCluster(directory, 1, List.of(G), TestOptions.withElectionTimeoutMs(300))) {
      List<String> entries = List.of("the first entry", ENTRY, "a later entry");
      entries.forEach(entry -> cluster.write(G, entry));
      TestNode node = cluster.leader(G);
      ToyMachine machine = node.machines.get(G);
      node.replicas.remove(G).close();
      damageEntry(node);

      node.replicas.put(G, node.open(G, machine));
      cluster.write(G, "a new entry");
      assertThat(machine.entries()).hasSize(4).containsAll(entries).endsWith("a new entry");
      assertThat(node.engine.scrubEntries(G, bytes -> {})).isTrue();
    }
  }

  /**
   * JRaft drops its shutdown task if an exception escapes from the application of earlier commits.
   */
  @Test
  void aFollowerThatMeetsADamagedEntryFailsAndCanBeClosed() throws Exception {
    // Not closed by try, which would hang if the test fails.
    TestCluster cluster =
        new TestCluster(directory, 3, List.of(G), TestOptions.withElectionTimeoutMs(2_000));
    long damaged = cluster.write(G, ENTRY);
    cluster.write(G, "a later entry");
    TestNode node = cluster.follower(G);
    Await.until(() -> node.machines.get(G).appliedIndex() > damaged);
    node.replicas.remove(G).close();
    damageEntry(node);
    ToyMachine machine = new ToyMachine();
    RaftReplica replica;

    // The apply thread waits for this lock to record the damage, so further commits queue up.
    synchronized (node.log) {
      replica = node.open(G, machine);
      node.replicas.put(G, replica);
      for (int i = 0; i < 5; i++) {
        // A message with a large entry always carries the commit index.
        long index = cluster.write(G, "x".repeat(64 << 10));
        Await.until(() -> replica.status().logLastIndex() >= index);
      }
    }

    Await.until(() -> machine.failure() != null);
    assertThat(machine.failure())
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining("is damaged");
    assertThat(CompletableFuture.runAsync(cluster::close, Thread.ofPlatform().daemon()::start))
        .succeedsWithin(Duration.ofSeconds(20));
  }

  private void damageEntry(TestNode node) throws IOException {
    for (Path file : DurableFiles.list(directory.resolve(node.id).resolve("log/segments"))) {
      int at = Files.readString(file, ISO_8859_1).indexOf(ENTRY);
      if (at >= 0) {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
          bytes.seek(at);
          bytes.write(ENTRY.charAt(0) ^ 1);
        }
      }
    }
  }
}
