package io.quorate.storage.data.apply.write;

import io.quorate.model.sharing.SharedMap;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.StoredHolds;
import io.quorate.storage.data.apply.state.TenantPause;
import io.quorate.storage.data.apply.state.TenantPause.Phase;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Position;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Maintains the {@link TenantPause} records. A step that does not fit the phase changes nothing, so
 * steps may be late or repeated. On the apply thread.
 *
 * <pre>
 * [DRAINING ->] WRITING -> COMMITTED
 * [DRAINING ->] WRITING -> ROLLING_BACK -> ROLLED_BACK
 * DRAINING -> ROLLED_BACK
 * </pre>
 */
public final class PauseTable {
  private final KeyWriter writer;
  private final TenantRevisions tenants;
  private SharedMap<Integer, TenantPause> records;

  public PauseTable(MvccStore store, KeyWriter writer, TenantRevisions tenants) {
    this.writer = writer;
    this.tenants = tenants;
    Map<Integer, TenantPause> stored = new HashMap<>();
    StoreKeys.forEachOwn(
        store,
        StoreKeys.PAUSES,
        row -> {
          int tenantId = StoreKeys.subjectOf(row.key());
          stored.put(tenantId, TenantPause.read(tenantId, row.version().value()));
        });
    this.records = SharedMap.copyOf(stored);
  }

  /** All records, by tenant. Immutable. */
  public Map<Integer, TenantPause> records() {
    return records;
  }

  /** Applies a step at the revision after a position, and returns whether it has fitted. */
  public boolean apply(
      Command.Pause command,
      Ownership ownership,
      StoredHolds holds,
      OpenTransactions transactions,
      Position before) {
    boolean isDrained = !transactions.has(command.tenantId());
    TenantPause last = ownership.pause(command.tenantId());
    long next = before.revision() + 1;
    Phase phase = last.jobId() == command.jobId() ? last.phase() : null;
    TenantPause changed =
        switch (command.step()) {
          case BEGIN ->
              (phase == null && mayBegin(command.tenantId(), ownership, holds))
                      || (phase == Phase.DRAINING && isDrained)
                  ? begun(
                      command,
                      last,
                      isDrained ? Phase.WRITING : Phase.DRAINING,
                      next,
                      before.stampMs())
                  : null;
          case COMMIT_AND_DELIVER ->
              phase == Phase.WRITING ? last.in(Phase.COMMITTED, next, false) : null;
          case COMMIT, COMMIT_AND_COMPACT ->
              phase == Phase.WRITING ? last.in(Phase.COMMITTED, next, true) : null;
          case ROLL_BACK ->
              phase == Phase.WRITING || phase == Phase.DRAINING ? rolledBack(last, next) : null;
          case END_ROLLBACK ->
              phase == Phase.ROLLING_BACK
                  ? last.in(Phase.ROLLED_BACK, next, hasChangedKeys(last))
                  : null;
        };
    if (changed == null) {
      return false;
    }
    write(changed);
    if (changed.reloadRevision() == next || changed.phase() == Phase.COMMITTED) {
      tenants.advance(writer, changed.tenantId(), next);
    }
    return true;
  }

  /** A job that still holds the history has yet to read its commit from the record. */
  private static boolean mayBegin(int tenantId, Ownership ownership, StoredHolds holds) {
    TenantPause last = ownership.pause(tenantId);
    return ownership.shards(tenantId).findAny().isPresent()
        && !ownership.move(tenantId).isPaused()
        && !last.isActive()
        && !(last.phase() == Phase.COMMITTED && holds.byJob().containsKey(last.jobId()));
  }

  private TenantPause begun(
      Command.Pause command, TenantPause last, Phase phase, long revision, long stampMs) {
    return new TenantPause(
        command.tenantId(),
        command.jobId(),
        command.catalogRevision(),
        revision,
        tenants.of(command.tenantId()).current(revision),
        stampMs,
        phase,
        revision,
        last.reloadRevision());
  }

  /** The changes while a pause drains are those of transactions, which must stay. */
  private static TenantPause rolledBack(TenantPause pause, long revision) {
    return pause.in(
        pause.phase() == Phase.DRAINING ? Phase.ROLLED_BACK : Phase.ROLLING_BACK, revision, false);
  }

  private boolean hasChangedKeys(TenantPause pause) {
    return tenants.of(pause.tenantId()).lastChange() != pause.lastChange();
  }

  /**
   * A recovery may have lost some of a job's writes, so no pause that it finds can be committed.
   */
  public void recovered(long revision) {
    new TreeMap<>(records)
        .values().stream()
            .filter(pause -> pause.phase() == Phase.WRITING || pause.phase() == Phase.DRAINING)
            .forEach(pause -> write(rolledBack(pause, revision)));
  }

  /** Deletes the record of a tenant that is being removed. */
  public void remove(int tenantId, long revision) {
    if (records.containsKey(tenantId)) {
      writer.delete(TenantPause.storeKey(tenantId), revision);
      records = records.with(List.of(tenantId), Map.of());
    }
  }

  private void write(TenantPause pause) {
    writer.put(TenantPause.storeKey(pause.tenantId()), pause.value(), pause.revision());
    records = records.with(List.of(), Map.of(pause.tenantId(), pause));
  }
}
