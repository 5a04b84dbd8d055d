package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.EPOCH;
import static io.quorate.storage.data.group.GroupFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.apply.state.HistoryHold.Kind;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.HistoryUsage;
import io.quorate.storage.data.mvcc.Keyspaces;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** At the byte limit, the tenant with the most history pays. */
final class TenantRetentionTest {
  private static final int QUIET = GroupFixture.TENANT;
  private static final int BUSY = 2;

  @TempDir Path directory;

  private GroupFixture fixture;
  private Housekeeping housekeeping;
  private long nowMs;
  private boolean isDiskNearlyFull;
  private HistoryReport report = HistoryReport.EMPTY;
  private Optional<CatalogView> catalog =
      Optional.of(
          CatalogView.newBuilder()
              .setCluster(ClusterRecord.newBuilder().setFormatLevel(4))
              .build());

  @BeforeEach
  void open() {
    fixture = new GroupFixture(directory, GroupLimits.DEFAULT);
    fixture.propose(new Command.AssignShards(BUSY, 0, 0, EPOCH, true));
    fixture.markTime();
    housekeeping =
        new Housekeeping(
            fixture.group,
            () -> new Housekeeping.Settings(1_000, 600_000, 5, 10_000, 30_000),
            new Housekeeping.Host(
                () -> catalog,
                new HistoryBudget(() -> 0),
                () -> isDiskNearlyFull,
                last -> report = last),
            tenantId -> 0,
            () -> nowMs);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  /** Returns the revision of the last write. */
  private long write(int tenant, int count, int bytes) {
    for (int i = 0; i < count; i++) {
      fixture.clockMs.addAndGet(1_000);
      fixture.write(
          new Operation.Put(tenant, 0, EPOCH, Condition.ALWAYS, utf8("k"), new byte[bytes]));
    }
    return fixture.machine.position().revision();
  }

  private void tick() {
    housekeeping.tick();
    fixture.replica.awaitApplied();
  }

  private ReadResult read(int tenant, long revision) {
    ReadOperation get = new ReadOperation.Get(tenant, 0, EPOCH, revision, false, utf8("k"));
    return fixture.read(false, get).results().get(0);
  }

  private long compactRevision(int tenant) {
    try (StateView view = fixture.machine.view()) {
      return view.compactRevision(tenant);
    }
  }

  @Test
  void theBusyTenantLosesItsOldestVersionsAndTheQuietOneNothing() {
    long first = write(QUIET, 1, 100);
    long firstMs = fixture.clockMs.get();
    write(QUIET, 3, 100);
    long last = write(BUSY, 10, 3_000);

    tick();
    tick();

    assertThat(read(QUIET, first)).isInstanceOf(ReadResult.Found.class);
    try (StateView view = fixture.machine.view()) {
      assertThat(new Timeline(view).at(firstMs + 500, fixture.clockMs.get()))
          .hasValueSatisfying(point -> assertThat(point.revision()).isEqualTo(first));
    }
    assertThat(read(BUSY, last - 3)).isInstanceOf(ReadResult.Found.class);
    assertThat(read(BUSY, last - 4))
        .isInstanceOfSatisfying(
            ReadResult.Refused.class,
            refused -> assertThat(refused.detail()).endsWith("revision is " + (last - 3)));
    assertThat(report.tenants())
        .contains(
            new HistoryReport.TenantHistory(BUSY, 9_000, last - 3, fixture.clockMs.get() - 3_000),
            new HistoryReport.TenantHistory(QUIET, 300, 0, 0));
    assertThat(report.tenants())
        .contains(
            HistoryReport.measure(fixture.group, BUSY).orElseThrow(),
            HistoryReport.measure(fixture.group, QUIET).orElseThrow());
  }

  @Test
  void aLongMoveOfAnotherTenantDoesNotSuspendTheLimit() {
    MoveCommand.Builder export = MoveCommand.newBuilder().setBeginExport(true);
    export.getMoveBuilder().setMoveId(EPOCH + 1).setTenantId(QUIET);
    fixture.propose(new Command.Move(export.build()));
    long last = 0;
    for (int window = 0; window < 5; window++) {
      last = write(BUSY, 2, 3_000);
      tick();
      nowMs += 600_000;
    }
    assertThat(compactRevision(BUSY)).isGreaterThan(last - 6);
  }

  @Test
  void whatABackupHoldsStays() {
    long held = write(BUSY, 2, 3_000);
    write(BUSY, 10, 3_000);
    fixture.group.historyHolds().keepForJobs(Map.of(new Holder(Kind.BACKUP, 1), held));
    tick();
    assertThat(compactRevision(BUSY)).isEqualTo(held);
  }

  @Test
  void aNodeWithoutACatalogCompactsNothingForItsSize() {
    catalog = Optional.empty();
    isDiskNearlyFull = true; // With space left, it would not compact for any reason.
    write(BUSY, 10, 3_000);
    tick();
    assertThat(compactRevision(BUSY)).isZero();
  }

  @Test
  void theCommandNeverLowersAndStopsAtTheCurrentRevision() {
    long last = write(BUSY, 3, 1);
    fixture.propose(new Command.CompactKeyspace(Keyspaces.ofTenant(BUSY), last + 100));
    fixture.propose(new Command.CompactKeyspace(Keyspaces.ofTenant(BUSY), last - 1));
    assertThat(compactRevision(BUSY)).isEqualTo(last);
    assertThat(fixture.machine.position().revision()).isEqualTo(last + 1);
  }

  private static List<Command> compactions(long ownKeyspace, long ownBytes) {
    Map<Long, HistoryUsage> usage =
        Map.of(
            ownKeyspace,
            new HistoryUsage(List.of(new HistoryUsage.Span(1, 100, ownBytes))),
            Keyspaces.ofTenant(QUIET),
            new HistoryUsage(List.of(new HistoryUsage.Span(1, 100, 100))));
    return new HistoryShares(new TreeMap<>(usage), CompactRevisions.NONE)
        .compactions(1_100, 100, List.of());
  }

  @Test
  void deduplicationRecordsPayForThemselves() {
    assertThat(compactions(Keyspaces.ofOwn(2), 2_000))
        .containsExactly(new Command.CompactKeyspace(Keyspaces.ofOwn(2), 50));
  }

  @Test
  void timeMarksThatFillTheLimitCompactTheWholeGroup() {
    assertThat(compactions(Keyspaces.ofOwn(6), 2_000)).containsExactly(new Command.Compact(50));
  }

  @Test
  void groupsShareAQuarterOfTheDisk() {
    HistoryBudget budget = new HistoryBudget(() -> 4_000);
    assertThat(budget.limitOf("small", 100)).isEqualTo(1_000);
    assertThat(budget.limitOf("large", 5_000)).isEqualTo(900);
    assertThat(budget.limitOf("other", 5_000)).isEqualTo(450);
    budget.remove("large");
    assertThat(budget.limitOf("other", 450)).isEqualTo(900);
  }
}
