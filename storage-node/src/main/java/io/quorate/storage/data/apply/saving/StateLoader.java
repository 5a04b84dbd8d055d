package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.apply.state.StoreHandle;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.raft.StateMachine;
import io.quorate.storage.data.snapshot.SnapshotDamagedException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a replica's state from snapshots and increments, and checks whether a snapshot can be
 * loaded. The {@link StateSaver} writes nothing during a load.
 */
public record StateLoader(
    String groupId, StoreOwner owner, StoreOpener opener, SnapshotFiles files, StateSaver saver) {
  private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);

  /** Stands for the entries that a killed process had not saved, so that an increment follows. */
  private static final long ASSUMED_BACKLOG_BYTES = 4 << 20;

  /**
   * Loads the saved state into an empty store, as far as the log reaches. A replica must not get
   * ahead of its log: after a lost quorum, it would skip new entries at those indexes.
   */
  public void recover(StateMachine.LogEntries log) {
    saver.exclusively(
        () -> {
          if (owner.handle().mayBeAheadOfLog()) {
            checkRolledBack(owner.handle(), log);
          }
          long appliedIndex = owner.handle().store().position().appliedIndex();
          if (appliedIndex > 0) {
            saver.increments().truncateTo(saved -> saved.appliedIndex() <= appliedIndex);
          } else {
            saver
                .increments()
                .truncateTo(saved -> log.has(saved.appliedIndex(), saved.appliedTerm()));
            loadIncrements();
          }
        });
  }

  /** A replica applies an entry that the others have stored before its own log has it. */
  private void checkRolledBack(StoreHandle handle, StateMachine.LogEntries log) {
    Position position = handle.store().position();
    if (position.appliedIndex() > 0 && !log.has(position.appliedIndex(), position.appliedTerm())) {
      LOG.info("group {}: the log lacks the store's last entry, so the store is rebuilt", groupId);
      owner.replaceBy(opener.empty());
      return;
    }
    handle.confirmByLog();
    if (position.revision() > saver.increments().position().revision()) {
      saver.unsaved().add(ASSUMED_BACKLOG_BYTES, 0);
    }
  }

  private void loadIncrements() {
    if (saver.increments().position().appliedIndex() == 0) {
      return;
    }
    try (SnapshotFiles.Contents contents = saver.increments().open()) {
      owner.replaceBy(opener.load(contents));
      LOG.info("group {}: loaded the state at {}", groupId, contents.position().appliedIndex());
    } catch (SnapshotDamagedException e) {
      LOG.warn("group {}: its increments are damaged; it starts from snapshot and log", groupId, e);
      saver.increments().clear();
    }
  }

  /** Replaces the store by a snapshot that is newer; on the apply thread. */
  public void load(Path directory, long appliedIndex) {
    long snapshotIndex = files.position(directory).appliedIndex();
    saver.exclusively(
        () -> {
          if (snapshotIndex > appliedIndex) {
            try (SnapshotFiles.Contents contents = files.open(directory)) {
              owner.replaceBy(opener.load(contents));
            }
            saver.snapshotLoaded();
          }
          if (snapshotIndex > saver.increments().position().appliedIndex()) {
            adopt(directory);
          }
          saver.erasure().loaded(directory, owner.handle().store());
        });
  }

  /** The replica can serve without increments, so a full disk must not keep it from starting. */
  private void adopt(Path directory) {
    try {
      saver.increments().adopt(directory);
    } catch (UncheckedIOException e) {
      LOG.warn("group {}: it writes no increments until its next snapshot", groupId, e);
      saver.requireFullSnapshot();
    }
  }

  /** False if a snapshot that the state needs is damaged; reads little of one that it doesn't. */
  public boolean canStartFrom(Path directory, long appliedIndex) {
    return isIntact(
        directory,
        () -> {
          if (files.position(directory).appliedIndex() > appliedIndex) {
            files.open(directory).close();
          }
        });
  }

  /** Verifies a snapshot of Raft as background work; false if it is damaged. */
  public boolean verify(Path directory) {
    return isIntact(directory, () -> files.scrub(directory));
  }

  private boolean isIntact(Path directory, Runnable check) {
    try {
      check.run();
      return true;
    } catch (SnapshotDamagedException e) {
      LOG.warn("group {}: the snapshot in {} is damaged", groupId, directory, e);
      return false;
    }
  }
}
