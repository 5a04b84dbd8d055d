package io.quorate.storage.background.backup.create;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupFilesRequest;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ManualBackup;
import io.quorate.internal.v1.ScheduledBackup;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.GroupHarness;
import io.quorate.storage.background.backup.files.CountingFiles;
import io.quorate.storage.background.backup.store.BackupFile;
import io.quorate.storage.background.backup.store.BackupId;
import io.quorate.storage.background.backup.store.BackupLedger;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.BackupStoreTest;
import io.quorate.storage.background.backup.store.TestKeys;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.snapshot.SnapshotMetadata;
import io.quorate.storage.data.snapshot.SnapshotWriter;
import io.quorate.storage.platform.config.BackupConfig;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last step of backups of the tenant "a", whose one group wrote its part on another node. */
class BackupCompletionTest {
  private static final String CLUSTER = "3f9a1c00";
  private static final long DAY_MS = Instant.parse("2024-12-31T00:00:00Z").toEpochMilli();

  @TempDir Path directory;
  private Path home;
  private BackupStore store;
  private Group meta;
  private long copyBeganAtMs;
  private final CatalogView.Builder catalog = CatalogView.newBuilder();
  private final List<BackupFilesRequest> witnessed = new ArrayList<>();
  private BackupCompletion.Witness witness = (files, view) -> witnessed.add(files);

  @BeforeEach
  void open() throws IOException {
    home = Files.createDirectory(directory.resolve("store"));
    store = reopened();
    meta = GroupHarness.group(directory.resolve("meta"), () -> false);
    catalog.getClusterBuilder().setClusterId(CLUSTER);
    catalog
        .addTenantsBuilder()
        .setName("a")
        .setTenantId(3)
        .setShards(1)
        .getBackupScheduleBuilder()
        .setKeep(1);
  }

  @AfterEach
  void close() {
    meta.close();
  }

  private BackupStore reopened() {
    return new BackupStore(new BackupConfig(Optional.of(home), Optional.empty(), TestKeys.KEY));
  }

  /** A scheduled backup whose part is written; without a cut, as an earlier version began it. */
  private JobRecord.Builder job(long jobId, boolean hasCut) throws IOException {
    Optional<Cut> cut =
        Optional.of(Cut.newBuilder().setAtMs(DAY_MS + jobId).build()).filter(_ -> hasCut);
    String backupId = BackupId.of("a", DAY_MS, CLUSTER, jobId, cut);
    byte[] sha256 = BackupStoreTest.write(store, backupId, "g1-n2-1.qsnap", "keys");
    JobRecord.Builder job = JobRecord.newBuilder().setJobId(jobId).setStartedAtMs(DAY_MS + jobId);
    BackupWork.Builder work =
        job.getBackupBuilder().setBackupId(backupId).setKeep(1).setTenant(catalog.getTenants(0));
    cut.ifPresent(work::setCut);
    work.addPartsBuilder()
        .setGroupId("g1")
        .setNodeId("n2")
        .setFile("g1-n2-1.qsnap")
        .setSizeBytes(Files.size(home.resolve(backupId).resolve("g1-n2-1.qsnap")))
        .setSha256(ByteString.copyFrom(sha256));
    return job;
  }

  private List<String> complete(JobRecord.Builder job, boolean isCancelled) {
    return complete(job, () -> isCancelled);
  }

  private List<String> complete(JobRecord.Builder job, BooleanSupplier cancelled) {
    BackupWriter writer =
        new BackupWriter(store, "n1", BackgroundThrottle.unlimited(), cancelled, new LongAdder());
    return new BackupCompletion(writer, witness, copyBeganAtMs)
        .complete(job.build(), meta, catalog::build)
        .getDeletedBackupsList();
  }

  /** Completes a backup and records it as the end of its job does. */
  private String made(JobRecord.Builder job) {
    var _ = complete(job, false);
    BackupWork work = job.getBackup();
    if (work.hasCut()) {
      put(
          CatalogKeys.scheduledBackups(work.getTenant().getTenantId()) + work.getBackupId(),
          ScheduledBackup.newBuilder()
              .setBackupId(work.getBackupId())
              .setCreatedAtMs(job.getStartedAtMs())
              .build()
              .toByteArray());
    }
    return work.getBackupId();
  }

  /** A manual backup with {@code keep=1}, whose part has the right checksum but no rows. */
  private JobRecord.Builder unreadable(long jobId) throws IOException {
    JobRecord.Builder job = job(jobId, true);
    job.getBackupBuilder().clearKeep().setKeepOwn(1).getCreatorBuilder().setUsername("cron");
    return job;
  }

  /** A manual backup with {@code keep=1} that passes a test. */
  private JobRecord.Builder rotating(long jobId) throws IOException {
    JobRecord.Builder job = unreadable(jobId);
    String backupId = job.getBackup().getBackupId();
    Files.delete(part(job));
    var info = new SnapshotMetadata(backupId, "g1", DAY_MS, Position.EMPTY);
    try (BackupFile file = store.create(backupId, "g1-n2-1.qsnap");
        SnapshotWriter out =
            SnapshotWriter.create(file, info, true, BackgroundThrottle.unlimited(), () -> false)) {
      var _ = out.finish();
      job.getBackupBuilder()
          .getPartsBuilder(0)
          .setSizeBytes(file.size())
          .setSha256(ByteString.copyFrom(file.sha256()));
    }
    return job;
  }

  private String madeByHand(JobRecord.Builder job) {
    var _ = complete(job, false);
    BackupWork work = job.getBackup();
    put(
        CatalogKeys.manualBackups(work.getTenant().getTenantId()) + work.getBackupId(),
        ManualBackup.newBuilder()
            .setBackupId(work.getBackupId())
            .setCreatedAtMs(job.getStartedAtMs())
            .setCreator(work.getCreator())
            .setRotates(true)
            .build()
            .toByteArray());
    return work.getBackupId();
  }

  @Test
  void aRotationAndAScheduleLeaveEachOthersBackups() throws IOException {
    var _ = made(job(1, true));
    var _ = madeByHand(rotating(2));
    String scheduled = made(job(3, true));
    String own = madeByHand(rotating(4));

    assertThat(listed()).containsExactly(own, scheduled);
  }

  @Test
  void aRotationDeletesNothingForABackupThatFailsItsTest() throws IOException {
    String good = madeByHand(rotating(1));
    JobRecord.Builder job = unreadable(2);

    assertThatThrownBy(() -> complete(job, false)).hasMessageContaining("can't be used");
    assertThat(listed()).containsExactly(good);
  }

  @Test
  void aDamagedBackupTakesNoPlaceInARotation() throws IOException {
    store.keepLedger(() -> DAY_MS);
    List<String> made = new ArrayList<>();
    for (int jobId = 1; jobId <= 3; jobId++) {
      JobRecord.Builder job = rotating(jobId);
      job.getBackupBuilder().setKeepOwn(2);
      made.add(0, madeByHand(job));
      if (jobId == 2) {
        store.ledger().noteBackup(made.get(0), BackupLedger.State.DAMAGED, "");
      }
    }

    assertThat(listed()).isEqualTo(made);
  }

  @Test
  void aRotationLeavesABackupThatIsInUseOrOfTheOriginalCluster() throws IOException {
    String ofOriginal = madeByHand(rotating(1));
    copyBeganAtMs = DAY_MS + 2;
    String inUse = madeByHand(rotating(2));
    catalog.addJobsBuilder().getBackupBuilder().setBackupId(inUse);

    String newest = madeByHand(rotating(3));

    assertThat(listed()).containsExactly(newest, inUse, ofOriginal);
  }

  private void put(String key, byte[] record) {
    Command.Mutation put = new Command.Mutation(CatalogKeys.bytes(key), false, record);
    var _ =
        meta.propose(new Command.CatalogUpdate(List.of(), List.of(put)))
            .toCompletableFuture()
            .join();
  }

  private Path part(JobRecord.Builder job) {
    return home.resolve(job.getBackup().getBackupId()).resolve("g1-n2-1.qsnap");
  }

  private List<String> listed() {
    return store.list().stream().map(BackupInfo::backupId).toList();
  }

  @Test
  void aBackupWhosePartIsNotInTheStoreFailsAndDeletesNothing() throws IOException {
    String good = made(job(1, true));
    JobRecord.Builder job = job(2, true);
    Files.delete(part(job));
    assertThatThrownBy(() -> complete(job, false))
        .hasMessageContaining("lacks")
        .hasMessageContaining("g1-n2-1");
    assertThat(listed()).containsExactly(good);
  }

  @Test
  void aCloneDeletesOnlyItsOwnBackups() throws IOException {
    String ofEarlierVersion = made(job(1, false));
    catalog.getTenantsBuilder(0).getBackupScheduleBuilder().setKeep(2);
    String ofOriginal = made(job(2, true));
    catalog.getTenantsBuilder(0).getBackupScheduleBuilder().setKeep(1);
    copyBeganAtMs = DAY_MS + 3;
    var _ = made(job(4, true));
    String newest = made(job(5, true));
    assertThat(listed()).containsExactly(newest, ofOriginal, ofEarlierVersion);
  }

  @Test
  void aPartOfThisNodeMustBeFoundByAnotherOne() throws IOException {
    var _ = made(job(1, true));
    assertThat(witnessed).isEmpty();
    JobRecord.Builder job = job(2, true);
    job.getBackupBuilder().getPartsBuilder(0).setNodeId("n1");
    witness =
        (files, view) -> {
          throw ErrorCode.BACKUP_STORE_MISMATCH.error("not found: " + files.getSizesMap());
        };
    assertThatThrownBy(() -> complete(job, false))
        .hasMessageContaining("{g1-n2-1.qsnap=" + Files.size(part(job)) + "}");
    assertThat(listed()).hasSize(1).doesNotContain(job.getBackup().getBackupId());
  }

  @Test
  void aDamagedBackupDoesNotReplaceAGoodOne() throws IOException {
    String good = made(job(1, true));
    JobRecord.Builder job = job(2, true);
    byte[] bytes = Files.readAllBytes(part(job));
    bytes[bytes.length - 1] ^= 1;
    Files.write(part(job), bytes);
    assertThatThrownBy(() -> complete(job, false)).hasMessageContaining("fails its checksum");
    assertThat(listed()).containsExactly(good);
  }

  @Test
  void retentionDeletesOwnBackupsAndThoseOfEarlierVersionsButNotThoseOfACopy() throws IOException {
    var _ = made(job(1, false));
    String own = made(job(2, true));
    assertThat(listed()).containsExactly(own);
    JobRecord.Builder ofCopy = job(3, true);
    ofCopy.getBackupBuilder().setKeep(1).getTenantBuilder().setTenantId(9);
    var _ = complete(ofCopy, false);

    JobRecord.Builder next = job(4, true);
    assertThat(complete(next, false)).containsExactly(own);
    assertThat(listed())
        .containsExactly(next.getBackup().getBackupId(), ofCopy.getBackup().getBackupId());
  }

  @Test
  void aBackupThatSomebodyDeletedDoesNotCountAsKept() throws IOException {
    catalog.getTenantsBuilder(0).getBackupScheduleBuilder().setKeep(2);
    String first = made(job(1, true));
    String second = made(job(2, true));
    store.delete(second);
    JobRecord.Builder third = job(3, true);
    assertThat(complete(third, false)).containsExactly(second);
    assertThat(listed()).containsExactly(third.getBackup().getBackupId(), first);
  }

  @Test
  void aBackupThatIsBeingRestoredStays() throws IOException {
    String first = made(job(1, true));
    catalog.addJobsBuilder().getBackupBuilder().setBackupId(first);
    assertThat(listed()).containsExactly(first);
    String second = made(job(2, true));
    assertThat(listed()).containsExactly(second, first);
  }

  @Test
  void aBackupStaysIfItsRestoreBeginsWhileTheNewOneIsVerified() throws IOException {
    String first = made(job(1, true));
    JobRecord.Builder second = job(2, true);
    Path manifest = part(second).resolveSibling("manifest.json");
    BooleanSupplier restoreBegins =
        () -> {
          if (Files.exists(manifest)) {
            catalog.addJobsBuilder().getBackupBuilder().setBackupId(first);
          }
          return false;
        };
    assertThat(complete(second, restoreBegins)).isEmpty();
    assertThat(listed()).contains(first);
  }

  /** Names are reused, and numbers are not. */
  @Test
  void theBackupsOfAFormerTenantStay() throws IOException {
    String ofEarlierVersion = made(job(1, false));
    catalog.getTenantsBuilder(0).setTenantId(4);
    String former = made(job(2, true));
    catalog.getTenantsBuilder(0).setTenantId(5);
    String current = made(job(3, true));
    assertThat(listed()).containsExactly(current, former, ofEarlierVersion);
  }

  /** As when the schedule is changed, or deleted, while a backup runs. */
  @Test
  void theCurrentScheduleSaysWhatIsKept() throws IOException {
    List<JobRecord.Builder> jobs = List.of(job(1, true), job(2, true), job(3, true), job(4, true));
    catalog.getTenantsBuilder(0).clearBackupSchedule();
    List<String> made = jobs.subList(0, 3).stream().map(this::made).toList();
    assertThat(listed()).as("without a schedule").hasSize(3);
    catalog.getTenantsBuilder(0).getBackupScheduleBuilder().setKeep(2);
    String last = made(jobs.get(3));
    assertThat(listed()).containsExactly(last, made.get(2));
  }

  @Test
  void onlyWhatAFailedJobOfThisHistoryLeftIsDeleted() throws IOException {
    JobRecord.Builder failed = job(1, true).setResult("cancelled");
    put(CatalogKeys.endedJob(1), failed.build().toByteArray());
    JobRecord.Builder ofCopy = job(1, false);
    JobRecord.Builder running = job(2, true);
    var _ = made(job(3, true));
    assertThat(part(failed).getParent()).doesNotExist();
    assertThat(List.of(part(ofCopy), part(running))).allMatch(Files::exists);
  }

  /** A restart has emptied the cache of manifests, and the store does not let one be read. */
  @Test
  void nothingOfABackupThatCanNotBeReadIsDeleted() throws IOException {
    JobRecord.Builder old = job(1, false);
    Path manifest = home.resolve(made(old)).resolve("manifest.json");
    Files.delete(manifest);
    Files.createSymbolicLink(manifest, manifest);
    store = reopened();
    assertThat(complete(job(2, true), false)).isEmpty();
    assertThat(part(old)).exists();
  }

  @Test
  void requestsDoNotGrowWithTheNumberOfEarlierBackups() throws IOException {
    catalog.getTenantsBuilder(0).getBackupScheduleBuilder().setKeep(100);
    List<Integer> requests = new ArrayList<>();
    for (int jobId = 1; jobId <= 20; jobId++) {
      CountingFiles files = new CountingFiles(home);
      store = new BackupStore(files, TestKeys.KEY);
      var _ = made(job(jobId, true));
      requests.add(files.requests);
    }
    assertThat(requests).containsOnly(requests.get(0));
  }

  @Test
  void aCancelledBackupIsNotCompleted() throws IOException {
    JobRecord.Builder job = job(1, true);
    assertThatThrownBy(() -> complete(job, true)).isInstanceOf(CancellationException.class);
    assertThat(listed()).isEmpty();
  }

  @Test
  void theIdOfTheLongestNameFitsIntoAFilesHeader() {
    String id =
        BackupId.of(
            "a".repeat(63), DAY_MS, CLUSTER, 1L << 53, Optional.of(Cut.getDefaultInstance()));
    assertThat(new SnapshotMetadata(id, "g1", 0, Position.EMPTY).clusterId()).isEqualTo(id);
    assertThat(BackupId.parse(id).orElseThrow().jobId()).isEqualTo(1L << 53);
  }
}
