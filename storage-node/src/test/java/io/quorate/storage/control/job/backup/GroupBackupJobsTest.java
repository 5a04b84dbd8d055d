package io.quorate.storage.control.job.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ShardScope;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.AuditLine;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.job.Job;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.job.AffectedTenants;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.JobContexts;
import io.quorate.storage.control.job.JobRunner;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The catalog's part in the schedules and restores of a group. */
final class GroupBackupJobsTest {
  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();

  @BeforeEach
  void thereAreGroups() {
    catalog.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder()
            .setClusterId("3f9a1c00")
            .setFormatLevel(FormatLevel.SUPPORTED.number())
            .build());
    catalog.put(
        CatalogKeys.tenant("system"),
        TenantRecord.newBuilder()
            .setTenantId(Principal.SYSTEM_TENANT_ID)
            .setName("system")
            .build());
    for (String groupId : List.of("g1", "meta")) {
      catalog.put(CatalogKeys.group(groupId), GroupRecord.newBuilder().setGroupId(groupId).build());
    }
  }

  @Test
  void eachOfManyTenantsGetsOneAuditLineAlthoughTheStepIsRepeated() {
    List<TenantRecord> tenants =
        IntStream.rangeClosed(0, AffectedTenants.AUDITED_AT_ONCE)
            .mapToObj(i -> create("t" + i))
            .toList();
    CatalogChange.Builder audit =
        CatalogChange.newBuilder().setAuditRestore(restoreFirstShards(tenants).getJobId());

    assertThat(GroupRestores.unaudited(change(audit).getJob())).hasSize(1);
    assertThat(GroupRestores.unaudited(change(audit).getJob())).isEmpty();
    change(audit);

    for (TenantRecord tenant : tenants) {
      assertThat(catalog.auditLines(tenant.getTenantId()))
          .map(AuditLine::read)
          .map(AuditRecord::getAction)
          .containsExactly("tenant.create", "backup.restore_in_place");
    }
  }

  @Test
  void eachOfManyTenantsGetsTheOutcomeOnce() {
    List<TenantRecord> tenants =
        IntStream.rangeClosed(0, AffectedTenants.AUDITED_AT_ONCE)
            .mapToObj(i -> create("t" + i))
            .toList();
    JobRecord job = restoreFirstShards(tenants);
    change(CatalogChange.newBuilder().setAuditRestore(job.getJobId()));
    for (String groupId : List.of("g1", "meta", "meta", "g1")) {
      job = advance(job, groupId, "");
    }
    CatalogView view = CatalogView.newBuilder().setCluster(read().cluster()).build();
    JobContext context = JobContexts.of(view, new NodeStates(), Set.of(), 0, 0);

    CatalogChange.Builder rest = new JobRunner(() -> 1).next(context, false).orElseThrow().change();
    change(rest);
    change(rest);

    assertThat(read().cluster().getUnauditedJobsList()).isEmpty();
    for (TenantRecord tenant : tenants) {
      assertThat(restoreLines(tenant)).map(AuditRecord::getResult).containsExactly("begun", "ok");
    }
  }

  @Test
  void aTenantLearnsThatItsGroupsRestoreFailedButNotTheReason() {
    TenantRecord acme = create("acme");

    advance(restoreFirstShards(List.of(acme)), "g1", "backup_damaged");

    assertThat(restoreLines(acme)).map(AuditRecord::getResult).containsExactly("begun", "failed");
    assertThat(restoreLines(acme).get(1).getDetailsList())
        .map(AuditRecord.Detail::getName)
        .containsExactly("job", "error", "backup", "group", "shards");
  }

  @Test
  void aRestoreThatWritersDisturbedWarns() {
    TenantRecord acme = create("acme");
    JobRecord job = restoreFirstShards(List.of(acme));
    for (String groupId : List.of("g1", "meta", "meta")) {
      job = advance(job, groupId, "");
    }
    CatalogChange.Builder step = CatalogChange.newBuilder();
    step.getAdvanceJobBuilder()
        .setJobId(job.getJobId())
        .getBackupBuilder()
        .setGroupId("g1")
        .setBackupId("b")
        .getCountsBuilder()
        .setSkipped(3)
        .setConflicts(2);

    assertThat(Job.of(change(step).getJob()).info().warning())
        .contains("clients changed 2 of the keys", "a transaction may be undone only in part");
    assertThat(catalog.audit().get(catalog.audit().size() - 1).toString()).contains("changed 2");
    assertThat(restoreLines(acme).get(1).toString()).contains("only in part");
  }

  @Test
  void aRestoreThatIsCancelledWhileItWritesWarns() {
    JobRecord job = restoreFirstShards(List.of(create("acme")));
    for (String groupId : List.of("g1", "meta", "meta")) {
      job = advance(job, groupId, "");
    }
    CatalogChange.Builder cancel = CatalogChange.newBuilder();
    cancel.getCancelJobBuilder().setJobId(job.getJobId());

    assertThat(Job.of(change(cancel).getJob()).info().warning())
        .contains("may be replaced already");
  }

  private List<AuditRecord> restoreLines(TenantRecord tenant) {
    return catalog.auditLines(tenant.getTenantId()).stream()
        .map(AuditLine::read)
        .filter(line -> line.getAction().equals("backup.restore_in_place"))
        .toList();
  }

  @Test
  void onlyTheLostShardsInTheBackupServeAgain() {
    TenantRecord acme = create("acme");
    catalog.put(CatalogKeys.tenant("acme"), LostShards.with(acme, 0, 2, true));
    JobRecord job = restoreFirstShards(List.of(acme));
    for (String groupId : List.of("g1", "meta", "meta", "g1")) {
      job = advance(job, groupId, "");
    }
    assertThat(job.getResult()).isEqualTo("ok");
    assertThat(LostShards.text(read().tenant("acme"))).isEqualTo("1-2");
  }

  @Test
  void aTenantWithLostAndIntactShardsIsNotRestoredInPlace() {
    catalog.put(CatalogKeys.tenant("acme"), LostShards.with(create("acme"), 0, 2, true));
    CatalogChange.Builder restore = CatalogChange.newBuilder();
    restore.getRestoreInPlaceBuilder().setBackupId("b").setTenant("acme");
    assertThatThrownBy(() -> change(restore)).hasMessageContaining("can't be saved for an undo");
  }

  @Test
  void lostShardsStayLostAfterARestoreOfPrefixesThatShareNothing() {
    TenantRecord acme = create("acme");
    int last = acme.getShards() - 1;
    catalog.put(CatalogKeys.tenant("acme"), LostShards.with(acme, 0, last, true));
    CatalogChange.Builder restore = CatalogChange.newBuilder();
    restore
        .getRestoreInPlaceBuilder()
        .setBackupId("b")
        .setTenant("acme")
        .getSelectedBuilder()
        .addPrefixes(ByteString.copyFromUtf8("a"))
        .addPrefixes(ByteString.copyFromUtf8("b"));
    JobRecord job = change(restore).getJob();
    for (String groupId : List.of("g1", "meta", "meta", "g1")) {
      job = advance(job, groupId, "");
    }
    assertThat(job.getResult()).isEqualTo("ok");
    assertThat(LostShards.text(read().tenant("acme"))).isEqualTo("0-" + last);
  }

  @Test
  void aScheduleSkipsAGroupWithoutShards() {
    assertThat(runSchedule().hasBackup()).isFalse();
    assertThat(read().group("g1").getBackupSchedule().getLastAtMs()).isEqualTo(MapCatalog.NOW_MS);
  }

  private JobRecord runSchedule() {
    CatalogChange.Builder schedule = CatalogChange.newBuilder();
    schedule
        .getScheduleBackupsBuilder()
        .setGroup("g1")
        .getScheduleBuilder()
        .setCron("@daily")
        .setTimeZone("UTC")
        .setKeep(1);
    change(schedule);
    CatalogChange.Builder due = CatalogChange.newBuilder();
    due.getCreateBackupBuilder().setGroup("g1").setScheduled(true);
    return change(due).getJob();
  }

  @Test
  void aFailedScheduledBackupIsAFindingOfItsGroup() {
    create("acme");
    advance(runSchedule(), "g1", "backup_store_full");

    CatalogView view = CatalogView.newBuilder().addAllGroups(read().groups()).build();
    assertThat(BackupFindings.ofCatalog(view, false, MapCatalog.NOW_MS))
        .singleElement()
        .asString()
        .contains("failed for group g1");
  }

  private JobRecord restoreFirstShards(List<TenantRecord> tenants) {
    CatalogChange.Builder restore = CatalogChange.newBuilder();
    ShardScope.Builder scope =
        restore
            .getRestoreInPlaceBuilder()
            .setBackupId("b")
            .setGroup("g9")
            .setOnline(true)
            .getScopeBuilder();
    tenants.forEach(tenant -> scope.addRangesBuilder().setTenantId(tenant.getTenantId()));
    return change(restore).getJob();
  }

  private JobRecord advance(JobRecord job, String groupId, String error) {
    CatalogChange.Builder step = CatalogChange.newBuilder();
    step.getAdvanceJobBuilder()
        .setJobId(job.getJobId())
        .getBackupBuilder()
        .setGroupId(groupId)
        .setBackupId(BackupWorks.current(job).getBackupId())
        .setPlanning(BackupWorks.current(job).getPlanning())
        .setError(error);
    return change(step).getJob();
  }

  private TenantRecord create(String name) {
    return change(
            CatalogChange.newBuilder()
                .setCreateTenant(CreateTenantRequest.newBuilder().setName(name)))
        .getTenant();
  }

  private CatalogTransaction read() {
    return new CatalogTransaction(catalog, MapCatalog.NOW_MS);
  }

  private CatalogChanged change(CatalogChange.Builder change) {
    return catalog.change(administration, change.build());
  }
}
