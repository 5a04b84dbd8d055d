package io.quorate.storage.control.job;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.AuditLine;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.storage.control.job.JobCluster.Start;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each kind of job has its beginning and its real outcome in the audit logs. */
final class JobAuditTest {
  private static final Set<Start> OF_THE_TENANT =
      EnumSet.of(Start.BACKUP, Start.RESTORE, Start.IN_PLACE, Start.REVERT, Start.MOVE);

  private final JobCluster cluster = new JobCluster();

  @ParameterizedTest
  @EnumSource(Start.class)
  void aJobThatSucceeds(Start start) {
    long jobId = cluster.begin(start);
    assertThat(results(Principal.SYSTEM_TENANT_ID, jobId)).containsExactly("begun");

    cluster.run(0, 0);

    assertOutcome(start, jobId, "ok");
  }

  @ParameterizedTest
  @EnumSource(Start.class)
  void aJobThatFails(Start start) {
    long jobId = cluster.begin(start);
    cluster.stuck.add(jobId);

    cluster.run(JobCluster.DEADLINE_MS + 1, 1);
    cluster.stuck.clear();
    cluster.run(0, 0);

    assertOutcome(start, jobId, "failed");
    assertThat(detail(lines(Principal.SYSTEM_TENANT_ID, jobId).get(1), "error"))
        .isEqualTo("deadline_exceeded");
  }

  @ParameterizedTest
  @EnumSource(Start.class)
  void aJobThatIsCancelled(Start start) {
    long jobId = cluster.begin(start);
    CatalogChange.Builder cancel = CatalogChange.newBuilder();
    cancel.getCancelJobBuilder().setJobId(jobId);

    cluster.catalog.change(cancel);
    cluster.run(0, 0);
    cluster.catalog.change(cancel);

    assertOutcome(start, jobId, "cancelled");
  }

  @Test
  void aTestThatFindsDamage() {
    CatalogChange.Builder test = CatalogChange.newBuilder();
    test.getTestBackupBuilder().getWorkBuilder().setTenant("acme").setTenantId(TENANT);
    long jobId = cluster.catalog.change(test).getJobId();
    CatalogChange.Builder step = CatalogChange.newBuilder();
    step.getAdvanceJobBuilder().setJobId(jobId).getBackupBuilder().setError("backup_damaged");

    cluster.catalog.change(step);

    assertOutcome(Start.RESTORE, jobId, "failed");
  }

  @Test
  void aRestoreByStaffIsInTheLogOfItsSource() {
    long jobId = restoreByStaff(TENANT);
    assertThat(results(TENANT, jobId)).containsExactly("begun");
    cluster.run(0, 0);
    assertOutcome(Start.RESTORE, jobId, "ok");
  }

  @Test
  void aRestoreOfAFormerTenantIsNotInTheLogOfItsNamesake() {
    long jobId = restoreByStaff(TENANT + 100);
    cluster.run(0, 0);
    assertThat(results(TENANT, jobId)).isEmpty();
  }

  private long restoreByStaff(int sourceId) {
    CatalogChange.Builder restore = CatalogChange.newBuilder();
    restore
        .getRestoreBackupBuilder()
        .setBackupId("b")
        .setSource("acme")
        .setSourceTenantId(sourceId)
        .getTenantBuilder()
        .setName("copy")
        .setShards(1)
        .addAllowedGroups("g3");
    return cluster.catalog.change(restore).getJobId();
  }

  @Test
  void aJobThatAnotherChangeEnds() {
    long move = cluster.begin(Start.MOVE);

    cluster.catalog.recover();

    assertOutcome(Start.MOVE, move, "failed");
  }

  @Test
  void aLaterTenantWithTheSameNameLearnsNothing() {
    long jobId = cluster.begin(Start.BACKUP);
    cluster.catalog.records.put(
        CatalogKeys.tenant("acme"),
        TenantRecord.newBuilder().setName("acme").setTenantId(TENANT + 1).setShards(4).build());

    cluster.run(0, 0);

    assertThat(results(Principal.SYSTEM_TENANT_ID, jobId)).containsExactly("begun", "ok");
    assertThat(results(TENANT + 1, jobId)).isEmpty();
  }

  @Test
  void aRevertThatAnEarlierVersionBeganEndsInItsTenantsLog() {
    long jobId = cluster.begin(Start.REVERT);
    JobRecord earlier = cluster.job(jobId).toBuilder().clearAudit().build();
    cluster.catalog.records.put(CatalogKeys.runningJob(jobId), earlier);

    cluster.run(0, 0);

    assertOutcome(Start.REVERT, jobId, "ok");
  }

  private void assertOutcome(Start start, long jobId, String outcome) {
    List<AuditRecord> lines = lines(Principal.SYSTEM_TENANT_ID, jobId);
    assertThat(lines).map(AuditRecord::getResult).containsExactly("begun", outcome);
    assertThat(lines.get(1))
        .extracting(AuditRecord::getAction, AuditRecord::getTarget, AuditRecord::getActor)
        .containsExactly(
            cluster.job(jobId).getKind(), lines.get(0).getTarget(), lines.get(0).getActor());
    assertThat(results(TENANT, jobId))
        .isEqualTo(OF_THE_TENANT.contains(start) ? List.of("begun", outcome) : List.of());
  }

  private List<String> results(int tenantId, long jobId) {
    return lines(tenantId, jobId).stream().map(AuditRecord::getResult).toList();
  }

  private List<AuditRecord> lines(int tenantId, long jobId) {
    return cluster.catalog.records.auditLines(tenantId).stream()
        .map(AuditLine::read)
        .filter(line -> detail(line, "job").equals(Long.toString(jobId)))
        .toList();
  }

  private static String detail(AuditRecord line, String name) {
    return line.getDetailsList().stream()
        .filter(detail -> detail.getName().equals(name))
        .map(AuditRecord.Detail::getValue)
        .findFirst()
        .orElse("");
  }
}
