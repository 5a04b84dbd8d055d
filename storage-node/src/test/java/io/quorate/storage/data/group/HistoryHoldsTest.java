package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.EPOCH;
import static io.quorate.storage.data.group.GroupFixture.TENANT;
import static io.quorate.storage.data.group.HistoryHolds.MAX_AGE_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.ShardMove;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.storage.control.job.move.MoveService;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.apply.state.HistoryHold.Kind;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.StoredHolds;
import io.quorate.storage.data.apply.state.StoredHolds.HeldRevision;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.RevisionException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The group keeps history for ten minutes, and at most 10,000 bytes of it. */
final class HistoryHoldsTest {
  private static final int OTHER_TENANT = 2;
  private static final byte[] KEY = {'k'};
  private static final ShardMove MOVE =
      ShardMove.newBuilder().setMoveId(7).setTenantId(TENANT).setLastShard(3).build();

  @TempDir Path directory;
  private GroupFixture fixture;
  private HistoryHolds holds;
  private Housekeeping housekeeping;
  private long nowMs;
  private boolean isDiskNearlyFull;

  /** The revision from which {@link #take} holds the history. */
  private long held;

  @BeforeEach
  void open() {
    fixture = new GroupFixture(directory, GroupLimits.DEFAULT);
    fixture.propose(new Command.AssignShards(OTHER_TENANT, 0, 0, EPOCH, true));
    holds = fixture.group.historyHolds();
    CatalogView catalog =
        CatalogView.newBuilder().setCluster(ClusterRecord.newBuilder().setFormatLevel(4)).build();
    housekeeping =
        new Housekeeping(
            fixture.group,
            () -> new Housekeeping.Settings(1_000, 600_000, 100, 10_000, 30_000),
            new Housekeeping.Host(
                () -> Optional.of(catalog),
                new HistoryBudget(() -> 0),
                () -> isDiskNearlyFull,
                report -> {}),
            tenantId -> 0,
            () -> nowMs);
    write(TENANT, 2);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  /** Takes a hold in the way of its kind, and lets the group see it. */
  private Holder take(Kind kind) {
    Holder holder = new Holder(kind, 7);
    held = fixture.machine.position().revision();
    switch (kind) {
      case ARCHIVE, READ_BACK -> holds.keep(holder, held);
      case BACKUP -> holds.keepForJobs(Map.of(holder, held));
      case ROLLBACK -> store(StoredHolds.hold(7, new HeldRevision(held, 1, TENANT)));
      case MOVE -> {
        fixture.propose(
            new Command.Move(MoveCommand.newBuilder().setMove(MOVE).setBeginExport(true).build()));
        held = fixture.machine.position().revision();
      }
    }
    write(TENANT, 1);
    tickAfter(0);
    return holder;
  }

  private void store(Command.Mutation change) {
    fixture.propose(new Command.CatalogUpdate(List.of(), List.of(change)));
  }

  private void write(int tenant, int count) {
    for (int i = 0; i < count; i++) {
      fixture.write(new Operation.Put(tenant, 0, EPOCH, Condition.ALWAYS, KEY, new byte[3_000]));
    }
  }

  private void tickAfter(long ms) {
    nowMs += ms;
    housekeeping.tick();
    fixture.replica.awaitApplied();
  }

  private long compactRevision(int tenant) {
    try (StateView view = fixture.machine.view()) {
      return view.compactRevision(tenant);
    }
  }

  private void assertBroken(Holder holder, String reason) {
    assertThatThrownBy(() -> holds.requireIntact(holder))
        .isInstanceOfSatisfying(
            QuorateException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CONFLICT))
        .hasMessageContaining(reason);
    assertThat(holds.breaks()).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource
  void aHoldOutlastsTheWindowAndTheByteLimitForADay(Kind kind) {
    Holder holder = take(kind);
    write(TENANT, 10);
    tickAfter(MAX_AGE_MS);
    assertThat(compactRevision(TENANT)).isEqualTo(held);
    assertThat(holds.failure(holder)).isEmpty();
    assertThat(holds.oldestMs()).isEqualTo(MAX_AGE_MS);

    tickAfter(1);
    tickAfter(1);
    assertBroken(holder, "timed out after a day");
  }

  @ParameterizedTest
  @EnumSource(names = {"ARCHIVE", "READ_BACK", "BACKUP"})
  void compactionPassesABrokenLocalHoldAndItsReadsFail(Kind kind) {
    take(kind);
    tickAfter(MAX_AGE_MS + 1);
    assertThat(compactRevision(TENANT)).isGreaterThan(held);
    try (StateView view = fixture.machine.view()) {
      assertThatThrownBy(() -> view.get(StoreKeys.of(TENANT, 0, KEY), held))
          .isInstanceOf(RevisionException.class);
    }
  }

  @Test
  void aBrokenStoredHoldStaysUntilItIsReleasedThroughTheLog() {
    take(Kind.ROLLBACK);
    tickAfter(MAX_AGE_MS + 1);
    assertThat(compactRevision(TENANT)).isEqualTo(held);
    store(StoredHolds.release(7));
    tickAfter(1);
    assertThat(compactRevision(TENANT)).isGreaterThan(held);
    assertThat(holds.oldestMs()).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = "BACKUP", mode = EnumSource.Mode.EXCLUDE)
  void onANearlyFullDiskAHoldMayKeepOnlyTheByteLimit(Kind kind) {
    isDiskNearlyFull = true;
    Holder holder = take(kind);
    tickAfter(3_600_000);
    assertThat(holds.failure(holder)).isEmpty();
    write(TENANT, 4);
    tickAfter(1);
    assertBroken(holder, "nearly full");
  }

  @Test
  void onANearlyFullDiskABackupMayKeepNothing() {
    isDiskNearlyFull = true;
    assertBroken(take(Kind.BACKUP), "nearly full");
  }

  @ParameterizedTest
  @EnumSource(names = {"ROLLBACK", "MOVE"})
  void anotherTenantIsCompactedAndDoesNotBreakTheHold(Kind kind) {
    isDiskNearlyFull = true;
    Holder holder = take(kind);
    write(OTHER_TENANT, 10);
    tickAfter(1);
    assertThat(holds.failure(holder)).isEmpty();
    assertThat(compactRevision(OTHER_TENANT)).isGreaterThan(held);
  }

  @ParameterizedTest
  @EnumSource(names = {"BACKUP", "ROLLBACK", "MOVE"})
  void aNewLeaderKnowsTheAgeFromItsTimeAsAFollower(Kind kind) {
    Holder holder = take(kind);
    fixture.replica.leader = false;
    tickAfter(MAX_AGE_MS + 1);
    assertThat(holds.failure(holder)).isEmpty();
    fixture.replica.leader = true;
    tickAfter(1);
    assertBroken(holder, "timed out after a day");
  }

  @Test
  void theSourceOfAMoveStopsExportingWhenItsHoldIsBroken() {
    MoveCall export =
        MoveCall.newBuilder().setExport(MoveCall.Export.newBuilder().setMove(MOVE)).build();
    take(Kind.MOVE);
    assertThat(MoveService.call(fixture.group, export, 10)).succeedsWithin(Duration.ofSeconds(10));
    tickAfter(MAX_AGE_MS + 1);
    assertThat(MoveService.call(fixture.group, export, 10))
        .failsWithin(Duration.ofSeconds(10))
        .withThrowableThat()
        .withMessageContaining("timed out after a day");
  }

  @Test
  void aReaderThatRenewsItsHoldIsNeverTooOld() {
    Holder archive = take(Kind.ARCHIVE);
    tickAfter(MAX_AGE_MS);
    holds.keep(archive, held);
    tickAfter(MAX_AGE_MS);
    assertThat(holds.failure(archive)).isEmpty();
    assertThat(compactRevision(TENANT)).isEqualTo(held);
  }

  @Test
  void aJobDoesNotRenewItsHoldByRepeatingIt() {
    Holder backup = take(Kind.BACKUP);
    tickAfter(MAX_AGE_MS);
    holds.keepForJobs(Map.of(backup, held));
    tickAfter(1);
    assertBroken(backup, "timed out after a day");
  }
}
