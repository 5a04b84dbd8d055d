package io.quorate.storage.data.apply.saving;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.storage.data.apply.DivergenceException;
import io.quorate.storage.data.apply.RandomCommands;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotParts;
import io.quorate.storage.data.snapshot.SnapshotWriter;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Increments and incremental snapshots, with real files and stores. */
final class StateSaverTest {
  @TempDir Path directory;
  private SavedReplica replica;
  private final Random random = new Random(1);

  @BeforeEach
  void open() {
    replica = new SavedReplica(directory.resolve("a"));
  }

  @AfterEach
  void close() {
    replica.close();
  }

  /** Writes keys of 1,000 incompressible bytes in one entry. */
  private void put(int from, int count) {
    List<Command> commands = new ArrayList<>(List.of(new Command.AssignShards(1, 0, 0, 1, true)));
    for (int i = from; i < from + count; i++) {
      byte[] value = new byte[1_000];
      random.nextBytes(value);
      byte[] key = ("key" + (100_000 + i)).getBytes(UTF_8);
      commands.add(new Command.Data(new Operation.Put(1, 0, 1, Condition.ALWAYS, key, value)));
    }
    replica.apply(commands.toArray(Command[]::new));
  }

  private StateSaver saver() {
    return replica.machine.saver();
  }

  private void compactAll() {
    replica.apply(new Command.Compact(replica.machine.position().revision()));
  }

  private static boolean isFull(Path snapshot) {
    return Files.exists(snapshot.resolve(SnapshotParts.FULL_FILE));
  }

  private static void flipMiddle(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void noMixOfIncrementsSnapshotsAndRestartsChangesTheState(long seed) throws IOException {
    Random steps = new Random(seed);
    try (SavedReplica steady = new SavedReplica(directory.resolve("b"))) {
      for (Command command : new RandomCommands(seed).withSmallRemovals().log(500)) {
        replica.apply(command);
        steady.apply(command);
        int step = steps.nextInt(100);
        if (step < 12) {
          saver().saveIncrement();
        } else if (step < 14) {
          replica.saveSnapshot();
        } else if (step < 16) {
          if (step == 14) {
            replica.crash();
          } else {
            replica.close();
          }
          replica.start(replica.log.size());
          replica.replay();
          assertThat(replica.content()).isEqualTo(steady.content());
          assertThat(replica.machine.usageByTenant()).isEqualTo(steady.machine.usageByTenant());
        }
        assertThat(saver().needsFullSnapshot()).isFalse();
      }
      replica.crash();
      replica.start(replica.log.size());
      assertThat(replica.machine.appliedIndex()).isGreaterThan(400);
      replica.replay();
      assertThat(replica.content()).isEqualTo(steady.content());
    }
  }

  @Test
  void aSnapshotWritesOnlyWhatChangedAndAnotherReplicaLoadsIt() throws IOException {
    put(0, 1_000);
    assertThat(isFull(replica.saveSnapshot())).isTrue();
    put(995, 10);
    compactAll();

    Path snapshot = replica.saveSnapshot();

    assertThat(isFull(snapshot)).isFalse();
    assertThat(Files.size(snapshot.resolve("part-1-3.qsnap"))).isBetween(10_000L, 11_000L);
    try (SavedReplica follower = new SavedReplica(directory.resolve("b"))) {
      assertThat(follower.machine.loadSnapshot(snapshot)).isTrue();
      assertThat(follower.content()).isEqualTo(replica.content());
      assertThat(follower.machine.saver().savedPosition()).isEqualTo(replica.machine.position());
    }
  }

  @Test
  void snapshotsAreFullWhileOtherNodesMayNotReadIncrements() throws IOException {
    replica.mayBeIncremental = false;
    put(0, 10);
    saver().saveIncrement();
    put(10, 10);

    assertThat(isFull(replica.saveSnapshot())).isTrue();
  }

  @Test
  void aSnapshotIsFullOnceMostOfTheSavedVersionsAreCompacted() throws IOException {
    for (int round = 0; round < 16; round++) {
      put(0, 500);
      saver().saveIncrement();
      compactAll();
    }

    assertThat(isFull(replica.saveSnapshot())).isTrue();
    assertThat(replica.parts()).hasSize(1);
  }

  @Test
  void aSnapshotSharesNoFileThatIsOlderThanAWeek() throws IOException {
    put(0, 10);
    Path old = Files.createDirectory(directory.resolve("old"));
    long createdAtMs = System.currentTimeMillis() - TimeUnit.DAYS.toMillis(8);
    try (StateView view = replica.machine.view();
        PinnedView pinned = view.handle().store().pin()) {
      Path file = old.resolve(SnapshotParts.FULL_FILE);
      SnapshotWriter.write(
          pinned, file, "cluster", "g1", createdAtMs, BackgroundThrottle.unlimited(), () -> false);
    }
    assertThat(replica.machine.loadSnapshot(old)).isTrue();
    put(10, 1);

    assertThat(isFull(replica.saveSnapshot())).isTrue();

    put(11, 1);
    assertThat(isFull(replica.saveSnapshot())).isFalse();
  }

  @Test
  void aCrashedReplicaStartsAtItsLastIncrementButNotAheadOfItsLog() {
    for (int entry = 0; entry < 3; entry++) {
      put(entry, 1);
      saver().saveIncrement();
    }
    put(3, 1);

    replica.crash();
    replica.start(4);
    assertThat(replica.machine.appliedIndex()).isEqualTo(3);

    replica.crash();
    replica.start(2);
    assertThat(replica.machine.appliedIndex()).isEqualTo(2);
    assertThat(saver().savedPosition().appliedIndex()).isEqualTo(2);
  }

  @Test
  void aDamagedIncrementOnlyLengthensTheReplay() throws IOException {
    put(0, 10);
    replica.saveSnapshot();
    put(10, 10);
    saver().saveIncrement();
    List<String> content = replica.content();
    replica.crash();
    flipMiddle(replica.home.resolve("increments/part-1-2.qsnap"));

    replica.start(2);

    assertThat(replica.machine.appliedIndex()).isEqualTo(1);
    replica.replay();
    assertThat(replica.content()).isEqualTo(content);
    replica.close();
    replica.start(2);
    assertThat(replica.machine.appliedIndex()).as("the store is trusted").isEqualTo(2);
  }

  @Test
  void aCleanStartLeavesDamageToTheScrubWhichHasTheFilesReplaced() throws IOException {
    put(0, 10);
    Path damaged = replica.saveSnapshot();
    replica.close();
    flipMiddle(damaged.resolve(SnapshotParts.FULL_FILE));

    replica.start(1);

    assertThat(replica.machine.verifySnapshot(damaged)).isFalse();
    assertThat(saver().scrubIncrements()).isFalse();
    put(10, 1);
    Path next = replica.saveSnapshot();
    assertThat(replica.machine.verifySnapshot(next)).isTrue();
    assertThat(saver().scrubIncrements()).isTrue();
  }

  @Test
  void aGapInTheHistoryLeadsToAFullSnapshotInPlaceOfAWrongIncrement() throws IOException {
    put(0, 10);
    replica.saveSnapshot();
    saver().stopKeepingChanges();
    put(5, 10);
    compactAll();

    saver().saveIncrement();

    assertThat(saver().savedPosition().appliedIndex()).isEqualTo(1);
    assertThat(saver().needsFullSnapshot()).isTrue();
    assertThat(isFull(replica.saveSnapshot())).isTrue();
    assertThat(saver().needsFullSnapshot()).isFalse();
  }

  @Test
  void aStoreWhoseKeysDoNotMatchItsChecksumGetsNoSnapshot() throws IOException {
    put(0, 10);
    Path good = replica.saveSnapshot();
    try (StateView view = replica.machine.view()) {
      long revision = view.position().revision() + 1;
      Version stray = new Version(revision, revision, 1, 0, 0, new byte[1]);
      view.handle().store().put(StoreKeys.of(1, 0, new byte[] {1}), null, stray);
    }
    put(10, 1);

    assertThatThrownBy(replica::saveSnapshot).hasCauseInstanceOf(StoreFailedException.class);

    assertThat(replica.machine.failure()).isInstanceOf(StoreFailedException.class);
    assertThat(replica.snapshot).isEqualTo(good);
    assertThat(saver().savedPosition().appliedIndex()).isEqualTo(1);
  }

  @Test
  void aDivergedReplicaDiscardsItsIncrements() throws IOException {
    put(0, 1);
    saver().saveIncrement();
    replica.apply(new Command.Checkpoint(0, 0));

    assertThatThrownBy(() -> replica.apply(new Command.Checkpoint(2, 42)))
        .isInstanceOf(DivergenceException.class);
    replica.close();

    assertThat(replica.parts()).isEmpty();
  }
}
