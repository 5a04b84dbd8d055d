package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.mvcc.DirectWriter;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.PowerCutDisk;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cuts the power at the file operations of writes, checkpoints, cleaning, merges and erasures, and
 * of the start after a kill. Each time, the store must open at least at the checkpoint that was
 * last reported as durable. The writes after it, which stand for the Raft log, must then lead to
 * the state before the cut. {@code -Dtest.cuts} and {@code -Dtest.seed} vary the run.
 */
@SlowTest
@Tag(Suite.RAFT)
final class PowerCutTest {
  private static final int CUTS = Integer.getInteger("test.cuts", 1_000);
  private static final int RUN_REVISIONS = 20;
  private static final int REVISIONS_PER_STORE = 240;

  private final Random random = new Random(Long.getLong("test.seed", 1));
  private final MvccStores stores =
      new MapDbStores(
          BackgroundRateLimit.UNLIMITED, new SegmentPolicy(32 << 10, 0), new MergePolicy(1));

  /** By revision. */
  private final Map<Long, List<String>> expected = new HashMap<>();

  @TempDir Path temporary;
  private long writtenRevision;
  private long durableRevision;
  private int cuts;
  private int cutsAfterKills;

  @Test
  void noWriteIsLostAndNoWrongValueIsServed() throws IOException {
    MvccStore model = new InMemoryStores().create(temporary);
    StoreWorkload modelled = new StoreWorkload(model);
    for (long revision = 0; revision <= 2 * REVISIONS_PER_STORE; revision += RUN_REVISIONS) {
      modelled.runUpTo(revision);
      expected.put(revision, StoreWorkload.content(model));
    }

    while (cuts < CUTS) {
      runOneStore();
    }

    System.out.printf("%d power cuts, %d of them during a start%n", cuts, cutsAfterKills);
    assertThat(cutsAfterKills).isPositive();
  }

  private void runOneStore() throws IOException {
    Path real = temporary.resolve("running");
    PowerCutDisk disk = new PowerCutDisk(real);
    writtenRevision = 0;
    durableRevision = 0;
    try (MvccStore store = stores.create(disk.directory())) {
      disk.atEachOperation(() -> maybeCrash(disk));
      StoreWorkload workload = new StoreWorkload(store);
      while (writtenRevision < REVISIONS_PER_STORE && cuts < CUTS) {
        write(workload);
        switch (random.nextInt(8)) {
          case 0, 1 -> store.clean(() -> {});
          case 2 -> store.reclaim().ifPresent(Runnable::run);
          case 3 -> erase(store);
          default -> checkpointBesideWrites(store, workload);
        }
      }
    }
    DurableFiles.deleteTree(real);
  }

  private void write(StoreWorkload workload) {
    writtenRevision += RUN_REVISIONS;
    workload.runUpTo(writtenRevision);
  }

  private void erase(MvccStore store) throws IOException {
    assertThat(store.erase(store.position().compactRevision(), new DirectWriter(store))).isTrue();
    durableRevision = writtenRevision;
  }

  private void checkpointBesideWrites(MvccStore store, StoreWorkload workload) throws IOException {
    try (MvccStore.PendingCheckpoint pending = store.freeze(new byte[0])) {
      write(workload);
      if (random.nextBoolean()) {
        store.clean(() -> {});
      }
      // Some are abandoned, as when the log is behind.
      if (random.nextInt(5) > 0) {
        pending.commit(() -> {});
        durableRevision = pending.position().revision();
      }
    }
  }

  private void maybeCrash(PowerCutDisk disk) throws IOException {
    int fate = random.nextInt(16);
    if (fate < 4) {
      cutPower(disk);
    } else if (fate == 4) {
      Path directory = temporary.resolve("killed");
      PowerCutDisk killed = disk.kill(directory);
      killed.atEachOperation(() -> maybeCutDuringStart(killed));
      stores.open(killed.directory()).ifPresent(MvccStore::close);
      DurableFiles.deleteTree(directory);
    }
  }

  private void maybeCutDuringStart(PowerCutDisk killed) throws IOException {
    if (random.nextInt(4) == 0) {
      cutsAfterKills++;
      cutPower(killed);
    }
  }

  private void cutPower(PowerCutDisk disk) throws IOException {
    cuts++;
    Path directory = temporary.resolve("cut");
    disk.cutPower(directory, random);
    Optional<MvccStore> opened = stores.open(directory);
    try (MvccStore store = opened.orElseGet(() -> stores.create(directory))) {
      long revision = store.position().revision();
      assertThat(revision).as("cut %d", cuts).isBetween(durableRevision, writtenRevision);
      assertThat(StoreWorkload.content(store)).as("cut %d", cuts).isEqualTo(expected.get(revision));
      store.verifyFiles(bytes -> {});
      new StoreWorkload(store).runUpTo(writtenRevision);
      assertThat(StoreWorkload.content(store))
          .as("cut %d, after the replay", cuts)
          .isEqualTo(expected.get(writtenRevision));
    }
    DurableFiles.deleteTree(directory);
  }
}
