package io.quorate.storage.data.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.data.apply.state.ErasureState;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.command.Command;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a retry gets after other writes, at the format level {@code OPERATIONS}. */
class RequestRetentionTest {
  private static final byte[] DOCUMENT = {'d'};
  private static final int DOCUMENT_BYTES = 60_000;
  private static final int TOO_MANY_READS = Limits.MAX_DEDUPLICATION_BYTES / DOCUMENT_BYTES + 20;
  private static final Outcome UNKNOWN = new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN);

  private MachineFixture fixture;

  @BeforeEach
  void open(@TempDir Path directory) {
    fixture = new MachineFixture(directory);
    fixture.keepsRequestIds = true;
    for (int tenantId : List.of(1, 2)) {
      fixture.apply(new Command.AssignShards(tenantId, 0, 0, 1, true));
      fixture.apply(
          new Operation.Put(tenantId, 0, 1, Condition.ALWAYS, DOCUMENT, new byte[DOCUMENT_BYTES]));
    }
  }

  private static Operation put(int tenantId, int number) {
    return Operation.Idempotent.of(
        new RequestId(tenantId, number),
        new Operation.Put(tenantId, 0, 1, Condition.ALWAYS, new byte[] {'k'}, new byte[1]));
  }

  private static Operation read(int tenantId, int number) {
    Txn txn = new Txn(List.of(), List.of(new TxnStep.Get(DOCUMENT, false)), List.of());
    return Operation.Idempotent.of(
        new RequestId(-tenantId, number), new Operation.Transact(tenantId, 0, 1, txn));
  }

  private void readTooMuch(int tenantId) {
    IntStream.range(0, TOO_MANY_READS).forEach(number -> fixture.apply(read(tenantId, number)));
  }

  private void putInOneEntry(int tenantId, int first, int count) {
    fixture.apply(
        IntStream.range(first, first + count)
            .mapToObj(number -> new Command.Data(put(tenantId, number)))
            .toArray(Command[]::new));
  }

  private void expire() {
    fixture.apply(new Command.Expire(fixture.stampMs, Limits.MAX_EXPIRE_STEP));
  }

  @Test
  void aSmallResponseOutlastsMoreWritesThanTheOldTableHeld() {
    Outcome first = fixture.apply(put(1, -1));
    IntStream.range(0, 120).forEach(entry -> putInOneEntry(1, entry * 1_000, 1_000));
    fixture.restartTrusted();

    assertThat(fixture.apply(put(1, -1))).isEqualTo(first);
    assertThat(fixture.machine().requests().count()).isEqualTo(120_001);
  }

  @Test
  void largeResponsesDropOnlyTheOldestLargeOnesOfTheirTenant() {
    Outcome small = fixture.apply(put(1, 0));
    fixture.apply(read(2, 0));
    fixture.apply(read(1, -1));
    fixture.stampMs += 7_000;

    readTooMuch(1);

    assertThat(fixture.apply(read(1, -1))).isEqualTo(UNKNOWN);
    assertThat(fixture.apply(read(1, 30))).isInstanceOf(Outcome.Committed.class);
    assertThat(fixture.apply(put(1, 0))).isEqualTo(small);
    assertThat(fixture.apply(read(2, 0))).isInstanceOf(Outcome.Committed.class);
    assertThat(fixture.machine().requests().responseRetentionMs(fixture.stampMs)).isZero();
  }

  @Test
  void anEntryOfALeaderWithAnOutdatedCatalogEvictsNothing() {
    Outcome first = fixture.apply(put(1, 0));
    fixture.restartTrusted();
    fixture.keepsRequestIds = false;

    readTooMuch(1);

    assertThat(fixture.apply(put(1, 0))).isEqualTo(first);
  }

  @Test
  void aRequestFromBeforeTheUpgradeIsKeptToo() {
    fixture.keepsRequestIds = false;
    Outcome first = fixture.apply(put(1, 0));
    assertThat(fixture.machine().nextExpiryMs()).isEqualTo(Long.MAX_VALUE);
    fixture.keepsRequestIds = true;

    readTooMuch(1);

    assertThat(fixture.apply(put(1, 0))).isEqualTo(first);
  }

  @Test
  void anIdStaysUntilTheLastMillisecond() {
    Outcome first = fixture.apply(put(1, 0));
    fixture.stampMs += Limits.DEDUPLICATION_RETENTION_MS - 1;
    fixture.apply(put(1, 1));
    expire();
    assertThat(fixture.apply(put(1, 0))).isEqualTo(first);

    fixture.stampMs++;
    fixture.apply(put(1, 2));

    assertThat(fixture.machine().hasApplied(put(1, 0))).isFalse();
    assertThat(fixture.machine().hasApplied(put(1, 1))).isTrue();
  }

  @Test
  void anIdleGroupFreesItsIdsInSteps() {
    IntStream.range(0, 500).forEach(entry -> putInOneEntry(1 + entry % 2, entry * 10, 10));
    long expiresMs = fixture.stampMs + Limits.DEDUPLICATION_RETENTION_MS;
    fixture.stampMs = fixture.machine().nextExpiryMs();
    assertThat(fixture.stampMs).isBetween(expiresMs, expiresMs + 20_000);

    expire();
    assertThat(fixture.machine().requests().count()).isBetween(1L, 3_000L);
    expire();
    expire();

    assertThat(fixture.machine().requests().indexBytes()).isZero();
    assertThat(fixture.machine().nextExpiryMs()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aRemovedTenantFreesItsIds() {
    IntStream.range(0, 30).forEach(entry -> putInOneEntry(1, entry * 1_000, 1_000));

    fixture.apply(new Command.RemoveTenant(1, Limits.MAX_DELETE_STEP));
    assertThat(fixture.machine().requests().count()).as("after one step").isPositive();
    fixture.apply(new Command.RemoveTenant(1, Limits.MAX_DELETE_STEP));

    assertThat(fixture.machine().requests().indexBytes()).isZero();
  }

  private boolean isErasing() {
    try (StateView view = fixture.machine().view()) {
      return ErasureState.of(view.get(ErasureState.storeKey(), view.position().revision()))
          .orElseThrow()
          .isInRound();
    }
  }

  private void purgeAfterReads(int reads) {
    fixture.apply(new Command.Erase(Command.Erase.Step.ENABLE));
    fixture.apply(new Operation.Put(1, 0, 1, Condition.ALWAYS, DOCUMENT, new byte[1]));
    IntStream.range(0, reads).forEach(number -> fixture.apply(read(1, number)));
    fixture.apply(new Operation.Revise(1, 0, 1, Operation.Revise.Action.COMPACT, 0));
  }

  @Test
  void anErasureForgetsResponsesInStepsBeforeItsRoundBegins() {
    purgeAfterReads(1_500);

    fixture.apply(new Command.Erase(Command.Erase.Step.BEGIN));

    assertThat(isErasing()).isFalse();
    assertThat(fixture.apply(read(1, 1_023))).isEqualTo(UNKNOWN);
    assertThat(fixture.apply(read(1, 1_024))).isInstanceOf(Outcome.Committed.class);

    fixture.restartTrusted();
    fixture.apply(new Command.Erase(Command.Erase.Step.BEGIN));

    assertThat(isErasing()).isTrue();
    assertThat(IntStream.range(0, 1_500).mapToObj(number -> fixture.apply(read(1, number))))
        .containsOnly(UNKNOWN);
  }

  @Test
  void anErasureBeforeTheUpgradeTakesOneStep() {
    fixture.keepsRequestIds = false;
    purgeAfterReads(1_500);

    fixture.apply(new Command.Erase(Command.Erase.Step.BEGIN));

    assertThat(isErasing()).isTrue();
    assertThat(fixture.apply(read(1, 1_499))).isEqualTo(UNKNOWN);
  }
}
