package io.quorate.storage.control.job.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CancelJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.CreateGroupRequest;
import io.quorate.internal.v1.CreateJoinTokenRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.JoinRequest;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RaiseRevisionsRequest;
import io.quorate.internal.v1.RemoveNodeRequest;
import io.quorate.internal.v1.RestartNodesRequest;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UpdateNodeRequest;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.job.Job;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.topology.NodeChanges;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Group g1 is on n1 to n3; n4 has no replica. */
class MemberChangesTest {
  private static final List<String> THREE = List.of("n1", "n2", "n3");

  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();

  @BeforeEach
  void thereIsAGroup() {
    catalog.put(
        CatalogKeys.group("g1"),
        GroupRecord.newBuilder().setGroupId("g1").addAllReplicas(THREE).build());
    for (String node : List.of("n1", "n2", "n3", "n4")) {
      catalog.put(
          CatalogKeys.node(node),
          NodeRecord.newBuilder()
              .setNodeId(node)
              .setIncarnation(node)
              .setFormatLevel(FormatLevel.RECOVERY.number())
              .build());
    }
  }

  @Test
  void aReplacementIsDoneOnceTheGroupHasItsMembers() {
    JobRecord job = replaceN3();
    GroupRecord changing = group();
    assertThat(changing.getReplicasList()).containsExactly("n1", "n2", "n3", "n4");
    assertThat(changing.getChange().getWanted().getVotersList()).containsExactly("n1", "n2", "n4");
    assertThat(changing.getJoinedMap()).containsOnlyKeys("n4");
    rejects(
        ErrorCode.CHANGE_IN_PROGRESS,
        "job 1 is changing",
        change(THREE, changing.getReplicasList()));

    JobRecord ended = end(job, changing.getChange().getEpoch());
    assertThat(ended.getResult()).isEqualTo("ok");
    assertThat(ended.getEndedAtMs()).isEqualTo(MapCatalog.NOW_MS);
    assertThat(group().getReplicasList()).containsExactly("n1", "n2", "n4");
    assertThat(group().getJoinedMap()).isEqualTo(changing.getJoinedMap());
    assertThat(group().hasChange()).isFalse();
    assertThat(catalog.audit()).extracting(line -> line.getAction()).contains("job.end");
  }

  @Test
  void aNewDirectoryIsAcceptedOnlyWhenItsNodeHasLeftAllGroups() {
    JobRecord job = rejoinN3();
    assertThat(end(job, group().getChange().getEpoch()).getChangingList()).containsExactly("g2");
    assertThat(group().getReplicasList()).containsExactly("n1", "n2");
    assertThat(incarnationOfN3()).isEqualTo("n3");

    assertThat(end(job, "g2", group("g2").getChange().getEpoch()).getChangingList())
        .containsExactly("g1", "g2");

    assertThat(incarnationOfN3()).isEqualTo("new");
    assertThat(group().getJoinedMap()).containsOnlyKeys("n3");
  }

  @Test
  void aCancelledRejoinKeepsTheOldDirectory() {
    JobRecord job = cancel(rejoinN3());

    var _ = end(job, group().getChange().getEpoch());
    assertThat(end(job, "g2", group("g2").getChange().getEpoch()).getResult())
        .isEqualTo("cancelled");

    assertThat(group().getReplicasList()).isEqualTo(THREE);
    assertThat(incarnationOfN3()).isEqualTo("n3");
  }

  @Test
  void aRejoinFailsIfAnotherJobHasKeptItsNodeInAGroup() {
    JobRecord job = rejoinN3();
    WantedMembers alone = members("g2", List.of("n1")).toBuilder().setSurvivor("n1").build();
    var _ = done(change(THREE, alone));

    JobRecord ended = end(job, group().getChange().getEpoch());

    assertThat(ended.getError()).contains("still a member of g2");
    assertThat(ended.getEndedAtMs()).isPositive();
    assertThat(incarnationOfN3()).isEqualTo("n3");
  }

  private JobRecord rejoinN3() {
    catalog.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder().setFormatLevel(FormatLevel.OPERATIONS.number()).build());
    catalog.put(CatalogKeys.group("g2"), group().toBuilder().setGroupId("g2").build());
    List<String> two = List.of("n1", "n2");
    CatalogChange.Builder change =
        change(
            THREE,
            members("g1", two),
            members("g1", THREE),
            members("g2", two),
            members("g2", THREE));
    change.getChangeMembersBuilder().getRejoiningBuilder().setNodeId("n3").setIncarnation("new");
    return done(change).getJob();
  }

  private String incarnationOfN3() {
    return NodeChanges.node("n3", new CatalogTransaction(catalog, 0)).getIncarnation();
  }

  @Test
  void aCancelledChangeGoesBackAndItsOldEndIsVoid() {
    JobRecord job = replaceN3();
    long epoch = group().getChange().getEpoch();
    JobRecord cancelled = cancel(job);
    assertThat(cancelled.getEndedAtMs()).isZero();
    assertThat(group().getChange().getWanted().getVotersList()).isEqualTo(THREE);
    assertThatThrownBy(() -> end(job, epoch)).hasMessageContaining("cancelled");
    assertThat(end(job, group().getChange().getEpoch()).getResult()).isEqualTo("cancelled");
    assertThat(group().getReplicasList()).isEqualTo(THREE);
  }

  @Test
  void aCancellationThatTakesLongIsTurnedBackByAnotherOne() {
    JobRecord job = replaceN3();
    var _ = cancel(job);
    GroupRecord turnedBack = group();
    assertThat(cancel(job).getCancelledAtMs()).isEqualTo(MapCatalog.NOW_MS);
    assertThat(group()).isEqualTo(turnedBack);

    // n3 is down, and can't be added again.
    catalog.put(
        CatalogKeys.runningJob(job.getJobId()),
        cancel(job).toBuilder().setCancelledAtMs(MapCatalog.NOW_MS - 60_000).build());
    var _ = cancel(job);
    assertThat(group().getChange().getWanted().getVotersList()).containsExactly("n1", "n2", "n4");
    assertThat(end(job, group().getChange().getEpoch()).getResult()).isEqualTo("cancelled");
    assertThat(group().getReplicasList()).containsExactly("n1", "n2", "n4");
  }

  @Test
  void aSecondCancellationWorksAfterTheClockHasGoneBack() {
    JobRecord job = replaceN3();
    catalog.put(
        CatalogKeys.runningJob(job.getJobId()),
        cancel(job).toBuilder().setCancelledAtMs(MapCatalog.NOW_MS + 3_600_000).build());
    var _ = cancel(job);
    assertThat(group().getChange().getWanted().getVotersList()).containsExactly("n1", "n2", "n4");
  }

  @Test
  void aCancelledRepairLeavesNoMemberLess() {
    JobRecord job =
        done(change(THREE, members("g1", List.of("n1", "n2")), members("g1", THREE))).getJob();
    catalog.put(
        CatalogKeys.runningJob(job.getJobId()), job.toBuilder().setKind("member.repair").build());
    job = end(job, group().getChange().getEpoch());
    var _ = cancel(job);
    assertThat(end(job, group().getChange().getEpoch()).getResult()).isEqualTo("cancelled");
    assertThat(group().getReplicasList()).isEqualTo(THREE);
  }

  @Test
  void aRepairReplacesTheOneThatWaitsForItsDamagedCopy() {
    WantedMembers two = members("g1", List.of("n1", "n2"));
    JobRecord first = done(change(THREE, two, members("g1", THREE))).getJob();
    first = end(first, group().getChange().getEpoch());
    long firstCopy = group().getJoinedOrThrow("n3");

    CatalogChange.Builder again = change(THREE, two, members("g1", THREE));
    again.getChangeMembersBuilder().setReplacesJobId(first.getJobId());
    JobRecord second = done(again).getJob();
    assertThat(cancel(first).getEndedAtMs()).isPositive();
    second = end(second, group().getChange().getEpoch());
    assertThat(end(second, group().getChange().getEpoch()).getResult()).isEqualTo("ok");
    assertThat(group().getReplicasList()).isEqualTo(THREE);
    assertThat(group().getJoinedOrThrow("n3")).isGreaterThan(firstCopy);
  }

  @Test
  void aNodeThatAJobNeedsStays() {
    var _ =
        done(change(THREE, members("g1", List.of("n1", "n2")), members("g1", List.of("n1", "n4"))));
    rejects(
        ErrorCode.CHANGE_IN_PROGRESS,
        "job 1 needs n4",
        CatalogChange.newBuilder().setRemoveNode(RemoveNodeRequest.newBuilder().setNodeId("n4")));
  }

  @Test
  void whatWasPlannedForOtherMembersOrMakesNoSenseIsRejected() {
    rejects(ErrorCode.CONFLICT, "plan again", change(List.of("n1"), List.of("n1", "n2")));
    rejects(ErrorCode.NODE_NOT_FOUND, "no node n9", change(List.of("n1", "n9"), THREE));
    rejects(ErrorCode.INVALID_ARGUMENT, "needs a voter", change(List.of(), THREE));
    rejects(ErrorCode.INVALID_ARGUMENT, "listed twice", change(List.of("n1", "n1"), THREE));
    assertThat(group().hasChange()).isFalse();
  }

  @Test
  void aJobChangesAFewGroupsAtATimeAndEachInOrder() {
    for (int i = 2; i <= 5; i++) {
      catalog.put(
          CatalogKeys.group("g" + i),
          GroupRecord.newBuilder().setGroupId("g" + i).addAllReplicas(THREE).build());
    }
    List<String> four = List.of("n1", "n2", "n3", "n4");
    JobRecord job =
        done(change(
                THREE,
                members("g1", List.of("n1", "n2")),
                members("g1", THREE),
                members("g2", four),
                members("g3", four),
                members("g4", four)))
            .getJob();
    assertThat(job.getChangingList()).containsExactly("g1", "g2", "g3");
    rejects(ErrorCode.CHANGE_IN_PROGRESS, "job 1 is changing", change(THREE, members("g4", THREE)));
    assertThat(done(change(THREE, members("g5", four))).getJob().getJobId()).isEqualTo(2);

    job = end(job, "g2", group("g2").getChange().getEpoch());
    assertThat(job.getChangingList()).containsExactly("g1", "g3", "g4");
    job = end(job, "g1", group().getChange().getEpoch());
    assertThat(job.getChangingList()).containsExactly("g3", "g4", "g1");
    // The same node again is a new replica, so that it takes nothing over.
    assertThat(group().getJoinedMap()).containsOnlyKeys("n3");
    for (String groupId : List.of("g3", "g4", "g1")) {
      assertThat(job.getEndedAtMs()).isZero();
      job = end(job, groupId, group(groupId).getChange().getEpoch());
    }
    assertThat(job.getResult()).isEqualTo("ok");
  }

  @Test
  void aGroupIsCreatedUnderTheNextName() {
    catalog.put(CatalogKeys.group("meta"), GroupRecord.getDefaultInstance());
    CatalogChange.Builder create =
        CatalogChange.newBuilder()
            .setCreateGroup(CreateGroupRequest.newBuilder().addAllVoters(List.of("n4", "n1")));
    assertThat(done(create).getGroup().getGroupId()).isEqualTo("g2");
    assertThat(group("g2").getReplicasList()).containsExactly("n4", "n1");
    assertThat(group("g2").getJoinedMap()).isEmpty(); // So its voters begin a new log.
    assertThat(done(create).getGroup().getGroupId()).isEqualTo("g3");
    rejects(
        ErrorCode.NODE_NOT_FOUND,
        "no node n9",
        CatalogChange.newBuilder().setCreateGroup(CreateGroupRequest.newBuilder().addVoters("n9")));
  }

  @Test
  void aDryRunReturnsWhatTheChangeWouldAndChangesNothing() {
    int lines = catalog.audit().size();
    CatalogChange.Builder change = change(THREE, members("g1", List.of("n1", "n2", "n4")));
    JobRecord planned = done(CatalogChange.newBuilder().setDryRun(change)).getJob();
    assertThat(planned.getChangingList()).containsExactly("g1");
    assertThat(group().hasChange()).isFalse();
    assertThat(done(change).getJob().getJobId()).isEqualTo(1);
    rejects(
        ErrorCode.CHANGE_IN_PROGRESS,
        "job 1 is changing",
        CatalogChange.newBuilder().setDryRun(change));
    assertThat(catalog.audit()).hasSize(lines + 1);
  }

  @Test
  void aRecoveryIsNotTurnedBack() {
    WantedMembers alone = members("g1", List.of("n1")).toBuilder().setSurvivor("n1").build();
    JobRecord job = done(change(THREE, alone, members("g1", List.of("n1", "n4")))).getJob();
    var _ =
        done(
            CatalogChange.newBuilder()
                .setCancelJob(CancelJobRequest.newBuilder().setJobId(job.getJobId())));
    assertThat(group().getChange().getWanted()).isEqualTo(alone);
    assertThat(end(job, group().getChange().getEpoch()).getResult()).isEqualTo("cancelled");
    assertThat(group().getReplicasList()).containsExactly("n1");
  }

  @Test
  void aRecoveryNamesTheTenantsThatItMayHaveTornInItsJobAndItsAuditLine() {
    addTenantInTwoGroups();
    WantedMembers alone = members("g1", List.of("n1")).toBuilder().setSurvivor("n1").build();
    JobRecord job = done(change(THREE, alone)).getJob();
    assertWarns(job, "the recovery of g1 may have torn");
    assertThat(end(job, group().getChange().getEpoch()).getWarning()).isEqualTo(job.getWarning());
    assertThat(Job.of(done(change(List.of("n1", "n4"), List.of("n1"))).getJob()).info().warning())
        .isNull();
  }

  @Test
  void aRecoveryOfTheCatalogWarnsOfTheGroupsThatItMayHaveLost() {
    addTenantInTwoGroups();
    assertWarns(
        recoverMeta(), "if the catalog has lost a group, the recovery of meta may have torn");
  }

  @Test
  void aRaiseOfAllRevisionsNamesTheTenantsThatMayBeTorn() {
    addTenantInTwoGroups();
    assertWarns(
        done(CatalogChange.newBuilder()
                .setRaiseRevisions(RaiseRevisionsRequest.getDefaultInstance()))
            .getJob(),
        "the rollback of the disks may have torn");
  }

  private void addTenantInTwoGroups() {
    catalog.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder().setFormatLevel(FormatLevel.TRANSACTIONS.number()).build());
    catalog.put(
        CatalogKeys.tenant("bank"),
        TenantRecord.newBuilder().setName("bank").setTenantId(7).setShards(2).build());
    for (int shard = 0; shard < 2; shard++) {
      catalog.put(
          CatalogKeys.route(7, shard),
          ShardRangeRecord.newBuilder()
              .setTenantId(7)
              .setFirstShard(shard)
              .setLastShard(shard)
              .setGroupId("g" + (shard + 1))
              .build());
    }
  }

  private void assertWarns(JobRecord job, String beginning) {
    String warning = Job.of(job).info().warning();
    assertThat(warning).startsWith(beginning).contains("tenant bank", "restore in-place");
    assertThat(catalog.audit().get(catalog.audit().size() - 1).getDetailsList())
        .filteredOn(detail -> detail.getName().equals("warning"))
        .extracting(detail -> detail.getValue())
        .containsExactly(warning);
  }

  /** Others may have seen a later catalog, and kept keys under a later tenant's number. */
  @Test
  void aRecoveredCatalogGivesNoNumberTwice() {
    catalog.put(
        CatalogKeys.group("meta"),
        GroupRecord.newBuilder().setGroupId("meta").addAllReplicas(THREE).build());
    catalog.put(
        CatalogKeys.tenant("acme"),
        TenantRecord.newBuilder().setName("acme").setTenantId(7).setShards(1).build());
    WantedMembers alone = members("meta", List.of("n1")).toBuilder().setSurvivor("n1").build();
    JobRecord job = done(change(THREE, alone)).getJob();
    assertThat(number(CatalogKeys.LAST_TENANT_ID)).isEqualTo(1_007);
    assertThat(job.getJobId()).isEqualTo(1_001);
  }

  /** The lost nodes hold the cluster's format level back. */
  @Test
  void duringAnUpgradeARecoveredGroupTakesOnlyUpgradedNodes() {
    for (String node : List.of("n2", "n3", "n4")) {
      catalog.put(CatalogKeys.node(node), NodeRecord.newBuilder().setNodeId(node).build());
    }
    WantedMembers outdated = members("g1", List.of("n2")).toBuilder().setSurvivor("n2").build();
    rejects(ErrorCode.CONFLICT, "upgrade and start n2 first", change(THREE, outdated));

    WantedMembers alone = members("g1", List.of("n1")).toBuilder().setSurvivor("n1").build();
    var _ = end(done(change(THREE, alone)).getJob(), group().getChange().getEpoch());
    assertThat(group().getRevisionFloor()).isGreaterThan(1L << 32);
    rejects(
        ErrorCode.CONFLICT,
        "upgrade and start n4 first",
        change(List.of("n1", "n4"), List.of("n1")));
  }

  @Test
  void aReportFromTheLostEpochsDoesNotEndAJobOfTheRecoveredCatalog() {
    JobRecord job = replaceN3();
    long reported = group().getChange().getEpoch();
    recoverMeta();

    assertThatThrownBy(() -> end(job, reported)).hasMessageContaining("cancelled");
    assertThat(group().getKnownEpoch()).isEqualTo(reported);
    assertThat(end(job, group().getChange().getEpoch()).getResult()).isEqualTo("ok");
    assertThat(group().getKnownEpoch()).isZero();
  }

  /** A node deletes a replica that is older than its joined epoch in the catalog. */
  @Test
  void aSurvivorThatTheRecoveredCatalogDoesNotListKeepsItsReplica() {
    var _ = end(done(change(THREE, THREE)).getJob(), group().getChange().getEpoch());
    recoverMeta();

    WantedMembers alone = members("g1", List.of("n4")).toBuilder().setSurvivor("n4").build();
    JobRecord job = done(change(THREE, alone, members("g1", List.of("n4", "n1")))).getJob();
    assertThat(group().getReplicasList()).contains("n4");
    assertThat(group().getJoinedMap()).isEmpty();

    // The replica on n1 is of the history that was given up.
    var _ = end(job, group().getChange().getEpoch());
    assertThat(group().getJoinedMap()).isEqualTo(Map.of("n1", group().getChange().getEpoch()));
  }

  @Test
  void aNodeThatMayHaveBecomeAVoterInTheLostEpochsKeepsItsReplica() {
    var _ = end(done(change(THREE, THREE)).getJob(), group().getChange().getEpoch());
    long lastKnown = number(CatalogKeys.EPOCH);
    recoverMeta();

    JobRecord job = replaceN3();
    assertThat(group().getJoinedMap()).isEqualTo(Map.of("n4", lastKnown));
    var _ = end(job, group().getChange().getEpoch());
    assertThat(group().getJoinedMap()).isEqualTo(Map.of("n4", lastKnown));
  }

  /** It may have ended in the lost epochs, and a second reset would split the group. */
  @Test
  void aRecoveredCatalogCancelsTheRecoveryOfADataGroup() throws IOException {
    WantedMembers alone = members("g1", List.of("n3")).toBuilder().setSurvivor("n3").build();
    long jobId = done(change(THREE, alone, members("g1", List.of("n3", "n4")))).getJob().getJobId();
    recoverMeta();

    assertThat(group().hasChange()).isFalse();
    assertThat(group().getKnownEpoch()).isPositive();
    assertThat(group("meta").getChange().getWanted().getSurvivor()).isEqualTo("n1");
    assertThat(catalog.get(CatalogKeys.runningJob(jobId))).isEmpty();
    byte[] ended = catalog.get(CatalogKeys.endedJob(jobId)).orElseThrow().value();
    assertThat(JobRecord.parseFrom(ended).getResult()).isEqualTo("cancelled");
  }

  private JobRecord recoverMeta() {
    catalog.put(
        CatalogKeys.group("meta"),
        GroupRecord.newBuilder().setGroupId("meta").addAllReplicas(THREE).build());
    WantedMembers alone = members("meta", List.of("n1")).toBuilder().setSurvivor("n1").build();
    return done(change(THREE, alone)).getJob();
  }

  private long number(String name) {
    return CatalogNumbers.read(catalog.get(name).orElseThrow().value());
  }

  @Test
  void aRecoveryTakesTheGroupFromAJobThatCanNotEnd() {
    JobRecord stuck = replaceN3();
    WantedMembers alone = members("g1", List.of("n1")).toBuilder().setSurvivor("n1").build();
    JobRecord job = done(change(THREE, alone)).getJob();
    assertThat(group().getChange().getJobId()).isEqualTo(job.getJobId());
    rejects(
        ErrorCode.CONFLICT,
        "the job has ended",
        CatalogChange.newBuilder()
            .setAdvanceJob(AdvanceJobRequest.newBuilder().setJobId(stuck.getJobId())));
    assertThat(end(job, group().getChange().getEpoch()).getResult()).isEqualTo("ok");
    assertThat(group().getReplicasList()).containsExactly("n1");
  }

  /** Its other group may have to wait for the lost node as well. */
  @Test
  void aJobThatLostAGroupToARecoveryCanBeCancelled() {
    catalog.put(
        CatalogKeys.group("g2"),
        GroupRecord.newBuilder().setGroupId("g2").addAllReplicas(THREE).build());
    List<String> wanted = List.of("n1", "n2", "n4");
    JobRecord stuck = done(change(THREE, members("g1", wanted), members("g2", wanted))).getJob();
    WantedMembers alone = members("g1", List.of("n1")).toBuilder().setSurvivor("n1").build();
    var _ = done(change(THREE, alone));
    JobRecord cancelled =
        done(CatalogChange.newBuilder()
                .setCancelJob(CancelJobRequest.newBuilder().setJobId(stuck.getJobId())))
            .getJob();
    assertThat(cancelled.getResult()).isEqualTo("cancelled");
    assertThat(cancelled.getChangingList()).containsExactly("g2");
  }

  @Test
  void nodesAreRestartedOneAfterTheOther() {
    CatalogChange.Builder restart =
        CatalogChange.newBuilder()
            .setRestartNodes(RestartNodesRequest.newBuilder().addNodeIds("n2").addNodeIds("n1"));
    JobRecord job = done(restart).getJob();
    rejects(ErrorCode.CHANGE_IN_PROGRESS, "job 1 is already restarting nodes", restart);
    job = restarted(job, "n2", 10);
    assertThat(job.getNodeStartedAtMs()).isEqualTo(10);
    assertThat(restarted(job, "n2", 10)).isEqualTo(job);
    job = restarted(job, "n2", 11);
    assertThat(job.getRestartsList()).containsExactly("n1");
    assertThat(job.getNodeStartedAtMs()).isZero();
    var _ = restarted(job, "n1", 20);
    assertThat(restarted(job, "n1", 21).getResult()).isEqualTo("ok");
    restart.getRestartNodesBuilder().clear();
    assertThat(done(restart).getJob().getRestartsList()).containsExactly("n1", "n2", "n3", "n4");
  }

  @Test
  void aNodeIsPutInMaintenance() {
    CatalogChange.Builder update =
        CatalogChange.newBuilder()
            .setUpdateNode(UpdateNodeRequest.newBuilder().setNodeId("n1").setMaintenance(true));
    assertThat(done(update).getNode().getMaintenance()).isTrue();
    update.getUpdateNodeBuilder().clearMaintenance();
    assertThat(done(update).getNode().getMaintenance()).isTrue();
    rejects(
        ErrorCode.NODE_NOT_FOUND,
        "no node n9",
        CatalogChange.newBuilder().setUpdateNode(UpdateNodeRequest.newBuilder().setNodeId("n9")));
  }

  @Test
  void onlyTheLastJobsAreKept() {
    JobRecord last = JobRecord.getDefaultInstance();
    for (int i = 0; i <= 1_000; i++) {
      last = done(change(THREE, THREE)).getJob();
      var _ = end(last, group().getChange().getEpoch());
    }
    assertThat(last.getJobId()).isEqualTo(1_001);
    assertThat(catalog.list(CatalogKeys.ENDED_JOBS, "", 2_000)).hasSize(1_000);

    recoverMeta();
    var _ = end(done(change(THREE, THREE)).getJob(), group().getChange().getEpoch());
    assertThat(catalog.list(CatalogKeys.ENDED_JOBS, "", 2_000)).hasSize(1_000);
  }

  @Test
  void aNodeJoinsWhileItsTokenIsValid() {
    String token =
        done(CatalogChange.newBuilder()
                .setCreateJoinToken(CreateJoinTokenRequest.newBuilder().setTtlMs(60_000)))
            .getJoinToken()
            .getToken();
    NodeRecord n5 =
        NodeRecord.newBuilder()
            .setNodeId("n5")
            .setIncarnation("a")
            .setAddress("10.0.0.5:7101")
            .build();
    assertThat(done(join(n5, token)).getNode()).isEqualTo(n5);
    // Again, since it may not have heard the response.
    assertThat(done(join(n5, token)).getNode()).isEqualTo(n5);
    rejects(
        ErrorCode.NODE_EXISTS,
        "another data directory",
        join(n5.toBuilder().setIncarnation("b").build(), token));
    rejects(
        ErrorCode.ADDRESS_IN_USE,
        "n5 already has the address",
        join(n5.toBuilder().setNodeId("n6").build(), token));
    rejects(
        ErrorCode.INVALID_ARGUMENT,
        "invalid node address",
        join(n5.toBuilder().setAddress("nowhere").build(), token));
    rejects(
        ErrorCode.INVALID_ARGUMENT,
        "invalid node id",
        join(n5.toBuilder().setNodeId("../n6").build(), token));
    rejects(ErrorCode.JOIN_TOKEN_INVALID, "join token", join(n5, "another"));

    var _ =
        done(
            CatalogChange.newBuilder()
                .setRemoveNode(RemoveNodeRequest.newBuilder().setNodeId("n5")));
    rejects(ErrorCode.JOIN_TOKEN_INVALID, "delete its data directory", join(n5, token));
    NodeRecord emptied = n5.toBuilder().setIncarnation("b").build();
    assertThat(done(join(emptied, token)).getNode()).isEqualTo(emptied);
    long later = MapCatalog.NOW_MS + TimeUnit.MINUTES.toMillis(1);
    assertThatThrownBy(() -> catalog.change(administration, join(n5, token).build(), later))
        .hasMessageContaining("expired");
  }

  @Test
  void aNodeWithReplicasStays() {
    CatalogChange.Builder remove =
        CatalogChange.newBuilder().setRemoveNode(RemoveNodeRequest.newBuilder().setNodeId("n1"));
    rejects(ErrorCode.CONFLICT, "quorate cluster drain n1", remove);
    remove.getRemoveNodeBuilder().setNodeId("n4");
    assertThat(done(remove).getNode().getNodeId()).isEqualTo("n4");
    rejects(ErrorCode.NODE_NOT_FOUND, "no node n4", remove);
  }

  private static CatalogChange.Builder join(NodeRecord node, String token) {
    return CatalogChange.newBuilder()
        .setJoin(JoinRequest.newBuilder().setNode(node).setToken(token));
  }

  private JobRecord cancel(JobRecord job) {
    return done(CatalogChange.newBuilder()
            .setCancelJob(CancelJobRequest.newBuilder().setJobId(job.getJobId())))
        .getJob();
  }

  private JobRecord replaceN3() {
    return done(change(List.of("n1", "n2", "n4"), THREE)).getJob();
  }

  private static CatalogChange.Builder change(List<String> voters, List<String> plannedFor) {
    return change(plannedFor, members("g1", voters));
  }

  private static CatalogChange.Builder change(List<String> plannedFor, WantedMembers... steps) {
    ChangeMembersRequest.Builder change =
        ChangeMembersRequest.newBuilder().setKind("group.change_members").setTarget("group/g1");
    for (WantedMembers step : steps) {
      change
          .addSteps(step)
          .addPlannedFor(
              GroupRecord.newBuilder().setGroupId(step.getGroupId()).addAllReplicas(plannedFor));
    }
    return CatalogChange.newBuilder().setChangeMembers(change);
  }

  private static WantedMembers members(String groupId, List<String> voters) {
    return WantedMembers.newBuilder().setGroupId(groupId).addAllVoters(voters).build();
  }

  private JobRecord end(JobRecord job, long epoch) {
    return end(job, "g1", epoch);
  }

  private JobRecord end(JobRecord job, String groupId, long epoch) {
    AdvanceJobRequest.Builder event = AdvanceJobRequest.newBuilder().setJobId(job.getJobId());
    event.getChangedBuilder().setGroupId(groupId).setEpoch(epoch);
    return done(CatalogChange.newBuilder().setAdvanceJob(event)).getJob();
  }

  private JobRecord restarted(JobRecord job, String nodeId, long nodeStartedAtMs) {
    AdvanceJobRequest.Builder event = AdvanceJobRequest.newBuilder().setJobId(job.getJobId());
    event.getRestartedBuilder().setNodeId(nodeId).setNodeStartedAtMs(nodeStartedAtMs);
    return done(CatalogChange.newBuilder().setAdvanceJob(event)).getJob();
  }

  private CatalogChanged done(CatalogChange.Builder change) {
    return catalog.change(administration, change.build());
  }

  private GroupRecord group() {
    return group("g1");
  }

  private GroupRecord group(String groupId) {
    try {
      return GroupRecord.parseFrom(catalog.get(CatalogKeys.group(groupId)).orElseThrow().value());
    } catch (com.google.protobuf.InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private void rejects(ErrorCode code, String words, CatalogChange.Builder change) {
    assertThatThrownBy(() -> done(change))
        .hasMessageContaining(words)
        .extracting(error -> ((QuorateException) error).code())
        .isEqualTo(code);
  }
}
