package io.quorate.storage.control.job.revert;

import static io.quorate.storage.background.backup.GroupHarness.EPOCH;
import static io.quorate.storage.background.backup.GroupHarness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.RevertCounts;
import io.quorate.internal.v1.RevertStep;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.storage.background.backup.GroupHarness;
import io.quorate.storage.control.job.step.JobHistory;
import io.quorate.storage.data.apply.state.HistoryHold;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.FixedHost;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Housekeeping;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The key {@code a} was deleted, and job 1 reverts that. */
class RevertStepsTest {
  private static final byte[] KEY = {'a'};

  @TempDir Path directory;
  private final AtomicLong nowMs = new AtomicLong(1_000);
  private final Semaphore reports = new Semaphore(0);
  private final RevertSteps steps =
      new RevertSteps(
          BackgroundThrottle.unlimited(),
          (led, tenant) -> Usage.NONE,
          read -> fail("no shard has moved"),
          new RevertHolds(() -> 600_000),
          () -> false);
  private final CatalogView.Builder catalog = CatalogView.newBuilder().setRevision(10);
  private Group group;

  @BeforeEach
  void deleteAKey() {
    group = GroupHarness.group(directory, () -> false, nowMs::get);
    group.markTime();
    steps.onProgress(reports::release);
    catalog.getClusterBuilder().setFormatLevel(FormatLevel.UNDO.number());
    catalog.addGroupsBuilder().setGroupId("g1").addReplicas("n1");
    catalog.addTenantsBuilder().setTenantId(TENANT).setShards(1);
    catalog.addRoutesBuilder().setTenantId(TENANT).setGroupId("g1").setEpoch(EPOCH);
    catalog
        .addJobsBuilder()
        .setJobId(1)
        .getRevertBuilder()
        .addGroups("g1")
        .getScopeBuilder()
        .setTenantId(TENANT)
        .putTarget("g1", put())
        .putReplaced("g1", delete());
  }

  @AfterEach
  void stop() {
    steps.stop();
  }

  private long put() {
    return apply(new Operation.Put(TENANT, 0, EPOCH, Condition.ALWAYS, KEY, new byte[3]));
  }

  private long delete() {
    return apply(new Operation.Delete(TENANT, 0, EPOCH, Condition.ALWAYS, KEY));
  }

  private long apply(Operation operation) {
    var _ = group.propose(new Command.Data(operation)).toCompletableFuture().join();
    return group.machine().position().revision();
  }

  private RevertStep run(boolean writing) throws InterruptedException {
    catalog.getJobsBuilder(0).getRevertBuilder().setWriting(writing);
    updateHolds(catalog.build());
    steps.tick(group, catalog.build());
    assertThat(reports.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    return steps.results("g1").get(0);
  }

  private void updateHolds(CatalogView view) {
    new JobHistory(new RevertHolds(() -> 600_000)).tick(group, view);
    // Proposals are applied in order.
    var _ =
        group.propose(new Command.CatalogUpdate(List.of(), List.of())).toCompletableFuture().join();
  }

  private Position compact() {
    return group.compact(0).toCompletableFuture().join();
  }

  @Test
  void aPreparedRevertOutlastsCompactionsAndCanBeRepeated() throws InterruptedException {
    assertThat(run(false).getCounts())
        .isEqualTo(
            RevertCounts.newBuilder().setRestored(1).setAddedKeys(1).setAddedBytes(4).build());
    assertThat(group.machine().position().keys()).isZero();
    assertThatThrownBy(this::compact).hasMessageContaining("holds its later history");

    assertThat(run(true).getCounts().getRestored()).isEqualTo(1);
    long revision = group.machine().position().revision();
    // Like a new leader, the node has no result.
    steps.tick(group, CatalogView.getDefaultInstance());
    assertThat(run(true).getCounts().getRestored()).isEqualTo(1);
    assertThat(group.machine().position().revision()).isEqualTo(revision);
  }

  @Test
  void aKeyThatAClientCreatesAndDeletesStaysDeleted() throws InterruptedException {
    run(false);
    put();
    delete();
    assertThat(run(true).getCounts()).isEqualTo(RevertCounts.newBuilder().setSkipped(1).build());
    assertThat(group.machine().position().keys()).isZero();
  }

  @Test
  void aCompactionBeforeTheHoldFailsTheFirstPhase() throws InterruptedException {
    compact();
    assertThat(run(false).getError()).isEqualTo("revision_compacted");
  }

  @Test
  void historyBeyondTheWindowIsUsedUntilItIsCompacted() throws InterruptedException {
    catalog.getJobsBuilder(0).setStartedAtMs(nowMs.addAndGet(900_000));
    assertThat(run(false).getCounts().getRestored()).isOne();
  }

  /** Job 1 holds the history for longer than the window, and then job 2 replaces it. */
  private void followALongRevertOf(int tenantId) {
    CatalogView.Builder earlier = catalog.clone();
    earlier.getJobsBuilder(0).getRevertBuilder().getScopeBuilder().setTenantId(tenantId);
    updateHolds(earlier.build());
    Housekeeping housekeeping = housekeeping();
    housekeeping.tick();
    updateHolds(earlier.build());
    nowMs.addAndGet(900_000);
    housekeeping.tick();
    catalog.setRevision(11).getJobsBuilder(0).setJobId(2).setStartedAtMs(nowMs.get());
  }

  @Test
  void historyThatAnotherTenantHoldsIsUsed() throws InterruptedException {
    followALongRevertOf(TENANT + 1);
    assertThat(run(false).getCounts().getRestored()).isOne();
  }

  @Test
  void historyThatTheArchiveHoldsIsUsedRepeatedly() throws InterruptedException {
    group.historyHolds().keep(HistoryHold.Holder.ARCHIVE, 0);
    followALongRevertOf(TENANT);
    assertThat(run(false).getCounts().getRestored()).isOne();
  }

  @Test
  void aSeriesOfRevertsCannotKeepHistoryBeyondTheWindow() throws InterruptedException {
    followALongRevertOf(TENANT);
    assertThat(run(false).getError()).isEqualTo("revision_compacted");
    assertThat(group.machine().storedHolds().byJob().get(2L).revision())
        .isGreaterThanOrEqualTo(catalog.getJobs(0).getRevert().getScope().getReplacedOrThrow("g1"));
  }

  @Test
  void aRevertEndsWhenItsHoldIsBroken() throws InterruptedException {
    run(false);
    Housekeeping housekeeping = housekeeping();
    housekeeping.tick();
    nowMs.addAndGet(TimeUnit.HOURS.toMillis(25));
    housekeeping.tick();

    catalog.getJobsBuilder(0).getRevertBuilder().setWriting(true);
    steps.tick(group, catalog.build());
    assertThat(steps.results("g1").get(0).getError()).isEqualTo("conflict");
    assertThat(steps.results("g1").get(0).getDetail()).contains("timed out after a day");
    assertThat(group.machine().position().keys()).isZero();
  }

  @Test
  void onlyANewerCatalogReleasesAHold() {
    updateHolds(catalog.build());
    updateHolds(catalog.clearJobs().setRevision(9).build());
    assertThat(group.machine().storedHolds().byJob()).containsOnlyKeys(1L);
    updateHolds(catalog.setRevision(11).build());
    assertThat(group.machine().storedHolds().byJob()).isEmpty();
  }

  private Housekeeping housekeeping() {
    return new Housekeeping(
        group,
        () -> Housekeeping.Settings.DEFAULT,
        FixedHost.of(catalog.build()),
        tenant -> 0,
        nowMs::get);
  }

  @Test
  void workIsReportedAndRenewsTheHold() throws InterruptedException {
    Housekeeping housekeeping = housekeeping();
    run(false);
    housekeeping.tick();
    nowMs.addAndGet(TimeUnit.HOURS.toMillis(20));
    assertThat(run(true).getError()).isEmpty();
    assertThat(steps.progress().get(0).getWork()).isPositive();
    steps.tick(group, catalog.build());
    nowMs.addAndGet(TimeUnit.HOURS.toMillis(20));
    housekeeping.tick();
    assertThat(group.historyHolds().breaks()).isZero();
  }

  @Test
  void aHoldThatBreaksAfterTheLastWriteFailsNothing() throws InterruptedException {
    Housekeeping housekeeping = housekeeping();
    run(false);
    run(true);
    housekeeping.tick();
    nowMs.addAndGet(TimeUnit.HOURS.toMillis(25));
    housekeeping.tick();
    steps.tick(group, catalog.build());
    assertThat(group.historyHolds().breaks()).isOne();
    assertThat(steps.results("g1").get(0).getError()).isEmpty();
  }
}
