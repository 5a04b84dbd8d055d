package io.quorate.storage.data.apply.saving;

import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.InMemorySnapshots;
import io.quorate.storage.data.apply.InMemorySnapshots.Snapshot;
import io.quorate.storage.data.apply.MachineFixture.Indexed;
import io.quorate.storage.data.apply.MachineFixture.ListRun;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.LogEntry;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.mvcc.mapdb.BackgroundRateLimit;
import io.quorate.storage.data.mvcc.mapdb.MapDbStores;
import io.quorate.storage.data.raft.StateMachine;
import io.quorate.storage.data.raft.StateMachine.SnapshotDone;
import io.quorate.storage.data.replica.GroupSnapshots;
import io.quorate.storage.data.snapshot.SnapshotArchive;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A replica with stores and real snapshot files, and a log in memory, on the test's thread. */
public final class SavedReplica implements AutoCloseable {
  final Path home;
  final List<LogEntry> log = new ArrayList<>();
  final SnapshotArchive archive;
  private final MvccStores stores;
  public GroupStateMachine machine;

  /** The directory of Raft's newest snapshot. */
  @Nullable Path snapshot;

  boolean mayBeIncremental = true;
  Executor background = Runnable::run;

  /** The first entry that Raft still has. */
  long firstIndex;

  /** How far the log has the entries that are applied after the start. */
  volatile long lastDurable = Long.MAX_VALUE;

  private boolean isStarted;
  private int snapshots;

  public SavedReplica(Path home) {
    this(home, new MapDbStores(BackgroundRateLimit.UNLIMITED), 1, 0);
  }

  /** Starts with a log that has the given range of entries. */
  public SavedReplica(Path home, MvccStores stores, long firstIndex, long lastIndex) {
    this.home = home;
    this.stores = stores;
    this.firstIndex = firstIndex;
    this.archive = new SnapshotArchive(home, "g1", 3);
    start(lastIndex);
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
            "g1", home.resolve("state"), stores, files, task -> background.execute(task));
    isStarted = false;
    machine.recover(
        new StateMachine.LogEntries() {
          @Override
          public boolean has(long index, long term) {
            return index >= firstIndex && index <= (isStarted ? lastDurable : lastIndex);
          }

          @Override
          public long firstIndex() {
            return firstIndex;
          }
        });
    isStarted = true;
    if (snapshot != null && !(machine.canStartFrom(snapshot) && machine.loadSnapshot(snapshot))) {
      throw new AssertionError("the snapshot is damaged");
    }
  }

  /** Stops, and loses the store. */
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

  public void apply(Command... commands) {
    log.add(new LogEntry(1_000L + log.size(), 0, List.of(commands)));
    replay();
  }

  /** Applies an entry that writes one key. */
  public void put(String key, byte[] value) {
    byte[] name = key.getBytes(StandardCharsets.UTF_8);
    apply(
        new Command.AssignShards(1, 0, 0, 1, true),
        new Command.Data(new Operation.Put(1, 0, 1, Condition.ALWAYS, name, value)));
  }

  /** Purges the tenant's history, and returns the index that finishes the round of erasure. */
  public long finishErasureRound() {
    apply(new Command.Erase(Command.Erase.Step.ENABLE));
    put("purged", new byte[1]);
    apply(new Command.Data(new Operation.Revise(1, 0, 1, Operation.Revise.Action.COMPACT, 0)));
    apply(new Command.Erase(Command.Erase.Step.BEGIN));
    apply(new Command.Erase(Command.Erase.Step.FINISH));
    return machine.appliedIndex();
  }

  public void reportFreeBytes(long bytes) {
    machine.saver().erasure().measureSpaceBy(directory -> bytes);
  }

  public Path saveSnapshot() throws IOException {
    Path directory = Files.createDirectory(home.resolve("snapshot-" + ++snapshots));
    writeSnapshot(directory);
    if (snapshot != null) {
      DurableFiles.deleteTree(snapshot);
    }
    snapshot = directory;
    return directory;
  }

  void writeSnapshot(Path directory) {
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
  }

  /** The position and all readable versions, as text. */
  List<String> content() {
    try (StateView view = machine.view();
        PinnedView pinned = view.handle().store().pin()) {
      Snapshot copy = InMemorySnapshots.copy(pinned);
      List<String> lines = new ArrayList<>(List.of(copy.position().toString()));
      for (Row row : copy.rows()) {
        for (Version version : readable(row.versions(), copy.position().compactRevision())) {
          lines.add(
              Arrays.toString(row.key())
                  + List.of(version.modRevision(), version.createRevision(), version.version())
                  + Arrays.hashCode(version.value()));
        }
      }
      return lines;
    }
  }

  /** A store may still hold compacted versions that it keeps for the next increment. */
  private static List<Version> readable(List<Version> versions, long compactRevision) {
    for (int i = 0; i < versions.size(); i++) {
      if (versions.get(i).modRevision() <= compactRevision) {
        return versions.subList(0, versions.get(i).isDeleted() ? i : i + 1);
      }
    }
    return versions;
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
