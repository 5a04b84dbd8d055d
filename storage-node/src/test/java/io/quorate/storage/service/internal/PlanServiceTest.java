package io.quorate.storage.service.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.PlanRestore;
import io.quorate.client.admin.MembershipPlan;
import io.quorate.client.admin.RestorePlan;
import io.quorate.internal.v1.PlanReply;
import io.quorate.internal.v1.PlanRequest;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Plans as the gateways of earlier releases request them. */
final class PlanServiceTest {
  private static final String AT = "2026-12-31T00:00:00Z";
  private static final BackupInfo OF_TENANT = backup("default", 16, null);
  private static final BackupInfo OF_CLUSTER = backup("system", 0, null);

  @Test
  void theKindFollowsFromTheBackupAndTheRequest() {
    assertThat(plan(OF_TENANT, into("acme")))
        .isEqualTo(new RestorePlan("b", "new_tenant", "default", "acme", AT, 20_000, 9, 0, 2));
    assertThat(plan(OF_TENANT, new PlanRestore("b", null, null, "default", "latest", "users/")))
        .extracting(RestorePlan::kind, RestorePlan::target, RestorePlan::at, RestorePlan::prefix)
        .containsExactly("in_place", "default", "latest", "users/");
    assertThat(plan(OF_CLUSTER, into(null)).kind()).isEqualTo("new_cluster");
    assertThat(plan(backup("system", 0, "g1"), into(null)).target()).isEqualTo("g1");
  }

  @Test
  void impossibleRestoresAreRejectedInTheReply() {
    PlanRestore early = new PlanRestore("b", null, null, null, "2026-12-30T00:00:00Z", null);
    assertThat(reply(OF_TENANT, early).getErrorDetail()).contains("the backup was made later");
    PlanReply taken = reply(OF_TENANT, into("default"));
    assertThat(taken.getErrorId()).isEqualTo(ErrorCode.CONFLICT.id());
    assertThat(taken.getErrorDetail()).contains("a tenant with the name default exists");
    assertThat(reply(OF_TENANT, new PlanRestore("b", null, null, "acme")).getErrorDetail())
        .contains("was not taken from the existing tenant or group acme");
    assertThat(reply(OF_CLUSTER, into("acme")).getErrorDetail())
        .contains("set source to one of its tenants: default");
  }

  @Test
  void aPlanForMembersHasTheChangeThatExecutesIt() {
    PlanRequest.Builder request = PlanRequest.newBuilder();
    request.getCatalogBuilder().addNodesBuilder().setNodeId("n1");
    request.getMembersBuilder().setKind("group.create").addVoters("n1");
    request.getMembersBuilder().getObservedBuilder().addReachableNodes("n1");
    PlanReply reply = PlanService.plan(request.build());
    assertThat(reply.getChange().getCreateGroup().getVotersList()).containsExactly("n1");
    assertThat(ApiJson.decode(reply.getPlan(), MembershipPlan.class).groups().get(0).voters())
        .containsExactly("n1");
  }

  private static PlanRestore into(String tenant) {
    return new PlanRestore("b", tenant, null, null);
  }

  private static BackupInfo backup(String tenant, int shards, String group) {
    var tenants = List.of(new BackupInfo.Tenant("default", 2, 16));
    return new BackupInfo(
        2, "b", "c-1", tenant, shards, AT, 20_000, 9, false, List.of(), tenants, group);
  }

  private static RestorePlan plan(BackupInfo backup, PlanRestore restore) {
    return ApiJson.decode(reply(backup, restore).getPlan(), RestorePlan.class);
  }

  private static PlanReply reply(BackupInfo backup, PlanRestore restore) {
    PlanRequest.Builder request = PlanRequest.newBuilder();
    request.getCatalogBuilder().getClusterBuilder().setClusterId("c-1");
    request.getCatalogBuilder().addTenantsBuilder().setName("default").setTenantId(2).setShards(16);
    request.getRestoreBuilder().setByStaff(true).setRequest(ApiJson.encode(restore));
    request.getRestoreBuilder().setBackup(ApiJson.encode(backup));
    return PlanService.plan(request.build());
  }
}
