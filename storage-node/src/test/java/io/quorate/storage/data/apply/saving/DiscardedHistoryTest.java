package io.quorate.storage.data.apply.saving;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.op.Author;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.op.VersionRules;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.data.apply.StateListener;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.StoredHolds;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.LogEntry;
import io.quorate.storage.data.mvcc.HistoryUsage;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RevisionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Entries whose deletions exceed their limit, on real files. */
final class DiscardedHistoryTest {
  private static final int KEYS = 20;
  private static final int VALUE_BYTES = 256 << 10;
  private static final long LEASE = 9;
  private static final byte[] START = {0};
  private static final byte[] END = {KEYS};
  private static final byte[] LAST = StoreKeys.of(1, 0, new byte[] {KEYS - 1});
  private static final Command DELETE_ALL =
      new Command.Data(new Operation.DeleteRange(1, 0, 1, START, END, KEYS));
  private static final Command NO_SPACE = new Command.LimitDeletions(0, 0, true);
  private static final Command TWO_VALUES =
      new Command.LimitDeletions(8L * VALUE_BYTES, 2L * VALUE_BYTES, false);
  private static final byte[] LASTING = {'z'};
  private static final byte[] NO_END = {};
  private static final WriteContext VERSIONED =
      WriteContext.change(null, new VersionRules(List.of(new VersionRules.Rule(LASTING, 3))));

  private SavedReplica replica;

  @BeforeEach
  void fill(@TempDir Path home) {
    replica = new SavedReplica(home);
    replica.put("z", new byte[] {1});
    replica.apply(new Command.Data(new Operation.GrantLease(1, 0, 1, LEASE, 60_000)));
    byte[] value = new byte[VALUE_BYTES];
    new Random(1).nextBytes(value);
    for (byte key = 0; key < KEYS; key++) {
      replica.apply(
          new Command.Data(
              new Operation.Put(
                  1, 0, 1, Condition.ALWAYS, new byte[] {key}, value, new Lifetime(0, LEASE))));
    }
  }

  @AfterEach
  void close() {
    replica.close();
  }

  static Stream<Command> deletions() {
    Txn txn = new Txn(List.of(), List.of(new TxnStep.DeleteRange(START, END)), List.of());
    return Stream.of(
        DELETE_ALL,
        new Command.Data(new Operation.Transact(1, 0, 1, txn)),
        new Command.Data(new Operation.RevokeLease(1, 0, 1, LEASE)),
        new Command.Expire(100_000, KEYS),
        new Command.RemoveTenant(1, KEYS));
  }

  private long historyBytes() {
    try (StateView view = replica.machine.view()) {
      return HistoryUsage.sum(view.handle().store().historyUsage().values()).bytesAfter(0);
    }
  }

  @ParameterizedTest
  @MethodSource("deletions")
  void theHistoryHardlyGrowsDuringADeletion(Command deletion) {
    long before = historyBytes();
    AtomicLong peak = new AtomicLong();
    onChange(key -> peak.accumulateAndGet(historyBytes(), Math::max));

    long stampMs = deletion instanceof Command.Expire expire ? expire.upToMs() : 0;
    replica.log.add(new LogEntry(stampMs, 0, List.of(deletion, NO_SPACE)));
    replica.replay();

    assertThat(deletion.mayDelete()).isTrue();
    assertThat(peak.get() - before).isBetween(1L, 2L << 20);
    assertThat(replica.machine.position().keys()).isEqualTo(1);
    assertThat(replica.machine.position().compactRevision())
        .isEqualTo(replica.machine.position().revision());
  }

  @Test
  void aDeletionWithinItsLimitKeepsTheHistory() {
    try (StateView before = replica.machine.view()) {
      replica.apply(DELETE_ALL, new Command.LimitDeletions(2L * KEYS * VALUE_BYTES, 0, true));

      assertThat(requireNonNull(before.get(LAST, before.position().revision())).value())
          .hasSize(VALUE_BYTES);
    }
  }

  @Test
  void readsDuringTheEntryFindOtherKeysButNoPlaceholder() {
    AtomicLong checks = new AtomicLong();
    onChange(key -> {
      if (Arrays.equals(key, LAST)) {
        checkReads();
        checks.incrementAndGet();
      }
    });

    replica.apply(DELETE_ALL, NO_SPACE);

    assertThat(checks).hasValue(1);
  }

  private void checkReads() {
    try (StateView view = replica.machine.view()) {
      long now = view.position().revision();
      byte[] other = StoreKeys.of(1, 0, new byte[] {'z'});
      assertThat(view.get(other, now)).isNotNull();
      assertThatThrownBy(() -> view.get(LAST, now)).isInstanceOf(RevisionException.class);
      assertThatThrownBy(
              () -> view.scan(LAST, other, now, new MvccStore.ScanBudget(9, 9, false, false)))
          .isInstanceOf(RevisionException.class);
      assertThatThrownBy(() ->
              view.changes(
                  List.of(new MvccStore.KeyRange(LAST, other)),
                  now - 1,
                  new MvccStore.ChangeBudget(9, 9, 0)))
          .isInstanceOf(RevisionException.class);
    }
  }

  @Test
  void aSnapshotThatNeedsADiscardedValueFailsAlone() {
    replica.background =
        task -> {
          replica.apply(DELETE_ALL, NO_SPACE);
          task.run();
        };

    assertThatThrownBy(replica::saveSnapshot).hasStackTraceContaining("history was discarded");
    assertThat(replica.machine.failure()).isNull();
  }

  @Test
  void theStateIsSavedAndRecoveredAfterADiscard() throws IOException {
    replica.saveSnapshot();
    replica.apply(DELETE_ALL, NO_SPACE);
    replica.machine.saver().saveIncrement();
    replica.saveSnapshot();
    Position saved = replica.machine.position();

    replica.crash();
    replica.start(replica.log.size());

    assertThat(replica.machine.position()).isEqualTo(saved);
    replica.machine.upkeep().scrubStore(bytes -> {});
    assertThat(replica.machine.failure()).isNull();
  }

  @Test
  void snapshotsAndIncrementsLeaveTheLastOfTheDisk() {
    replica.machine.saver().failWhile(() -> true);

    assertThatThrownBy(replica.machine.saver()::saveIncrement).hasStackTraceContaining("disk full");
    assertThatThrownBy(replica::saveSnapshot).hasStackTraceContaining("disk full");
    assertThat(replica.machine.failure()).isNull();
  }

  @Test
  void aRevertWaitsInsteadOfDiscardingTheHistoryThatItHolds() {
    long jobId = 7;
    hold(jobId);

    replica.apply(
        new Command.Data(
            new Operation.Delete(1, 0, 1, Condition.ALWAYS, START),
            WriteContext.change(new Author("ada", "", jobId), VersionRules.NONE)),
        NO_SPACE);

    assertThat(replica.machine.position().keys()).isEqualTo(KEYS + 1);
    assertThat(replica.machine.position().compactRevision()).isZero();
  }

  static Stream<Operation> versionedDeletions() {
    Txn txn = new Txn(List.of(), List.of(new TxnStep.Delete(LASTING)), List.of());
    return Stream.of(
        new Operation.Delete(1, 0, 1, Condition.ALWAYS, LASTING),
        new Operation.DeleteRange(1, 0, 1, LASTING, NO_END, KEYS),
        new Operation.Transact(1, 0, 1, txn));
  }

  @ParameterizedTest
  @MethodSource("versionedDeletions")
  void aDeletionWaitsUntilItsKeptVersionFits(Operation deletion) {
    replica.put("z", new byte[VALUE_BYTES]);

    replica.apply(new Command.Data(deletion, VERSIONED), NO_SPACE);
    assertKeysWithHistory(KEYS + 1);

    replica.apply(new Command.Data(deletion, VERSIONED), TWO_VALUES);
    assertKeysWithHistory(KEYS);
    assertThat(replica.machine.deletions().deletedBytes()).isGreaterThan(2L * VALUE_BYTES);
  }

  @Test
  void aRevertLeavesAMarginForOtherDeletions() {
    hold(7);

    replica.apply(
        new Command.Data(
            new Operation.Delete(1, 0, 1, Condition.ALWAYS, START),
            WriteContext.change(new Author("ada", "", 7), VersionRules.NONE)),
        new Command.Data(
            new Operation.Delete(1, 0, 1, Condition.ALWAYS, new byte[] {1}), VERSIONED),
        new Command.LimitDeletions(2L * VALUE_BYTES, VALUE_BYTES, false));

    assertKeysWithHistory(KEYS);
  }

  @Test
  void aRestoreWaitsToDeleteKeptVersionsButAPurgeDoesNot() {
    replica.apply(
        new Command.Data(new Operation.Delete(1, 0, 1, Condition.ALWAYS, LASTING), VERSIONED));
    hold(7);

    replica.apply(deleteKept(1), NO_SPACE);
    assertKeysWithHistory(KEYS);

    replica.apply(deleteKept(KEYS), NO_SPACE);
    assertThat(replica.machine.deletions().discards()).isEqualTo(1);
  }

  static Stream<Command> steps() {
    return Stream.of(DELETE_ALL, new Command.RemoveTenant(1, 200));
  }

  @ParameterizedTest
  @MethodSource("steps")
  void aStepEndsEarlyOnAHealthyDisk(Command step) {
    replica.apply(step, step, TWO_VALUES);
    assertKeysWithHistory(KEYS - 1);

    replica.apply(step, TWO_VALUES);
    assertKeysWithHistory(KEYS - 3);
  }

  private static Command deleteKept(int limit) {
    return new Command.Data(
        new Operation.DeleteRange(1, 0, 1, START, NO_END, limit), WriteContext.KEPT);
  }

  private void hold(long jobId) {
    replica.apply(
        new Command.CatalogUpdate(
            List.of(), List.of(StoredHolds.hold(jobId, new StoredHolds.HeldRevision(1, 1, 1)))));
  }

  private void assertKeysWithHistory(int keys) {
    assertThat(replica.machine.position().keys()).isEqualTo(keys);
    assertThat(replica.machine.position().compactRevision()).isZero();
  }

  private void onChange(Consumer<byte[]> action) {
    replica.machine.listen(
        new StateListener() {
          @Override
          public void changed(byte[] storeKey) {
            action.accept(storeKey);
          }
        });
  }
}
