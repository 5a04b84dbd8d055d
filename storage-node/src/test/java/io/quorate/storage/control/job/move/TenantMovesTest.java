package io.quorate.storage.control.job.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CancelJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MoveTenantRequest;
import io.quorate.internal.v1.RemoveGroupRequest;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.proto.op.RevisionLimits;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TenantMovesTest {
  private final MoveCatalog catalog = new MoveCatalog();

  private JobRecord commit(JobRecord job) {
    return catalog.advance(
        job,
        MoveEvent.newBuilder()
            .setCommit(MoveDecision.newBuilder().setSourceRevision(5).setTargetRevision(6)));
  }

  private JobRecord clean(JobRecord job) {
    return catalog.advance(job, MoveEvent.newBuilder().setCleaned(true));
  }

  private TenantRecord tenant() {
    return catalog.view().getTenants(0);
  }

  private List<String> groups() {
    return catalog.view().getRoutesList().stream().map(ShardRangeRecord::getGroupId).toList();
  }

  private JobRecord revert() {
    return catalog.change(
        CatalogChange.newBuilder()
            .setRevert(
                RevertScope.newBuilder().setTenantId(MoveCatalog.TENANT).putTarget("g1", 4)));
  }

  @Test
  void aMoveIsDecidedOnceAndItsAttemptsAreLimited() {
    JobRecord job = catalog.begin("g2", 0, 3);
    assertThatThrownBy(() -> catalog.begin("g3", 0, 0))
        .hasMessageContaining("is moving the shards");
    for (int i = 0; i < 5; i++) {
      job = clean(commit(catalog.advance(job, MoveEvent.newBuilder().setAbort("disk full"))));
    }
    assertThat(groups()).containsExactly("g1");
    assertThat(job.getEndedAtMs()).isPositive();
    assertThat(job.getError()).contains("stay in group g1: disk full");
  }

  @Test
  void aJobThatDependsOnTheRoutesPreventsTheHandover() {
    JobRecord job = catalog.begin("g2", 0, 3);
    // Until it writes, a revert lets the handover pass.
    CatalogChange.Builder plan = CatalogChange.newBuilder();
    plan.getAdvanceJobBuilder().setJobId(revert().getJobId()).getRevertBuilder().setGroupId("g1");
    catalog.change(plan);
    assertThat(commit(job).getMove().getAbortReason()).contains("began during the handover");
    assertThat(groups()).containsExactly("g1");
  }

  @Test
  void aRecoveredRouteEndsTheJobsThatUseTheWrongOne() {
    revert();
    CatalogChange.Builder claim = CatalogChange.newBuilder();
    claim
        .getClaimShardsBuilder()
        .setTenantId(MoveCatalog.TENANT)
        .setLastShard(1)
        .setGroupId("g2")
        .setEpoch(9)
        .addHandoversBuilder()
        .setEpoch(9)
        .setTarget("g2");
    catalog.change(claim);
    assertThat(groups()).containsExactly("g2", "g1");
    assertThat(catalog.view().getJobsList()).isEmpty();
  }

  private JobRecord remove(String groupId) {
    return catalog.change(
        CatalogChange.newBuilder()
            .setRemoveGroup(RemoveGroupRequest.newBuilder().setGroupId(groupId)));
  }

  @Test
  void aTenantWhoseOnlyDedicatedGroupIsRemovedGetsAnEmptyOne() {
    catalog.records.put(
        CatalogKeys.tenant("acme"), tenant().toBuilder().addAllowedGroups("g1").build());
    clean(commit(remove("g1")));
    assertThat(tenant().getAllowedGroupsList()).containsExactly("g2").isEqualTo(groups());
  }

  @Test
  void aPlanThatHasChangedIsRejected() {
    ShardMove.Builder move =
        ShardMove.newBuilder()
            .setTenantId(MoveCatalog.TENANT)
            .setLastShard(3)
            .setSource("g1")
            .setTarget("g2");
    String planId = MoveWorks.planId(List.of(move.build()));
    CatalogChange.Builder moving =
        CatalogChange.newBuilder()
            .setMoveTenant(
                MoveTenantRequest.newBuilder().setTenant("acme").setTarget("g2").setPlanId(planId));
    clean(cancel(catalog.change(moving)));
    clean(commit(catalog.begin("g3", 0, 0)));

    assertThatThrownBy(() -> catalog.change(moving)).hasMessageContaining("invalid plan_id");
    assertThatThrownBy(() ->
            catalog.change(
                CatalogChange.newBuilder()
                    .setRemoveGroup(
                        RemoveGroupRequest.newBuilder().setGroupId("g1").setPlanId(planId))))
        .hasMessageContaining("invalid plan_id");
  }

  @Test
  void aRemovalKeepsItsPlannedTargets() {
    JobRecord job = remove("g1");
    assertThat(job.getMove().getCurrent().getTarget()).isEqualTo("g2");
    // A new tenant makes g3 the better choice.
    catalog.records.put(
        CatalogKeys.tenant("new"),
        TenantRecord.newBuilder().setName("new").setTenantId(9).setShards(1).build());
    catalog.records.put(
        CatalogKeys.route(9, 0),
        ShardRangeRecord.newBuilder().setTenantId(9).setGroupId("g2").setEpoch(1).build());
    job = clean(catalog.advance(job, MoveEvent.newBuilder().setAbort("again")));
    assertThat(job.getMove().getCurrent().getTarget()).isEqualTo("g2");
  }

  @Test
  void aRemovalThatWaitsForTooLongFails() {
    JobRecord job =
        catalog.change(
            CatalogChange.newBuilder()
                .setCancelJob(
                    CancelJobRequest.newBuilder()
                        .setJobId(remove("g3").getJobId())
                        .setOverdue("too long")));
    assertThat(job.getEndedAtMs()).isPositive();
    assertThat(job.getError()).isEqualTo("too long");
    assertThat(Memberships.group(catalog.view(), "g3")).isPresent();
  }

  @Test
  void aReservationCanBeLifted() {
    catalog.records.put(
        CatalogKeys.tenant("acme"), tenant().toBuilder().addAllowedGroups("g1").build());
    catalog.change(CatalogChange.newBuilder().setShareGroups("acme"));
    assertThat(tenant().getAllowedGroupsList()).isEmpty();
    assertThat(groups()).containsExactly("g1");
  }

  @Test
  void aDamagedTenantIsNotBackedUpUntilItsLossIsAccepted() {
    CatalogChange.Builder accept = CatalogChange.newBuilder().setAcceptLoss("acme");
    assertThatThrownBy(() -> catalog.change(accept)).hasMessageContaining("has no lost shards");
    catalog.records.put(CatalogKeys.tenant("acme"), LostShards.with(tenant(), 1, 2, true));
    assertThatThrownBy(() ->
            catalog.change(
                CatalogChange.newBuilder()
                    .setCreateBackup(CreateBackupRequest.newBuilder().setTenant("acme"))))
        .hasMessageContaining("the backup would be incomplete");
    catalog.change(accept);
    assertThat(LostShards.isDamaged(tenant())).isFalse();
  }

  @Test
  void theAuditLogHasEachHandoverAndTheJobsResult() {
    clean(cancel(catalog.begin("g2", 0, 3)));
    clean(commit(remove("g1")));
    assertThat(catalog.records.audit())
        .extracting(line -> line.getAction() + " " + line.getTenant() + " " + line.getResult())
        .containsExactly(
            "tenant.move acme begun",
            "job.cancel  ok",
            "job.end  cancelled",
            "tenant.move acme cancelled",
            "group.remove  begun",
            "job.advance acme ok");
  }

  @Test
  void dedicatedGroupsFollowTheShards() {
    catalog.records.put(
        CatalogKeys.tenant("acme"), tenant().toBuilder().addAllowedGroups("g1").build());
    clean(commit(catalog.begin("g2", 0, 1)));
    assertThat(tenant().getAllowedGroupsList()).containsExactly("g1", "g2");
    clean(commit(catalog.begin("g2", 2, 3)));
    assertThat(tenant().getAllowedGroupsList()).containsExactly("g2");
  }

  @ParameterizedTest
  @ValueSource(longs = {9, RevisionLimits.SHORT})
  void aTenantKeepsTheFloorOfARemovedGroup(long floor) {
    catalog.setFloor("g1", floor);
    JobRecord job = clean(commit(remove("g1")));
    assertThat(
            catalog
                .advance(
                    job, MoveEvent.newBuilder().setRemoveGroup(MoveDecision.getDefaultInstance()))
                .getResult())
        .isEqualTo("ok");
    GroupRecord target = catalog.view().getGroups(0);
    assertThat(groups()).containsExactly(target.getGroupId()).containsExactly("g2");
    assertThat(target.getRevisionFloor()).isEqualTo(floor == RevisionLimits.SHORT ? floor : 0);
    assertThat(tenant().getMovedFloors() + target.getRevisionFloor()).isEqualTo(floor);
    assertThat(tenant().getFormerFloor()).isEqualTo(floor);
  }

  @Test
  void aCancellationCountsOnlyBeforeTheLastHandover() {
    assertThat(clean(commit(cancel(catalog.begin("g2", 0, 3)))).getResult()).isEqualTo("cancelled");
    assertThat(groups()).containsExactly("g1");
    assertThat(clean(cancel(commit(catalog.begin("g2", 0, 3)))).getResult()).isEqualTo("ok");
  }

  private JobRecord cancel(JobRecord job) {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.getCancelJobBuilder().setJobId(job.getJobId());
    return catalog.change(change);
  }
}
