package io.quorate.storage.apply;

import io.quorate.storage.apply.InMemorySnapshots.Snapshot;
import io.quorate.storage.apply.MachineFixture.Indexed;
import io.quorate.storage.apply.MachineFixture.ListRun;
import io.quorate.storage.command.Command;
import io.quorate.storage.command.LogEntry;
import io.quorate.storage.file.DurableFiles;
import io.quorate.storage.mvcc.MvccStore.PinnedView;
import io.quorate.storage.mvcc.MvccStores.Row;
import io.quorate.storage.mvcc.Version;
import io.quorate.storage.mvcc.mapdb.MapDbStores;
import io.quorate.storage.raft.StateMachine.SnapshotDone;
import io.quorate.storage.replica.GroupSnapshots;
import io.quorate.storage.snapshot.SnapshotArchive;
import io.quorate.storage.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A replica with real stores and snapshot files, and a log in memory, on the test's thread. */
final class SavedReplica implements AutoCloseable {
  final Path home;
  final List<LogEntry> log = new ArrayList<>();
  final SnapshotArchive archive;
  GroupStateMachine machine;

  /** The directory of Raft's newest snapshot. */
  @Nullable Path snapshot;

  boolean mayBeIncremental = true;

  SavedReplica(Path home) {
    this.home = home;
    this.archive = new SnapshotArchive(home, "g1", 3);
    start(0);
  }

  /** Starts as Raft does, with a log that ends at the given index, and replays nothing. */
  void start(long lastIndex) {
    GroupSnapshots files =
        new GroupSnapshots(
            "g1",
            home,
            () -> "cluster",
            archive,
            storeBytes -> mayBeIncremental,
            BackgroundThrottle.unlimited(),
            () -> false);
    machine =
        GroupStateMachine.open(
            "g1", home.resolve("state"), new MapDbStores(), files, Runnable::run);
    machine.recover((index, term) -> index <= lastIndex);
    if (snapshot != null && !(machine.canStartFrom(snapshot) && machine.loadSnapshot(snapshot))) {
      throw new AssertionError("the snapshot is damaged");
    }
  }

  /** Stops without a clean close of the store. */
  void crash() {
    machine.fail(new IllegalStateException("a simulated crash"));
    machine.close();
  }

  /** Applies the entries of the log that the state lacks. */
  void replay() {
    for (long index = machine.appliedIndex() + 1; index <= log.size(); index++) {
      machine.apply(new ListRun(List.of(new Indexed(index, log.get((int) index - 1), null))));
    }
  }

  void apply(Command... commands) {
    log.add(new LogEntry(1_000L + log.size(), 0, List.of(commands)));
    replay();
  }

  Path saveSnapshot() throws IOException {
    Path directory = Files.createTempDirectory(home, "snapshot-");
    CompletableFuture<Void> done = new CompletableFuture<>();
    machine.saveSnapshot(
        directory,
        new SnapshotDone() {
          @Override
          public void succeeded() {
            done.complete(null);
          }

          @Override
          public void failed(Throwable error) {
            done.completeExceptionally(error);
          }
        });
    done.join();
    if (snapshot != null) {
      DurableFiles.deleteTree(snapshot);
    }
    snapshot = directory;
    return directory;
  }

  /** The position and all readable versions, as text. */
  List<String> content() {
    try (StateView view = machine.view();
        PinnedView pinned = view.handle().store().pin()) {
      Snapshot copy = InMemorySnapshots.copy(pinned);
      List<String> lines = new ArrayList<>(List.of(copy.position().toString()));
      for (Row row : copy.rows()) {
        for (Version version : row.versions()) {
          lines.add(
              Arrays.toString(row.key())
                  + List.of(version.modRevision(), version.createRevision(), version.version())
                  + Arrays.hashCode(version.value()));
        }
      }
      return lines;
    }
  }

  /** The files of the saved state, without its manifest, in no particular order. */
  List<Path> parts() throws IOException {
    return DurableFiles.list(home.resolve("increments")).stream()
        .filter(file -> file.toString().endsWith(".qsnap"))
        .toList();
  }

  @Override
  public void close() {
    machine.close();
  }
}
