package io.quorate.storage.data.apply.saving;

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
public final class StateLoader {
  private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);

  private final String groupId;
  private final StoreOwner owner;
  private final StoreOpener opener;
  private final SnapshotFiles files;
  private final StateSaver saver;

  /** Whether only the snapshot can confirm the store, since the log no longer has its entry. */
  private volatile boolean mustMatchSnapshot;

  public StateLoader(
      String groupId, StoreOwner owner, StoreOpener opener, SnapshotFiles files, StateSaver saver) {
    this.groupId = groupId;
    this.owner = owner;
    this.opener = opener;
    this.files = files;
    this.saver = saver;
  }

  /**
   * Loads the saved state into an empty store, as far as the log reaches. A replica must not get
   * ahead of its log: after a lost quorum, it would skip new entries at those indexes.
   */
  public void recover(StateMachine.LogEntries log) {
    saver.exclusively(() -> {
      compareWith(log);
      long appliedIndex = owner.handle().store().position().appliedIndex();
      if (appliedIndex > 0) {
        saver.increments().truncateTo(saved -> saved.appliedIndex() <= appliedIndex);
      } else {
        saver.increments().truncateTo(saved -> log.has(saved.appliedIndex(), saved.appliedTerm()));
        loadIncrements();
      }
    });
  }

  /** A log can have lost its end, or have been restored without the store. */
  private void compareWith(StateMachine.LogEntries log) {
    Position position = owner.handle().store().position();
    long index = position.appliedIndex();
    if (index > 0 && index < log.firstIndex()) {
      mustMatchSnapshot = true;
    } else if (index > 0 && !log.has(index, position.appliedTerm())) {
      LOG.info("group {}: the log lacks the store's last entry, so the store is rebuilt", groupId);
      owner.replaceBy(opener.empty());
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
    Position position = files.position(directory);
    long snapshotIndex = position.appliedIndex();
    boolean isForeign = mustMatchSnapshot && !position.equals(owner.handle().store().position());
    mustMatchSnapshot = false;
    saver.exclusively(() -> {
      if (snapshotIndex > appliedIndex || isForeign) {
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
