package io.quorate.storage.data.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.apply.Checkpoint;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HousekeepingTest {
  private static final Housekeeping.Host OLDER_NODES =
      FixedHost.of(CatalogView.getDefaultInstance());
  private static final Housekeeping.Settings SETTINGS =
      new Housekeeping.Settings(1_000, 600_000, 100, 10_000, 30_000);

  @TempDir Path directory;
  private GroupFixture fixture;
  private Housekeeping housekeeping;
  private long nowMs = 50_000;
  private long tenantWindowMs;

  @BeforeEach
  void open() {
    fixture = new GroupFixture(directory, GroupLimits.DEFAULT);
    housekeeping =
        new Housekeeping(
            fixture.group,
            () -> SETTINGS,
            OLDER_NODES,
            tenantId -> tenantId == GroupFixture.TENANT ? tenantWindowMs : 0,
            () -> nowMs);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private void tickAfter(long ms) {
    nowMs += ms;
    housekeeping.tick();
    fixture.replica.awaitApplied();
  }

  private void write(int count) {
    for (int i = 0; i < count; i++) {
      fixture.write(GroupFixture.put(0, "k", "v" + i));
    }
  }

  @Test
  void historyIsKeptForTheWindowAndThenCompacted() {
    write(10);
    tickAfter(1_000);
    write(5);
    tickAfter(599_000);
    assertThat(fixture.machine.position().compactRevision()).isZero();
    tickAfter(1_000);
    assertThat(fixture.machine.position().compactRevision()).isEqualTo(11);
    tickAfter(600_000);
    assertThat(fixture.machine.position().compactRevision()).isEqualTo(16);
  }

  private ReadResult read(long revision) {
    return fixture.read(false, GroupFixture.get(0, "k", revision)).results().get(0);
  }

  private static void assertKeptSince(ReadResult result, long revision) {
    assertThat(result)
        .isInstanceOfSatisfying(
            ReadResult.Refused.class,
            refused -> {
              assertThat(refused.code()).isEqualTo(ErrorCode.REVISION_COMPACTED);
              assertThat(refused.detail()).endsWith("the oldest readable revision is " + revision);
            });
  }

  @Test
  void aTenantWithAWindowOfItsOwnReadsNoFurtherBack() {
    write(10);
    tickAfter(10_000);
    write(5);
    tickAfter(50_000);
    assertThat(read(2)).isInstanceOf(ReadResult.Found.class);
    tenantWindowMs = 60_000;
    assertThat(read(2)).isInstanceOf(ReadResult.Found.class);
    nowMs += 10_000;
    // Written before the sample that is a minute old now.
    assertKeptSince(read(10), 11);
    assertThat(read(11)).isInstanceOf(ReadResult.Found.class);
    assertThat(read(0)).isInstanceOf(ReadResult.Found.class);
    nowMs += 10_000_000;
    assertKeptSince(read(15), 16);
    assertThat(read(16)).isInstanceOf(ReadResult.Found.class);
  }

  private ReadResult changes(long after, String start, int waitMs) {
    return fixture
        .read(
            false,
            new ReadOperation.Changes(
                GroupFixture.TENANT,
                new int[] {0},
                GroupFixture.EPOCH,
                false,
                after,
                start.getBytes(StandardCharsets.UTF_8),
                new byte[0],
                ChangeFilter.ALL,
                1 << 20,
                waitMs,
                List.of()))
        .results()
        .get(0);
  }

  /** The revisions 2 to 11 are outside the tenant's window, and 12 to 16 within it. */
  private void writeAcrossTheWindow() {
    write(10);
    tickAfter(10_000);
    write(5);
    tenantWindowMs = 10_000;
    nowMs += 10_000;
  }

  @Test
  void aWatchReadsNoFurtherBackThanAGet() {
    writeAcrossTheWindow();
    assertThat(changes(10, "k", 0)).isEqualTo(new ReadResult.Compacted(10, 11));
    assertThat(((ReadResult.Changed) changes(11, "k", 0)).changes()).hasSize(5);
  }

  @Test
  void aWatchWhoseKeysHaveNotChangedOutsideTheWindowContinues() {
    writeAcrossTheWindow();
    fixture.write(GroupFixture.put(0, "quiet", "v"));
    assertThat(((ReadResult.Changed) changes(1, "quiet", 0)).changes()).hasSize(1);
  }

  /** As after an election that has taken longer than the window. */
  @Test
  void aConnectedWatcherGetsALateChange() {
    writeAcrossTheWindow();
    assertThat(((ReadResult.Changed) changes(10, "k", 1_000)).changes()).hasSize(6);
  }

  /** Moves the wall clock and the monotonic one. */
  private void pass(long ms) {
    nowMs += ms;
    fixture.clockMs.addAndGet(ms);
  }

  /** As after a restart: the group has its marks, and no samples. */
  private void restart() {
    restartOn(OLDER_NODES);
  }

  private void restartOn(Housekeeping.Host host) {
    housekeeping =
        new Housekeeping(fixture.group, () -> SETTINGS, host, id -> tenantWindowMs, () -> nowMs);
  }

  /** The archive and backups take their holds again only when the node has a catalog. */
  @Test
  void aRestartedLeaderCompactsOnlyAfterHoldsCouldBeTaken() {
    AtomicReference<Optional<CatalogView>> catalog = new AtomicReference<>(Optional.empty());
    writeMarked();
    restartOn(
        new Housekeeping.Host(catalog::get, new HistoryBudget(() -> 0), () -> false, report -> {}));
    tickAfter(0);
    pass(700_000);
    tickAfter(0);
    assertThat(fixture.machine.position().compactRevision()).isZero();

    catalog.set(Optional.of(CatalogView.getDefaultInstance()));
    tickAfter(1_000);
    assertThat(fixture.machine.position().compactRevision()).isZero();
    tickAfter(1_000);
    assertThat(fixture.machine.position().compactRevision()).isPositive();
  }

  @Test
  void aNearlyFullDiskDoesNotWaitForTheCatalog() {
    write(10);
    restartOn(
        new Housekeeping.Host(
            Optional::empty, new HistoryBudget(() -> 0), () -> true, report -> {}));
    tickAfter(0);
    tickAfter(600_000);
    assertThat(fixture.machine.position().compactRevision()).isEqualTo(11);
  }

  /** Revisions 3 to 12 at one time, and 13 to 17 ten seconds later. */
  private void writeMarked() {
    fixture.markTime();
    write(10);
    pass(10_000);
    write(5);
  }

  @Test
  void aScanCanBeginSomeTimeAgo() {
    writeMarked();
    pass(50_000);
    restart();
    assertThat(scan(-50_001))
        .isInstanceOfSatisfying(
            ReadResult.Page.class,
            page -> {
              assertThat(page.revision()).isEqualTo(12);
              assertThat(page.entries().get(0).value()).asString().isEqualTo("v9");
            });
    assertThat(scan(-60_001))
        .isInstanceOfSatisfying(
            ReadResult.Refused.class,
            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.REVISION_COMPACTED));
  }

  /** A revision that a replica sampled as it resumed from a pause may be far older than that. */
  @Test
  void aScanInThePastDoesNotRelyOnSamples() {
    write(10);
    tickAfter(10_000);
    write(5);

    nowMs += 6_000;
    assertThat(scan(-5_000)).isInstanceOf(ReadResult.Refused.class);
  }

  @Test
  void aTenantsWindowOutlastsARestart() {
    writeMarked();
    pass(15_000);
    restart();
    tenantWindowMs = 20_000;

    assertKeptSince(read(11), 12);
    assertThat(read(12)).isInstanceOf(ReadResult.Found.class);
    assertThat(read(14)).isInstanceOf(ReadResult.Found.class);
    pass(6_000);
    assertKeptSince(scan(-25_000), 17);
  }

  @Test
  void retentionByAgeOutlastsARestart() {
    writeMarked();
    pass(535_000);
    restart();
    pass(60_000);
    tickAfter(0);

    assertThat(fixture.machine.position().compactRevision()).isEqualTo(12);
  }

  @Test
  void historyOutlastsALongOutageByAMinute() {
    writeMarked();
    pass(3_600_000);
    restart();
    pass(59_000);
    tickAfter(0);
    assertThat(fixture.machine.position().compactRevision()).isZero();

    pass(1_000);
    tickAfter(0);
    assertThat(fixture.machine.position().compactRevision()).isEqualTo(17);
  }

  @Test
  void aClockThatJumpsAheadCompactsNothing() {
    writeMarked();
    fixture.clockMs.addAndGet(3_600_000);
    tickAfter(60_000);

    assertThat(fixture.machine.position().compactRevision()).isZero();
  }

  private ReadResult scan(long revision) {
    byte[] all = new byte[0];
    return fixture
        .read(
            false,
            new ReadOperation.Scan(
                GroupFixture.TENANT,
                new int[] {0},
                GroupFixture.EPOCH,
                revision,
                all,
                all,
                10,
                1_000,
                false,
                false))
        .results()
        .get(0);
  }

  @Test
  void historyThatIsBeingReadStays() {
    write(150);
    fixture.group.historyHolds().keep(Holder.READ_BACK, 7);
    tickAfter(1_000);
    assertThat(fixture.machine.position().compactRevision()).isEqualTo(7);
    fixture.group.historyHolds().release(Holder.READ_BACK);
    tickAfter(1_000);
    assertThat(fixture.machine.position().compactRevision()).isEqualTo(151 - 100);
  }

  @Test
  void aWindowThatIsMadeLongerShowsAgainWhatIsThere() {
    write(10);
    tickAfter(10_000);
    write(5);
    tenantWindowMs = 10_000;
    nowMs += 10_000;
    assertKeptSince(read(5), 11);
    tenantWindowMs = 0;
    assertThat(read(5)).isInstanceOf(ReadResult.Found.class);
  }

  @Test
  void aFollowerRefusesWhatALeaderWould() {
    write(10);
    tickAfter(10_000);
    fixture.replica.leader = false;
    tenantWindowMs = 10_000;
    nowMs += 10_000;
    ReadResult stale = fixture.read(true, GroupFixture.get(0, "k", 5)).results().get(0);
    assertKeptSince(stale, 11);
  }

  @Test
  void tooManyRevisionsAreCompactedBeforeTheirTimeBesideOlderNodes() {
    write(150);
    tickAfter(1_000);
    assertThat(fixture.machine.position().compactRevision()).isEqualTo(151 - 100);
  }

  @Test
  void tooManyBytesAreCompactedBeforeTheirTime() {
    for (int i = 0; i < 10; i++) {
      fixture.write(GroupFixture.put(0, "k", "v".repeat(3_000)));
    }

    tickAfter(1_000);

    // Three old versions fit, beside the present one of revision 11.
    assertKeptSince(read(7), 8);
    assertThat(read(8)).isInstanceOf(ReadResult.Found.class);
  }

  @Test
  void everythingWrittenIsComparedAndThenNothingMoreIsProposed() {
    write(3);
    tickAfter(30_000);
    assertThat(fixture.machine.lastCheckpoint()).isNotNull();
    tickAfter(30_000);
    Checkpoint compared = fixture.machine.lastCheckpoint();
    assertThat(compared.comparedRevision()).isEqualTo(4);
    for (int i = 0; i < 100; i++) {
      tickAfter(30_000);
    }
    // Two checkpoints, and the compaction of what was written.
    assertThat(fixture.machine.lastCheckpoint()).isEqualTo(compared);
    assertThat(fixture.machine.position().compactRevision()).isEqualTo(4);
    long index = fixture.log.lastIndex();
    tickAfter(30_000_000);
    assertThat(fixture.log.lastIndex()).isEqualTo(index);
  }

  @Test
  void checkpointsKeepTheirDistance() {
    write(1);
    tickAfter(1_000);
    Checkpoint first = fixture.machine.lastCheckpoint();
    write(1);
    tickAfter(29_000);
    assertThat(fixture.machine.lastCheckpoint()).isEqualTo(first);
    tickAfter(1_000);
    assertThat(fixture.machine.lastCheckpoint().index()).isGreaterThan(first.index());
  }

  @Test
  void aGroupThatIsStuckGetsOneOfAKind() {
    write(5);
    fixture.replica.hold();
    int before = fixture.replica.proposeCalls();
    for (int i = 0; i < 20; i++) {
      nowMs += 600_000;
      housekeeping.tick();
    }
    assertThat(fixture.replica.proposeCalls() - before).isLessThanOrEqualTo(2);
    fixture.replica.release();
    fixture.replica.awaitApplied();
    tickAfter(30_000);
    assertThat(fixture.machine.lastCheckpoint().comparedRevision()).isEqualTo(6);
  }

  @Test
  void aFollowerWatchesAndProposesNothing() {
    write(5);
    fixture.replica.leader = false;
    long index = fixture.log.lastIndex();
    tickAfter(1_000);
    tickAfter(600_000);
    assertThat(fixture.log.lastIndex()).isEqualTo(index);
    fixture.replica.leader = true;
    tickAfter(1_000);
    // It knows since when the revision is there, although it did not lead then.
    assertThat(fixture.machine.position().compactRevision()).isEqualTo(6);
  }

  @Test
  void aTenantGetsANewRevisionWhenItsLargeLastChangeLeavesTheHistory() {
    CatalogView catalog =
        CatalogView.newBuilder()
            .setEpoch(GroupFixture.EPOCH)
            .setCluster(ClusterRecord.newBuilder().setFormatLevel(FormatLevel.SUPPORTED.number()))
            .build();
    housekeeping =
        new Housekeeping(fixture.group, () -> SETTINGS, FixedHost.of(catalog), _ -> 0, () -> nowMs);
    fixture.write(
        new Operation.Revise(
            GroupFixture.TENANT, 0, GroupFixture.EPOCH, Operation.Revise.Action.TRACK, 0));
    fixture.write(
        GroupFixture.put(0, "a".repeat(3_000), ""), GroupFixture.put(0, "b".repeat(3_000), ""));
    fixture.write(
        new Operation.DeleteRange(
            GroupFixture.TENANT, 0, GroupFixture.EPOCH, new byte[0], new byte[0], 10));
    long large = tenantRevision();

    tickAfter(1_000);
    assertThat(tenantRevision()).isEqualTo(large);
    tickAfter(600_000);

    assertThat(fixture.machine.position().compactRevision()).isEqualTo(large);
    assertThat(changes(tenantRevision() - 1, "", 0))
        .isEqualTo(new ReadResult.Changed(large + 1, List.of()));
  }

  private long tenantRevision() {
    ReadOperation state =
        new ReadOperation.TenantState(GroupFixture.TENANT, 0, GroupFixture.EPOCH, false);
    return ((ReadResult.TenantState) fixture.read(false, state).results().get(0)).revision();
  }
}
