package io.quorate.storage.control.admin.tenant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ScheduleBackupsRequest;
import io.quorate.internal.v1.ScheduledBackup;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Conditions and audit lines of schedules. The tenant acme has a daily one. */
final class BackupSchedulesTest {
  private static final BackupSchedule DAILY =
      BackupSchedule.newBuilder()
          .setCron("0 3 * * *")
          .setTimeZone("UTC")
          .setKeep(2)
          .setKeepWeeks(5)
          .build();
  private static final BackupSchedule LATER =
      DAILY.toBuilder().setCron("0 4 * * *").clearKeepWeeks().build();

  private static final ScheduleBackupsRequest DEFAULT =
      ScheduleBackupsRequest.newBuilder().setSchedule(DAILY).setIsDefault(true).build();

  private final Administration rules = new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();
  private String tag;

  @BeforeEach
  void createTheSchedule() {
    catalog.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder()
            .setClusterId("3f9a1c00-5d")
            .setFormatLevel(FormatLevel.SUPPORTED.number())
            .build());
    catalog.put(CatalogKeys.group("g1"), GroupRecord.newBuilder().setGroupId("g1").build());
    var tenant = CreateTenantRequest.newBuilder().setName("acme");
    var _ = catalog.change(rules, CatalogChange.newBuilder().setCreateTenant(tenant).build());
    tag = DefinitionTags.of(set(put(DAILY).setIfAbsent(true)));
  }

  @Test
  void theDefaultScheduleComesOnceAndStaysDeleted() {
    addSystem(TenantRecord.newBuilder());
    assertThat(scheduleCluster(DEFAULT).hasBackupSchedule()).isTrue();

    var _ = scheduleCluster(ScheduleBackupsRequest.getDefaultInstance());

    assertThat(scheduleCluster(DEFAULT).hasBackupSchedule()).isFalse();
  }

  @Test
  void anUpgradedClusterKeepsItsOwnSchedule() {
    addSystem(TenantRecord.newBuilder().setBackupSchedule(LATER));

    assertThat(scheduleCluster(DEFAULT).getBackupSchedule()).isEqualTo(LATER);
  }

  @Test
  void aScheduleThatWasDeletedBeforeTheUpgradeStaysDeleted() {
    addSystem(TenantRecord.newBuilder());
    catalog.put(CatalogKeys.scheduledBackups(99) + "old", ScheduledBackup.getDefaultInstance());

    TenantRecord system = scheduleCluster(DEFAULT);

    assertThat(system.hasBackupSchedule()).isFalse();
    assertThat(system.getBackupScheduleDecided()).isTrue();
  }

  private void addSystem(TenantRecord.Builder system) {
    catalog.put(CatalogKeys.tenant("system"), system.setName("system").setTenantId(99).build());
  }

  private TenantRecord scheduleCluster(ScheduleBackupsRequest request) {
    var change =
        CatalogChange.newBuilder().setScheduleBackups(request.toBuilder().setTenant("system"));
    return catalog.change(rules, change.build()).getTenant();
  }

  @Test
  void creatingRejectsAnExistingSchedule() {
    assertFails(put(LATER).setIfAbsent(true));
  }

  @Test
  void aCreationCanBeRetried() {
    assertThat(set(put(DAILY).setIfAbsent(true))).isEqualTo(DAILY);
  }

  @Test
  void anEditOfAnOutdatedScheduleIsRejected() {
    var _ = set(put(LATER).setIfMatch(tag));
    assertFails(put(DAILY).setIfMatch(tag));
  }

  @Test
  void anEditDoesNotBringBackAnEndedSchedule() {
    var _ = set(unschedule());
    assertFails(put(LATER).setIfMatch(tag));
  }

  @Test
  void aRunDoesNotOutdateAnEdit() {
    var due = CreateBackupRequest.newBuilder().setTenant("acme").setScheduled(true);
    var _ =
        catalog.change(
            rules,
            CatalogChange.newBuilder().setCreateBackup(due).build(),
            MapCatalog.NOW_MS + Duration.ofDays(1).toMillis());

    assertThat(set(put(LATER).setIfMatch(tag))).isEqualTo(LATER);
  }

  @Test
  void theAuditLineHasTheOldAndTheNewValues() {
    var _ = set(put(LATER));
    assertThat(audited())
        .containsExactly(
            "cron=0 4 * * *",
            "old_cron=0 3 * * *",
            "time_zone=UTC",
            "keep=2",
            "old_keep_weeks=5",
            "trial=false",
            "priority=normal");
  }

  @Test
  void theAuditLineOfAnEndedScheduleHasItsValues() {
    var _ = set(unschedule());
    assertThat(audited())
        .contains("old_cron=0 3 * * *", "old_keep=2")
        .allMatch(detail -> detail.startsWith("old_"));
  }

  private static CatalogChange.Builder unschedule() {
    return CatalogChange.newBuilder()
        .setScheduleBackups(ScheduleBackupsRequest.newBuilder().setTenant("acme"));
  }

  private static CatalogChange.Builder put(BackupSchedule schedule) {
    CatalogChange.Builder change = unschedule();
    change.getScheduleBackupsBuilder().setSchedule(schedule);
    return change;
  }

  private BackupSchedule set(CatalogChange.Builder change) {
    return DefinitionTags.settings(
        catalog.change(rules, change.build()).getTenant().getBackupSchedule());
  }

  private void assertFails(CatalogChange.Builder change) {
    assertThatThrownBy(() -> set(change))
        .isInstanceOfSatisfying(
            QuorateException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.PRECONDITION_FAILED));
  }

  private List<String> audited() {
    List<AuditRecord> log = catalog.audit();
    return log.get(log.size() - 1).getDetailsList().stream()
        .map(detail -> detail.getName() + "=" + detail.getValue())
        .toList();
  }
}
