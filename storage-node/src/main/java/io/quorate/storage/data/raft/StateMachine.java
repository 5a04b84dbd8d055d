package io.quorate.storage.data.raft;

import io.quorate.storage.data.raft.RaftReplica.Proposal;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine that a {@link RaftReplica} drives. Calls come one at a time on the
 * replica's apply thread, unless a method says otherwise.
 *
 * <p>An exception from {@link #apply} or a snapshot call is a broken invariant: the engine stops
 * the replica permanently and calls {@link #failed}.
 */
public interface StateMachine {

  /**
   * The last index that the state includes, 0 for none: earlier entries are skipped. Safe for many
   * threads, and never waits for an entry that is being applied.
   */
  long appliedIndex();

  /**
   * Called once, before all other calls. The state machine may load a state that it has saved by
   * itself, if the log has the last entry of that state.
   */
  default void recover(LogEntries log) {}

  /**
   * Applies a batch of committed entries, all of them, in order.
   *
   * <p>If it throws, the engine calls {@link Proposal#lost} on every proposal that the batch handed
   * out; a proposal that is already completed ignores the call.
   */
  void apply(EntryRun run);

  /**
   * Pins the state and returns; writes a snapshot of it into the directory in the background and
   * then completes the callback in every case. All files and the directory must be synced by then.
   *
   * <p>Each file must have a checksum of its content within its first or last 4 KiB. Followers
   * recognize the files that they already have by those bytes.
   */
  void saveSnapshot(Path directory, SnapshotDone done);

  /**
   * Verifies a snapshot and replaces the state with it, unless the state is already at or beyond
   * the snapshot's index.
   *
   * @return false when the snapshot is damaged; the replica then fails
   */
  boolean loadSnapshot(Path directory);

  /** Whether the snapshot is intact; reads all of it and changes nothing. For any thread. */
  boolean verifySnapshot(Path directory);

  /**
   * Whether {@link #loadSnapshot} would succeed. It need not read a snapshot that the state already
   * includes.
   */
  default boolean canStartFrom(Path directory) {
    return verifySnapshot(directory);
  }

  /** This replica has become leader and has applied all entries of earlier terms. */
  void leaderStarted(long term);

  void leaderStopped();

  /**
   * Another replica leads, while this one's apply thread is behind or hangs. It is called on
   * another thread, so that no request waits for the later call of {@link #leaderStopped}. Each
   * pending proposal now has an unknown outcome.
   */
  default void deposed() {}

  /** The engine hit an unrecoverable error; the replica no longer serves requests. */
  void failed(Throwable error);

  /** The durable part of the replica's log. For any thread, also after the replica's close. */
  interface LogEntries {
    boolean has(long index, long term);

    /** A snapshot has replaced the entries before this index. */
    long firstIndex();
  }

  /** Committed entries, in index order; only data entries, never the engine's own. */
  interface EntryRun {
    /** Moves to the next entry; false at the end. */
    boolean next();

    long index();

    long term();

    byte[] entry();

    /** The proposal, when this replica proposed the entry and still waits for it. */
    @Nullable Proposal proposal();
  }

  interface SnapshotDone {
    void succeeded();

    void failed(Throwable error);
  }
}
