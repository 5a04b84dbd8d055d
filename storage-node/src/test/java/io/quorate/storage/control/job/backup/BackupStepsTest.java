package io.quorate.storage.control.job.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.JobPriority;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.storage.background.backup.GroupHarness;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.TestKeys;
import io.quorate.storage.control.job.step.JobHistory;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.HistoryBudget;
import io.quorate.storage.data.group.Housekeeping;
import io.quorate.storage.node.TestCluster;
import io.quorate.storage.platform.config.BackupConfig;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster's backup, of which this node copies one group. */
@Timeout(60)
class BackupStepsTest {
  private static final String BACKUP = "system-20261231-3f9a1c-1";

  @TempDir Path directory;
  private final AtomicLong nowNanos = new AtomicLong();
  private final CatalogView.Builder catalog = CatalogView.newBuilder();
  private final CountDownLatch copies = new CountDownLatch(1);
  private final CountDownLatch goesOn = new CountDownLatch(1);
  private boolean isDiskNearlyFull;

  /** Runs on the thread that copies, while history is kept. */
  private volatile Runnable copying = () -> {};

  private Group group;
  private Housekeeping housekeeping;
  private BackupSteps steps;

  @BeforeEach
  void open() {
    group = GroupHarness.group(directory.resolve("group"), () -> false);
    Housekeeping.Settings keepsNothing = new Housekeeping.Settings(1_000, 600_000, 0, 0, 600_000);
    housekeeping =
        new Housekeeping(
            group,
            () -> keepsNothing,
            new Housekeeping.Host(
                () -> Optional.of(CatalogView.getDefaultInstance()),
                new HistoryBudget(() -> 0),
                () -> isDiskNearlyFull,
                report -> {}),
            tenantId -> 0,
            () -> TimeUnit.NANOSECONDS.toMillis(nowNanos.get()));
    steps =
        new BackupSteps(
            new BackupCopier(
                "n1",
                new BackupStore(
                    new BackupConfig(Optional.of(directory), Optional.empty(), TestKeys.KEY)),
                BackgroundThrottle.unlimited(),
                BackgroundThrottle.unlimited(),
                null,
                () -> 0,
                null),
            () -> {
              copying.run();
              return false;
            },
            nowNanos::get);
    catalog
        .addJobsBuilder()
        .setJobId(1)
        .getBackupBuilder()
        .setBackupId(BACKUP)
        .setKeep(7)
        .addGroups("g1")
        .addGroups("meta");
  }

  @AfterEach
  void close() {
    goesOn.countDown();
    steps.stop();
    group.close();
  }

  private void tick() {
    new JobHistory(new BackupHolds()).tick(group, catalog.build());
    steps.tick(group, catalog.build());
  }

  private void tickUntilItHangs() throws InterruptedException {
    copying =
        () -> {
          copies.countDown();
          try {
            goesOn.await();
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        };
    tick();
    copies.await();
    assertThat(isHistoryKept()).isTrue();
  }

  private long write() {
    byte[] key = "key".getBytes(StandardCharsets.UTF_8);
    Operation put =
        new Operation.Put(
            GroupHarness.TENANT, 0, GroupHarness.EPOCH, Condition.ALWAYS, key, new byte[0]);
    var _ = group.propose(new Command.Data(put)).toCompletableFuture().join();
    return group.machine().position().revision();
  }

  private boolean isHistoryKept() {
    long revision = write();
    housekeeping.tick();
    // It is applied after the compaction.
    var _ = write();
    return group.machine().position().compactRevision() < revision;
  }

  private BackupStep ended() {
    assertThat(steps.results("g1")).hasSize(1);
    return steps.results("g1").get(0);
  }

  @Test
  void aCancelledBackupKeepsNoHistoryWhileItsStoreHangs() throws InterruptedException {
    tickUntilItHangs();
    catalog.clearJobs();
    tick();
    assertThat(isHistoryKept()).isFalse();
  }

  @Test
  void aRunningStepFollowsItsPriorityAndThatOfStepsThatWaitForIt() throws InterruptedException {
    tickUntilItHangs();
    catalog.getJobsBuilder(0).setPriority(JobPriority.JOB_PRIORITY_LOW);
    tick();
    assertThat(steps.priority()).isEqualTo(JobPriority.JOB_PRIORITY_LOW);

    catalog.addJobs(
        catalog.getJobs(0).toBuilder().setJobId(2).setPriority(JobPriority.JOB_PRIORITY_HIGH));
    tick();
    assertThat(steps.priority()).isEqualTo(JobPriority.JOB_PRIORITY_HIGH);

    catalog.removeJobs(1);
    tick();
    assertThat(steps.priority()).isEqualTo(JobPriority.JOB_PRIORITY_LOW);
  }

  @Test
  void aBackupEndsWhenTheDiskIsNearlyFull() throws InterruptedException {
    tickUntilItHangs();
    tick();
    assertThat(steps.results("g1")).isEmpty();
    isDiskNearlyFull = true;
    housekeeping.tick();
    tick();
    assertThat(ended().getDetail()).contains("disk of the group's leader is nearly full");
    assertThat(isHistoryKept()).isFalse();
  }

  @Test
  void aBackupEndsWhenItHasKeptHistoryForADay() throws InterruptedException {
    tickUntilItHangs();
    nowNanos.addAndGet(TimeUnit.DAYS.toNanos(1) + 1_000_000);
    housekeeping.tick();
    tick();
    assertThat(ended().getDetail()).contains("timed out after a day");
    assertThat(isHistoryKept()).isFalse();
  }

  @Test
  void aStepThatBeginsLateHasTheWholeDay() throws InterruptedException {
    new JobHistory(new BackupHolds()).tick(group, catalog.build());
    housekeeping.tick();
    nowNanos.addAndGet(TimeUnit.HOURS.toNanos(23));
    tickUntilItHangs();
    nowNanos.addAndGet(TimeUnit.HOURS.toNanos(23));
    assertThat(isHistoryKept()).isTrue();
    tick();
    assertThat(steps.results("g1")).isEmpty();
  }

  /** This cluster is below the format level at which holds are stored. */
  @Test
  void aRestoreInPlaceKeepsTheHistorySinceItsBackupUntilItEnds() {
    long saved = write();
    BackupWork.Builder backup = catalog.getJobsBuilder(0).getBackupBuilder().clearGroups();
    backup.addPartsBuilder().setGroupId("g1").setRevision(saved);
    catalog
        .getJobsBuilder(0)
        .getOverwriteBuilder()
        .setRestore(true)
        .addGroups("meta")
        .addGroups("g1");
    tick();
    assertThat(isHistoryKept()).isTrue();
    assertThat(group.machine().position().compactRevision()).isEqualTo(saved);
    catalog.clearJobs();
    tick();
    assertThat(isHistoryKept()).isFalse();
  }

  /** As when someone compacts the group by hand, again and again. */
  @Test
  void aBackupEndsWhenItsHistoryIsAlwaysCompacted() {
    copying =
        () -> {
          var _ = write();
          var _ = group.compact(0).toCompletableFuture().join();
        };
    assertThat(endedAfterMinutes().getError()).isEqualTo("revision_compacted");
  }

  @Test
  void aStoreThatFailsForAWhileIsWaitedFor() throws IOException {
    // No file can be made below another one.
    Path obstacle = Files.createFile(directory.resolve(BACKUP));
    AtomicInteger attempts = new AtomicInteger();
    copying =
        () -> {
          if (attempts.incrementAndGet() == 5) {
            obstacle.toFile().delete();
          }
        };
    assertThat(endedAfterMinutes().getError()).isEmpty();
    assertThat(obstacle).isDirectory();
  }

  @Test
  void aStoreThatKeepsFailingEndsTheBackup() throws IOException {
    Path obstacle = Files.createFile(directory.resolve(BACKUP));
    assertThat(endedAfterMinutes().getError()).isEqualTo("backup_store_failed");
    assertThat(nowNanos.get()).isGreaterThan(TimeUnit.MINUTES.toNanos(15));
    assertThat(obstacle).isRegularFile();
  }

  @Test
  void aManualBackupFailsAtOnceIfTheStoreWasNeverReached() throws IOException {
    var _ = Files.createFile(directory.resolve(BACKUP));
    catalog.getJobsBuilder(0).getBackupBuilder().clearKeep();
    assertThat(endedAfterMinutes().getError()).isEqualTo("backup_store_failed");
    assertThat(nowNanos.get()).isLessThan(TimeUnit.MINUTES.toNanos(5));
  }

  @Test
  void aManualBackupWaitsForAStoreThatHasWorked() throws IOException {
    var _ = Files.createFile(directory.resolve(BACKUP));
    catalog.getJobsBuilder(0).getBackupBuilder().clearKeep();
    catalog.getClusterBuilder().getBackupStoreBuilder().setStoreId("known");
    assertThat(endedAfterMinutes().getDetail()).startsWith("on node n1, ");
    assertThat(nowNanos.get()).isGreaterThan(TimeUnit.MINUTES.toNanos(15));
  }

  @Test
  void aGroupIsCopiedAsItWasAtTheCutAlsoIfItsStepBeginsLate() {
    long revision = write();
    BackupWork.Builder work = catalog.getJobsBuilder(0).getBackupBuilder();
    work.getCutBuilder().putGroups("g1", HistoryPoint.newBuilder().setRevision(revision).build());
    copying =
        () -> {
          var _ = write();
          housekeeping.tick();
        };
    var _ = write();
    assertThat(endedAfterMinutes().getPart().getRevision()).isEqualTo(revision);
  }

  @Test
  void aGroupThatHasLeftTheCutsHistoryIsNotCopied() {
    HistoryPoint other = HistoryPoint.newBuilder().setRevision(write()).setHistoryId(7).build();
    catalog.getJobsBuilder(0).getBackupBuilder().getCutBuilder().putGroups("g1", other);
    assertThat(endedAfterMinutes().getDetail()).contains("compacted or recovered");
  }

  private BackupStep endedAfterMinutes() {
    return TestCluster.eventually(
        20_000,
        "end",
        () -> {
          nowNanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
          tick();
          return ended();
        });
  }

  @Test
  void theStepOfAPausedTenantWaitsForNoOtherCopy() throws InterruptedException {
    tickUntilItHangs();
    CountDownLatch reported = new CountDownLatch(1);
    steps.onProgress(reported::countDown);
    catalog
        .addJobsBuilder()
        .setJobId(2)
        .getOverwriteBuilder()
        .setPauses(true)
        .setCommitting(true)
        .setRestore(true)
        .addGroups("g1")
        .getTenantBuilder()
        .setTenantId(GroupHarness.TENANT);

    Command pause = new Command.Pause(Command.Pause.Step.BEGIN, GroupHarness.TENANT, 2, 1);
    var _ = group.propose(pause).toCompletableFuture().join();

    tick();

    reported.await();
    assertThat(ended().getJobId()).isEqualTo(2);
    assertThat(ended().getError()).isEmpty();
  }
}
