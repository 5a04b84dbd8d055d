package io.quorate.storage.control.job.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.BackupPart;
import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.CancelJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.DeleteTenantRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobPriority;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ManualBackup;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.RestoreCatalogRequest;
import io.quorate.internal.v1.RestoreInPlaceRequest;
import io.quorate.internal.v1.ScheduleBackupsRequest;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.SuspendTenantRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.VersionRule;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.tenant.BackupSchedules;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tenant acme has shards in g1 and g2. */
class BackupsTest {
  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();

  @BeforeEach
  void thereIsATenant() {
    catalog.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder()
            .setClusterId("3f9a1c00-5d")
            .setFormatLevel(FormatLevel.RECOVERY.number())
            .build());
    for (String groupId : new String[] {"g1", "g2", "meta"}) {
      catalog.put(CatalogKeys.group(groupId), GroupRecord.newBuilder().setGroupId(groupId).build());
    }
    var _ =
        change(
            CatalogChange.newBuilder()
                .setCreateTenant(CreateTenantRequest.newBuilder().setName("acme")));
  }

  @Test
  void aBackupThatIsCancelledDuringItsTestKeepsItsCreator() throws InvalidProtocolBufferException {
    JobRecord job = backUp();
    var _ = done(job, "g1");
    JobRecord.Builder testing = done(job, "g2").toBuilder();
    testing.getBackupBuilder().setKeepOwn(2).getCreatorBuilder().setUsername("cron");
    catalog.put(CatalogKeys.runningJob(job.getJobId()), testing.build());

    var _ =
        change(
            CatalogChange.newBuilder()
                .setCancelJob(CancelJobRequest.newBuilder().setJobId(job.getJobId())));

    String name =
        CatalogKeys.manualBackups(tenant("acme").getTenantId()) + job.getBackup().getBackupId();
    ManualBackup recorded = ManualBackup.parseFrom(catalog.get(name).orElseThrow().value());
    assertThat(recorded.getCreator().getUsername()).isEqualTo("cron");
    assertThat(recorded.getRotates()).isFalse();
  }

  @Test
  void aBackupEndsWithItsManifest() {
    JobRecord job = backUp();
    assertThat(job.getTarget()).isEqualTo("backup/acme-20231114-3f9a1c-1");
    assertThat(job.getBackup().getGroupsList()).containsExactly("g1", "g2", "meta");
    rejects(ErrorCode.CHANGE_IN_PROGRESS, "job 1 is a backup of tenant acme", this::backUp);

    JobRecord next = done(job, "g2");
    assertThat(next.getBackup().getGroupsList()).containsExactly("g1", "meta");
    rejects(ErrorCode.CONFLICT, "has done its part", () -> done(job, "g2"));
    var _ = done(job, "g1");
    JobRecord ended = done(job, "meta");
    assertThat(ended.getResult()).isEqualTo("ok");
    assertThat(ended.getBackup().getPartsList())
        .extracting(BackupPart::getGroupId)
        .containsExactly("g2", "g1");
    assertThat(backUp().getJobId()).isEqualTo(2);
  }

  @Test
  void aJobKeepsItsPriorityAndItsBytesFromStepToStep() {
    CatalogChange.Builder create = CatalogChange.newBuilder();
    create.getCreateBackupBuilder().setTenant("acme").setPriority(JobPriority.JOB_PRIORITY_LOW);
    JobRecord job = change(create);
    assertThat(job.getPriority()).isEqualTo(JobPriority.JOB_PRIORITY_LOW);
    var _ = advance(job, BackupStep.newBuilder().setGroupId("g1").setBytes(10));

    CatalogChange.Builder update = CatalogChange.newBuilder();
    update
        .getUpdateJobBuilder()
        .setJobId(job.getJobId())
        .setPriority(JobPriority.JOB_PRIORITY_HIGH);
    var _ = change(update);
    JobRecord next = advance(job, BackupStep.newBuilder().setGroupId("g2").setBytes(5));
    assertThat(next.getPriority()).isEqualTo(JobPriority.JOB_PRIORITY_HIGH);
    assertThat(next.getBackup().getBytesDone()).isEqualTo(15);

    var _ = done(job, "meta");
    rejects(ErrorCode.CONFLICT, "the job has ended", () -> change(update));
    update.getUpdateJobBuilder().setJobId(99);
    rejects(ErrorCode.NOT_FOUND, "no such job", () -> change(update));
  }

  @Test
  void aScheduledBackupHasThePriorityOfItsSchedule() {
    var _ =
        schedule(
            BackupSchedule.newBuilder()
                .setCron("0 3 * * *")
                .setTimeZone("UTC")
                .setKeep(1)
                .setPriority(JobPriority.JOB_PRIORITY_LOW)
                .build());
    CatalogChange.Builder create = CatalogChange.newBuilder();
    create.getCreateBackupBuilder().setTenant("acme").setScheduled(true);
    assertThat(change(create).getPriority()).isEqualTo(JobPriority.JOB_PRIORITY_LOW);
  }

  @Test
  void aRestoredTenantServesOnceItHasAllKeys() throws InvalidProtocolBufferException {
    JobRecord job = restore();
    assertThat(job.getBackup().getGroupsList()).containsExactly("g1", "g2", "meta");
    assertThat(tenant().getSuspended()).isTrue();
    var _ = done(job, "meta");
    for (CatalogChange.Builder change :
        new CatalogChange.Builder[] {
          CatalogChange.newBuilder()
              .setSuspendTenant(SuspendTenantRequest.newBuilder().setName("copy")),
          CatalogChange.newBuilder()
              .setDeleteTenant(DeleteTenantRequest.newBuilder().setName("copy"))
        }) {
      rejects(ErrorCode.CHANGE_IN_PROGRESS, "job 1 is a restore", () -> change(change));
    }
    var _ = done(job, "g1");
    assertThat(tenant().getSuspended()).isTrue();
    assertThat(done(job, "g2").getResult()).isEqualTo("ok");
    assertThat(tenant().getSuspended()).isFalse();
  }

  @Test
  void aTenantThatLacksKeysIsDeleted() throws InvalidProtocolBufferException {
    JobRecord failed =
        advance(
            restore(),
            BackupStep.newBuilder().setGroupId("g1").setError("backup_damaged").setDetail("why"));
    assertThat(failed.getResult()).isEqualTo("backup_damaged");
    assertThat(failed.getError()).isEqualTo("g1: why");
    assertThat(failed.getEndedAtMs()).isPositive();
    assertThat(tenant().getSuspended()).isTrue();
    assertThat(tenant().getRemoveAtMs()).isEqualTo(MapCatalog.NOW_MS);
  }

  /** The backup has all of its keys, or none. */
  @Test
  void aTenantIsNotPurgedDuringItsBackup() throws InvalidProtocolBufferException {
    JobRecord job = backUp();
    TenantRecord deleted = tenant("acme").toBuilder().setRemoveAtMs(MapCatalog.NOW_MS).build();
    catalog.put(CatalogKeys.tenant("acme"), deleted);
    CatalogChange.Builder purge = CatalogChange.newBuilder();
    purge.getPurgeTenantBuilder().setName("acme").setTenantId(deleted.getTenantId());
    rejects(ErrorCode.CHANGE_IN_PROGRESS, "job 1 is a backup of tenant acme", () -> change(purge));
    for (String groupId : new String[] {"g1", "g2", "meta"}) {
      var _ = done(job, groupId);
    }
    var _ = change(purge);
    assertThat(catalog.get(CatalogKeys.tenant("acme"))).isEmpty();
  }

  /** What is done first must not count for what comes next. */
  @Test
  void aRestoreInPlaceSavesThePresentKeysFirst() throws InvalidProtocolBufferException {
    JobRecord job = restoreInPlace();
    assertThat(job.getTarget()).isEqualTo("backup/b");
    assertThat(job.getBackup().getBackupId()).isEqualTo("acme-20231114-3f9a1c-1");
    rejects(ErrorCode.CHANGE_IN_PROGRESS, "job 1 is a restore of tenant acme", this::backUp);
    for (String groupId : new String[] {"g1", "g2", "meta"}) {
      assertThat(done(job, groupId).getEndedAtMs()).isZero();
    }
    rejects(ErrorCode.CONFLICT, "has done its part", () -> done(job, "g1"));
    BackupStep.Builder last = BackupStep.newBuilder().setBackupId("b");
    for (String groupId : new String[] {"meta", "g1"}) {
      JobRecord running = advance(job, last.setGroupId(groupId));
      assertThat(running.getEndedAtMs()).isZero();
      // Earlier versions know this list alone, and end a job when it is empty.
      assertThat(running.getBackup().getGroupsList()).containsExactly(BackupWorks.NEWER);
    }
    assertThat(advance(job, last.setGroupId("g2")).getResult()).isEqualTo("ok");
    assertThat(tenant("acme").getRemoveAtMs()).isZero();
  }

  @Test
  void aTenantStaysWhenItsRestoreInPlaceEnds() throws InvalidProtocolBufferException {
    JobRecord cancelled =
        change(
            CatalogChange.newBuilder()
                .setCancelJob(CancelJobRequest.newBuilder().setJobId(restoreInPlace().getJobId())));
    assertThat(cancelled.getResult()).isEqualTo("cancelled");
    JobRecord job = restoreInPlace();
    for (String groupId : new String[] {"g1", "g2", "meta"}) {
      var _ = done(job, groupId);
    }
    JobRecord failed =
        advance(
            job,
            BackupStep.newBuilder()
                .setBackupId("b")
                .setGroupId("meta")
                .setError("backup_damaged")
                .setDetail("why"));
    assertThat(failed.getResult()).isEqualTo("backup_damaged");
    assertThat(failed.getError()).isEqualTo("meta: why");
    assertThat(failed.getEndedAtMs()).isPositive();
    assertThat(tenant("acme").getRemoveAtMs()).isZero();
    assertThat(tenant("acme").getSuspended()).isFalse();
  }

  @Test
  void aRestoreInPlaceThatFailsMidwayNamesTheBackupThatUndoesIt() {
    JobRecord job = restoreInPlace();
    for (String groupId : new String[] {"g1", "g2", "meta"}) {
      var _ = done(job, groupId);
    }
    BackupStep.Builder step = BackupStep.newBuilder().setBackupId("b");
    var _ = advance(job, step.setGroupId("meta"));
    JobRecord failed =
        advance(job, step.setGroupId("g1").setError("conflict").setDetail("too many changes"));
    assertThat(failed.getError())
        .startsWith("g1: too many changes; some keys may be replaced already")
        .contains(job.getBackup().getBackupId());
  }

  private JobRecord restoreInPlace() {
    return change(
        CatalogChange.newBuilder()
            .setRestoreInPlace(
                RestoreInPlaceRequest.newBuilder().setBackupId("b").setTenant("acme")));
  }

  @Test
  void aGroupIsBackedUpForAllTenants() {
    catalog.put(
        CatalogKeys.tenant("system"),
        TenantRecord.newBuilder().setTenantId(1).setName("system").build());
    rejects(ErrorCode.NOT_FOUND, "no such group", () -> backUp("g9"));
    JobRecord job = backUp("g2");
    assertThat(job.getTarget()).isEqualTo("backup/g2-20231114-3f9a1c-1");
    assertThat(job.getBackup().getGroupsList()).containsExactly("g2", "meta", BackupWorks.NEWER);
    assertThat(done(job, "g2").getEndedAtMs()).isZero();
    assertThat(done(job, "meta").getResult()).isEqualTo("ok");
  }

  /** It would list a tenant that lacks keys. */
  @Test
  void theClusterIsNotBackedUpDuringARestore() {
    catalog.put(
        CatalogKeys.tenant("system"),
        TenantRecord.newBuilder().setTenantId(1).setName("system").build());
    CatalogChange.Builder backup = CatalogChange.newBuilder();
    backup.getCreateBackupBuilder().setTenant("system");
    JobRecord restore = restore();
    rejects(
        ErrorCode.CHANGE_IN_PROGRESS, "job 1 is a restore of tenant copy", () -> change(backup));
    for (String groupId : new String[] {"meta", "g1", "g2"}) {
      var _ = done(restore, groupId);
    }
    assertThat(change(backup).getBackup().getTenant().getName()).isEqualTo("system");
  }

  private JobRecord backUp(String group) {
    return change(
        CatalogChange.newBuilder()
            .setCreateBackup(CreateBackupRequest.newBuilder().setGroup(group)));
  }

  @Test
  void aCancelledRestoreLeavesNoTenant() throws InvalidProtocolBufferException {
    JobRecord cancelled =
        change(
            CatalogChange.newBuilder()
                .setCancelJob(CancelJobRequest.newBuilder().setJobId(restore().getJobId())));
    assertThat(cancelled.getResult()).isEqualTo("cancelled");
    assertThat(tenant().getRemoveAtMs()).isEqualTo(MapCatalog.NOW_MS);
  }

  @Test
  void anIssuersUserOnlyTriesBackupsUntilAllNodesAreUpgraded() {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.getActorBuilder().setTenant("acme").setSubject("corp:ann");
    RestoreBackupRequest.Builder restore = change.getRestoreBackupBuilder();
    restore.setBackupId("b").setSource("acme").setByOwner(true).getTenantBuilder().setShards(16);
    rejects(ErrorCode.CONFLICT, "needs format level 11", () -> change(change));
    restore.setTrial(true);
    assertThat(change(change).getBackup().getTrial()).isTrue();
  }

  @Test
  void copiesOfASuspendedTenantAreNotServed() throws InvalidProtocolBufferException {
    TenantRecord copy =
        tenant("acme").toBuilder()
            .setName("acme-r99")
            .setTenantId(99)
            .setRestoredBy(tenant("acme").getTenantId())
            .build();
    catalog.put(CatalogKeys.tenant("acme-r99"), copy);
    var _ = suspend(true);
    assertThat(tenant("acme-r99").getSuspended()).isTrue();
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.getActorBuilder().setTenant("acme").setSubject("ann");
    RestoreBackupRequest.Builder restore = change.getRestoreBackupBuilder();
    restore.setBackupId("b").setSource("acme").setByOwner(true).getTenantBuilder().setShards(16);
    rejects(ErrorCode.TENANT_SUSPENDED, "suspended", () -> change(change));

    var _ = suspend(false);
    assertThat(tenant("acme-r99").getSuspended()).isFalse();
  }

  private JobRecord suspend(boolean suspended) {
    return change(
        CatalogChange.newBuilder()
            .setSuspendTenant(
                SuspendTenantRequest.newBuilder().setName("acme").setSuspended(suspended)));
  }

  @Test
  void aScheduleHasItsNextRunInItsTimeZone() throws InvalidProtocolBufferException {
    BackupSchedule daily =
        BackupSchedule.newBuilder()
            .setCron("0 3 * * *")
            .setTimeZone("Europe/Berlin")
            .setKeep(2)
            .build();
    TenantRecord scheduled = schedule(daily);
    // It is 2023-11-14T22:13:20Z; three in the morning in Berlin is two by UTC.
    Instant first = Instant.parse("2023-11-15T02:00:00Z");
    assertThat(scheduled.getBackupSchedule().getNextAtMs()).isEqualTo(first.toEpochMilli());

    // Several runs were missed: one is made up for.
    CatalogChange due =
        CatalogChange.newBuilder()
            .setCreateBackup(CreateBackupRequest.newBuilder().setTenant("acme").setScheduled(true))
            .build();
    long later = first.plus(Duration.ofDays(3)).toEpochMilli();
    JobRecord job = catalog.change(administration, due, later).getJob();
    assertThat(job.getBackup().getKeep()).isEqualTo(2);
    assertThat(tenant("acme").getBackupSchedule().getNextAtMs())
        .isEqualTo(first.plus(Duration.ofDays(4)).toEpochMilli());
    assertThat(schedule(null).hasBackupSchedule()).isFalse();

    for (String wrong : new String[] {"", "daily", "0 3 * *", "61 3 * * *", "0 0 31 2 *"}) {
      rejects(
          ErrorCode.INVALID_ARGUMENT,
          "schedule",
          () -> schedule(daily.toBuilder().setCron(wrong).build()));
    }
    rejects(
        ErrorCode.INVALID_ARGUMENT,
        "invalid schedule",
        () -> schedule(daily.toBuilder().setTimeZone("Nowhere").build()));
  }

  /** It is Tuesday, 2023-11-14T22:13:20Z. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 3 * * SUN-THU       | utc           | 0 3 * * 0,1,2,3,4 | 2023-11-15T03:00:00Z
          0 3 * * fri-mon       | UTC           | 0 3 * * 5,6,0,1   | 2023-11-17T03:00:00Z
          0 3 * * SUN-SAT/4     | UTC           | 0 3 * * 0,4       | 2023-11-16T03:00:00Z
          0 3 ? * Monday-Friday | utc+2         | 0 3 * * MON-FRI   | 2023-11-15T01:00:00Z
          0 3 * * SAT-SUN       | UTC           | 0 3 * * SAT-SUN   | 2023-11-18T03:00:00Z
          0 23-1 1 DEC-FEB *    | UTC           | 0 23,0,1 1 12,1,2 * | 2023-12-01T00:00:00Z
          @daily                | europe/berlin | 0 0 * * *         | 2023-11-14T23:00:00Z
          @weekly               | UTC           | 0 0 * * 0         | 2023-11-19T00:00:00Z
          """)
  void aScheduleIsStoredInItsNormalForm(String cron, String zone, String stored, Instant next) {
    BackupSchedule schedule =
        schedule(BackupSchedule.newBuilder().setCron(cron).setTimeZone(zone).setKeep(1).build())
            .getBackupSchedule();

    assertThat(schedule.getCron()).isEqualTo(stored);
    assertThat(Instant.ofEpochMilli(schedule.getNextAtMs())).isEqualTo(next);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 0 3 * * *     | UTC     | must have five fields
          @reboot         | UTC     | or be @hourly
          0 24 * * *      | UTC     | the hour is "24"
          0 30-2 * * *    | UTC     | the hour is "30-2"
          0 3- * * *      | UTC     | the hour is "3-"
          */0 3 * * *     | UTC     | the minute is "*/0"
          0 3 * * MON-XYZ | UTC     | the day of week is "MON-XYZ"
          0 3 * * *       | Germany | the time zone "Germany" is unknown
          """)
  void anInvalidScheduleNamesItsField(String cron, String zone, String message) {
    rejects(
        ErrorCode.INVALID_ARGUMENT,
        message,
        () -> schedule(BackupSchedule.newBuilder().setCron(cron).setTimeZone(zone).build()));
  }

  /** In Berlin, there is no 02:30 on the first of these days, and there are two on the last. */
  @Test
  void aDailyScheduleRunsOnceOnEachDay() {
    assertThat(runs("30 2 * * *", "2026-03-28T12:00:00Z", 2))
        .containsExactly("2026-03-29T01:30:00Z", "2026-03-30T00:30:00Z");
    assertThat(runs("30 2 * * *", "2026-10-24T12:00:00Z", 2))
        .containsExactly("2026-10-25T00:30:00Z", "2026-10-26T01:30:00Z");
    assertThat(runs("30 2 * * *", "2026-10-25T01:10:00Z", 1))
        .as("after a run that was late")
        .containsExactly("2026-10-26T01:30:00Z");
    assertThat(runs("0 * * * *", "2026-10-24T23:30:00Z", 3))
        .containsExactly("2026-10-25T00:00:00Z", "2026-10-25T01:00:00Z", "2026-10-25T02:00:00Z");
  }

  /** The next runs in Berlin, each of which begins some seconds late. */
  private List<String> runs(String cron, String from, int count) {
    List<String> runs = new ArrayList<>();
    BackupSchedule schedule =
        BackupSchedule.newBuilder().setCron(cron).setTimeZone("Europe/Berlin").build();
    Instant now = Instant.parse(from);
    for (int i = 0; i < count; i++) {
      CatalogTransaction transaction = new CatalogTransaction(catalog, now.toEpochMilli());
      Instant next =
          Instant.ofEpochMilli(BackupSchedules.next(schedule, transaction).getNextAtMs());
      runs.add(next.toString());
      now = next.plusSeconds(5);
    }
    return runs;
  }

  @Test
  void testsOfTheWholeClusterWaitForTheUpgrade() {
    catalog.put(
        CatalogKeys.tenant("system"),
        TenantRecord.newBuilder().setTenantId(1).setName("system").build());
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change
        .getScheduleBackupsBuilder()
        .setTenant("system")
        .getScheduleBuilder()
        .setCron("0 3 * * *")
        .setTimeZone("UTC")
        .setTrial(true);
    rejects(ErrorCode.CONFLICT, "needs format level", () -> change(change));
    change.getScheduleBackupsBuilder().getScheduleBuilder().setTrial(false);
    var _ = change(change);
  }

  @Test
  void aBackupEndsWhenItsTrialCannotBegin() throws InvalidProtocolBufferException {
    BackupSchedule tried =
        BackupSchedule.newBuilder()
            .setCron("0 3 * * *")
            .setTimeZone("UTC")
            .setKeep(2)
            .setTrial(true)
            .build();
    var _ = schedule(tried);
    // No group is left for a new tenant.
    var _ =
        change(
            CatalogChange.newBuilder()
                .setCreateTenant(
                    CreateTenantRequest.newBuilder()
                        .setName("own")
                        .addAllowedGroups("g1")
                        .addAllowedGroups("g2")));
    JobRecord job =
        change(
            CatalogChange.newBuilder()
                .setCreateBackup(
                    CreateBackupRequest.newBuilder().setTenant("acme").setScheduled(true)));
    var _ = List.of(done(job, "g1"), done(job, "g2"));
    JobRecord ended = done(job, "meta");
    assertThat(ended.getResult()).isEqualTo("ok");
    assertThat(ended.getError()).startsWith("the backup was not tried: all groups are reserved");
    assertThat(tenant("acme").getBackupSchedule().getFailed()).isTrue();
    assertThat(catalog.get(CatalogKeys.tenant("trial-2"))).isEmpty();
  }

  /** The alert and the backup after a gap in the archive depend on it. */
  @Test
  void aChangedScheduleKeepsTheStateOfItsLastBackup() throws InvalidProtocolBufferException {
    BackupSchedule daily =
        BackupSchedule.newBuilder().setCron("0 3 * * *").setTimeZone("UTC").setKeep(2).build();
    var _ = schedule(daily);
    JobRecord job =
        change(
            CatalogChange.newBuilder()
                .setCreateBackup(
                    CreateBackupRequest.newBuilder().setTenant("acme").setScheduled(true)));
    var _ = advance(job, BackupStep.newBuilder().setGroupId("g1").setError("backup_store_full"));
    assertThat(tenant("acme").getBackupSchedule().getNextAtMs())
        .as("its repetition")
        .isEqualTo(MapCatalog.NOW_MS + 15 * 60_000);

    BackupSchedule changed = schedule(daily.toBuilder().setKeep(3).build()).getBackupSchedule();
    assertThat(changed.getKeep()).isEqualTo(3);
    assertThat(changed.getFailed()).isTrue();
    assertThat(changed.getLastAtMs()).isEqualTo(MapCatalog.NOW_MS);
  }

  /** Groups never accept the id of a purged tenant again, and the backup may have that id. */
  @Test
  void aClusterThatHasPurgedATenantIsNotNew() throws InvalidProtocolBufferException {
    catalog.put(
        CatalogKeys.tenant("system"),
        TenantRecord.newBuilder().setTenantId(2).setName("system").build());
    CatalogChange.Builder cancel = CatalogChange.newBuilder();
    cancel.getCancelJobBuilder().setJobId(restore().getJobId());
    var _ = change(cancel);
    CatalogChange.Builder purge = CatalogChange.newBuilder();
    purge.getPurgeTenantBuilder().setName("copy").setTenantId(tenant().getTenantId());
    var _ = change(purge);
    CatalogChange.Builder cluster = CatalogChange.newBuilder();
    cluster.getRestoreBackupBuilder().setBackupId("b");
    rejects(ErrorCode.CONFLICT, "into a new cluster", () -> change(cluster));
  }

  /** The bootstrap of a new cluster made the same tenant, with another number of shards. */
  @Test
  void aRestoredTenantHasAllItsShards() throws InvalidProtocolBufferException {
    catalog.put(
        CatalogKeys.tenant("system"),
        TenantRecord.newBuilder().setTenantId(1).setName("system").build());
    JobRecord job =
        change(
            CatalogChange.newBuilder()
                .setRestoreBackup(RestoreBackupRequest.newBuilder().setBackupId("b")));
    TenantRecord record = tenant("acme").toBuilder().setShards(64).build();
    RestoreCatalogRequest.Builder request =
        RestoreCatalogRequest.newBuilder().setJobId(job.getJobId());
    request.addRowsBuilder().setName(CatalogKeys.tenant("acme")).setRecord(record.toByteString());
    for (int attempt = 0; attempt < 2; attempt++) {
      var _ = change(CatalogChange.newBuilder().setRestoreCatalog(request));
      int shards = 0;
      for (CatalogRecord route :
          catalog.list(CatalogKeys.routes(record.getTenantId()), "", Integer.MAX_VALUE)) {
        ShardRangeRecord range = ShardRangeRecord.parseFrom(route.value());
        assertThat(range.getFirstShard()).isEqualTo(shards);
        shards = range.getLastShard() + 1;
      }
      assertThat(shards).isEqualTo(64);
    }

    request.getCutBuilder().setAtMs(1);
    var _ = change(CatalogChange.newBuilder().setRestoreCatalog(request));
    request.getCutBuilder().setAtMs(2);
    assertThatThrownBy(() -> change(CatalogChange.newBuilder().setRestoreCatalog(request)))
        .hasMessageContaining("another time");
  }

  @Test
  void aClusterRestoreKeepsTheVersionRulesOfItsTenants() throws InvalidProtocolBufferException {
    catalog.put(
        CatalogKeys.tenant("system"),
        TenantRecord.newBuilder().setTenantId(1).setName("system").build());
    JobRecord job =
        change(
            CatalogChange.newBuilder()
                .setRestoreBackup(RestoreBackupRequest.newBuilder().setBackupId("b")));
    VersionRule rule = VersionRule.newBuilder().setVersions(10).build();
    RestoreCatalogRequest.Builder request =
        RestoreCatalogRequest.newBuilder().setJobId(job.getJobId());
    request
        .addRowsBuilder()
        .setName(CatalogKeys.tenant("acme"))
        .setRecord(tenant("acme").toBuilder().addVersionRules(rule).build().toByteString());

    var _ = change(CatalogChange.newBuilder().setRestoreCatalog(request));

    assertThat(tenant("acme").getVersionRulesList()).containsExactly(rule);
  }

  private TenantRecord schedule(@Nullable BackupSchedule schedule) {
    ScheduleBackupsRequest.Builder request = ScheduleBackupsRequest.newBuilder().setTenant("acme");
    if (schedule != null) {
      request.setSchedule(schedule);
    }
    return catalog
        .change(administration, CatalogChange.newBuilder().setScheduleBackups(request).build())
        .getTenant();
  }

  private TenantRecord tenant() throws InvalidProtocolBufferException {
    return tenant("copy");
  }

  private TenantRecord tenant(String name) throws InvalidProtocolBufferException {
    return TenantRecord.parseFrom(catalog.get(CatalogKeys.tenant(name)).orElseThrow().value());
  }

  private JobRecord backUp() {
    return change(
        CatalogChange.newBuilder()
            .setCreateBackup(CreateBackupRequest.newBuilder().setTenant("acme")));
  }

  private JobRecord restore() {
    return change(
        CatalogChange.newBuilder()
            .setRestoreBackup(
                RestoreBackupRequest.newBuilder()
                    .setBackupId("b")
                    .setTenant(CreateTenantRequest.newBuilder().setName("copy"))));
  }

  private JobRecord done(JobRecord job, String groupId) {
    BackupStep.Builder step = BackupStep.newBuilder().setGroupId(groupId);
    if (!groupId.equals("meta") && !job.getBackup().getRestore()) {
      step.getPartBuilder().setGroupId(groupId);
    }
    return advance(job, step);
  }

  private JobRecord advance(JobRecord job, BackupStep.Builder step) {
    return change(
        CatalogChange.newBuilder()
            .setAdvanceJob(
                AdvanceJobRequest.newBuilder().setJobId(job.getJobId()).setBackup(step)));
  }

  private JobRecord change(CatalogChange.Builder change) {
    return catalog.change(administration, change.build()).getJob();
  }

  private static void rejects(ErrorCode code, String message, Runnable change) {
    assertThatThrownBy(change::run)
        .isInstanceOfSatisfying(QuorateException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContaining(message);
  }
}
