package io.quorate.storage.background.backup.restore;

import io.quorate.client.admin.BackupInfo;
import io.quorate.model.kv.MatchTally;
import io.quorate.model.kv.RevertEffect;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.storage.background.backup.rows.KeyDifference;
import io.quorate.storage.background.backup.rows.PausePlan;
import io.quorate.storage.background.backup.rows.StateMerge;
import io.quorate.storage.background.backup.rows.WriteBatch.Destination;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * In-place restore: merges a group's keys with a backup's in key order, and writes the differences.
 * A preview is the same merge without the writes.
 *
 * <p>Only versions that were backed up before the restore are replaced. So later writes and
 * deletions survive, even when a new leader starts over. The job holds the history since that
 * backup. Blocks; not thread-safe.
 */
final class InPlaceRestore {
  /** The memory for sorting archived changes. More changes take further passes over the archive. */
  private static final long WINDOW_BYTES = 32L << 20;

  private final BackupReader reader;
  private final RestoreTargets targets;
  private final BackupInfo backup;
  private final long savedRevision;
  private final RestoredLeases leases;

  /** The groups that may have had the keys. */
  private final Predicate<String> groups;

  private final List<BackupInfo.Part> parts;

  /**
   * @param savedRevision the group's revision at which its current keys were backed up
   */
  InPlaceRestore(
      BackupReader reader,
      RestoreTargets targets,
      BackupInfo backup,
      String groupId,
      long savedRevision) {
    this.reader = reader;
    this.targets = targets;
    this.backup = backup;
    this.savedRevision = savedRevision;
    this.leases = new RestoredLeases(reader, targets, backup);
    this.groups =
        reader.work.hasScope() || targets.hasMovedShards() ? any -> true : groupId::equals;
    // After a rollback of the disks, routes can differ from the backup without any handover.
    this.parts =
        BackupCuts.dataParts(reader.narrowed(backup)).stream()
            .filter(part -> backup.stateAt() != null || groups.test(part.groupId()))
            .toList();
    if (parts.isEmpty()) {
      throw ErrorCode.CONFLICT.error("the backup has no keys of " + groupId);
    }
  }

  /**
   * Writes the differences.
   *
   * @param ranges the store key ranges to restore, ascending
   * @param replicasKeepDeletions whether the cluster has the format level {@code UNDO}. Below it, a
   *     key comes back that a client creates and deletes while its write is in flight.
   */
  void run(List<KeyRange> ranges, boolean replicasKeepDeletions) throws IOException {
    WindowedChanges changes = changes();
    try (StateView view = reader.group.confirmedView()) {
      long revision = view.position().revision();
      requireSavedState(view, ranges);
      boolean isUntouched = !view.mayHaveChanged(ranges, savedRevision);
      // The saved state is compared, so a leader that starts over counts the earlier writes too.
      compare(
          view,
          savedRevision,
          changes,
          ranges,
          (key, effect) -> {},
          difference -> {
            byte[] storeKey = difference.storeKey();
            Version current = isUntouched ? difference.replaced() : view.get(storeKey, revision);
            boolean hasChanged =
                current == null
                    ? !isUntouched && view.isSupersededAfter(storeKey, savedRevision)
                    : current.modRevision() > savedRevision;
            if (!hasChanged) {
              write(difference, view, replicasKeepDeletions);
            }
            if (!hasChanged
                || difference.effect() == RevertEffect.SKIP
                || difference.isWrittenIn(view)) {
              reader.tally.add(difference.key(), difference.effect());
            } else {
              reader.tally.addConflict(difference.key());
            }
          });
      leases.grantShared();
      reader.batch.flush();
      reader.batch.failedConditions().forEach(reader.tally::turnIntoConflicts);
    }
  }

  /**
   * Counts and checks the differences that {@link #run} will write: see {@link PausePlan#check}.
   */
  long plan(List<KeyRange> ranges) throws IOException {
    WindowedChanges changes = changes();
    try (StateView view = reader.group.confirmedView()) {
      requireSavedState(view, ranges);
      PausePlan plan = new PausePlan(reader.group, view, reader.work.getControllersStopped());
      compare(
          view,
          savedRevision,
          changes,
          ranges,
          (_, _) -> {},
          difference -> {
            plan.add(difference);
            reader.tally.add(difference.key(), difference.effect());
          });
      return plan.check(reader.work.getWritersCount());
    }
  }

  private void requireSavedState(StateView view, List<KeyRange> ranges) {
    if (savedRevision > view.position().revision()
        || savedRevision < view.compactRevisions().of(ranges)) {
      throw ErrorCode.CONFLICT.error(
          "the group was compacted or recovered after the restore began, so it can't keep later deletions");
    }
  }

  /** Counts the differences from the current state, and writes nothing. */
  void preview(List<KeyRange> ranges) throws IOException {
    MatchTally matches = reader.tally.matches();
    if (reader.work.hasSelected()) {
      matches.expect(targets.selector());
    }
    WindowedChanges changes = changes();
    try (StateView view = reader.group.confirmedView()) {
      targets.requireShards(view);
      compare(
          view,
          view.position().revision(),
          changes,
          ranges,
          reader.work.hasSelected()
              ? (key, effect) -> matches.add(targets.selector(), key, effect)
              : (key, effect) -> {},
          difference -> reader.tally.add(difference.key(), difference.effect()));
    }
  }

  /**
   * Passes on each key whose version at a revision is not the wanted one.
   *
   * @param matched gets each selected key of either state, also if it does not differ
   */
  private void compare(
      StateView view,
      long revision,
      WindowedChanges changes,
      List<KeyRange> ranges,
      BiConsumer<byte[], RevertEffect> matched,
      Consumer<KeyDifference> sink)
      throws IOException {
    try (MergedParts saved = new MergedParts(reader.store, backup, reader.source(backup))) {
      for (BackupInfo.Part part : parts) {
        saved.open(part, ranges);
      }
      StateMerge.join(
          new Wanted(saved, changes),
          StateMerge.rowsAt(view, revision, ranges),
          (storeKey, wanted, stored) -> {
            reader.batch.keyRead();
            byte[] key = StoreKeys.keyOf(storeKey);
            Destination place = targets.place(storeKey, key).orElse(null);
            if (place == null) {
              return;
            }
            requireLowerRevision(wanted, view);
            if (stored != null) {
              reader.tally.addCurrentKey();
            }
            RevertEffect effect = effect(view, place, key, wanted, stored);
            if (effect != RevertEffect.NONE
                && effect != RevertEffect.DELETE
                && lacksLease(view, storeKey, place, Objects.requireNonNull(wanted))) {
              effect = RevertEffect.SKIP;
            }
            if (stored != null || effect != RevertEffect.NONE) {
              matched.accept(key, effect);
            }
            if (effect != RevertEffect.NONE) {
              Version next = effect == RevertEffect.DELETE ? null : wanted;
              sink.accept(new KeyDifference(place, key, effect, next, stored, revision, false));
            }
          });
    }
  }

  /** A client that has seen higher revisions would take them for the future, and miss changes. */
  private void requireLowerRevision(@Nullable Version wanted, StateView view) {
    if (backup.upload() != null
        && backup.shards() == 1
        && wanted != null
        && wanted.modRevision() > view.position().revision()) {
      throw ErrorCode.CONFLICT.error(
          "the backup has higher revisions than the tenant, so it is of another store; run `quorate kv compact --raise` first, or restore it into a new tenant");
    }
  }

  /** The changes between the backup and the target time, by key. */
  private WindowedChanges changes() {
    return new WindowedChanges(
        sink -> reader.store.run(() -> reader.forEachChange(backup, targets, groups, sink)),
        WINDOW_BYTES);
  }

  /** Iterates over the target state in key order: the backup, overlaid with the changes. */
  private final class Wanted implements StateMerge.SortedRows {
    private final StateMerge.SortedRows rows;
    private final StateMerge.SortedRows changes;
    private @Nullable KeyVersion row;
    private @Nullable KeyVersion change;

    Wanted(StateMerge.SortedRows rows, StateMerge.SortedRows changes) {
      this.rows = rows;
      this.changes = changes;
      this.row = rows.next();
      this.change = changes.next();
    }

    @Override
    public @Nullable KeyVersion next() {
      KeyVersion saved = row;
      KeyVersion later = change;
      int order =
          saved == null ? 1 : later == null ? -1 : Arrays.compareUnsigned(saved.key(), later.key());
      if (order <= 0) {
        row = rows.next();
      }
      if (order >= 0) {
        change = changes.next();
      }
      KeyVersion found = order < 0 ? saved : later;
      if (found != null) {
        reader.copied.increment();
      }
      return found;
    }
  }

  /** Compares two versions of a key, each of which is null if its state lacks the key. */
  private RevertEffect effect(
      StateView view,
      Destination place,
      byte[] key,
      @Nullable Version wanted,
      @Nullable Version stored) {
    // A backup's deadlines are in Unix time, and the group's in group time.
    Entry current =
        stored == null ? null : stored.entry(key, stored.expires() ? reader.group.nowMs() : 0);
    Entry earlier =
        wanted == null || wanted.isDeleted()
            ? null
            : wanted.entry(key, wanted.expires() ? reader.group.clock().wallMs() : 0);
    RevertEffect effect = RevertEffect.of(earlier, current, false);
    if (effect != RevertEffect.SKIP) {
      return effect;
    }
    // A backup has no placeholders, but an expired version without a value looks like one. A
    // possible candidate of an election is missed only while its lease lives.
    boolean isMissed =
        wanted != null
            && wanted.leaseId() != 0
            && !LeaseRow.hasEnded(view, place.tenantId(), wanted.leaseId());
    return isMissed ? effect : RevertEffect.of(null, current, false);
  }

  private boolean lacksLease(StateView view, byte[] storeKey, Destination place, Version wanted) {
    return LeaseRow.hasEnded(view, place.tenantId(), wanted.leaseId())
        && !leases.has(storeKey, place, wanted.leaseId());
  }

  /** Adds a write that applies only if the key is still as it was saved. */
  private void write(KeyDifference difference, StateView view, boolean replicasKeepDeletions) {
    if (difference.effect() == RevertEffect.SKIP) {
      return;
    }
    Destination place = difference.shard();
    Version wanted = difference.wanted();
    Version saved = difference.replaced();
    if (wanted != null
        && wanted.leaseId() != 0
        && leases.has(difference.storeKey(), place, wanted.leaseId())) {
      leases.grant(difference.storeKey(), place, wanted.leaseId());
    }
    if (wanted != null && wanted.leaseId() == 0 && saved != null) {
      // A block compares the revisions of this group, and a single write those that clients see.
      reader.write(
          place,
          difference.key(),
          wanted,
          new Condition.Revisions(new long[] {saved.modRevision()}));
    } else if (replicasKeepDeletions || saved != null) {
      reader.batch.writeUntouched(difference, wanted == null ? 0 : reader.ttlMs(wanted));
    } else if (!view.isSupersededAfter(difference.storeKey(), savedRevision)) {
      reader.write(place, difference.key(), wanted, Condition.ABSENT);
    }
  }
}
