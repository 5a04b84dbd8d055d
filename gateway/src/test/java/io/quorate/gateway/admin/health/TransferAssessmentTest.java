package io.quorate.gateway.admin.health;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.JobTransfer;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CopyProgress;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.health.ClusterObservation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class TransferAssessmentTest {
  private final TestCluster cluster = new TestCluster(3);
  private final JobRecord.Builder job = JobRecord.newBuilder().setJobId(7);

  private void backingUp(String... groups) {
    job.getBackupBuilder().setBackupId("b").addAllGroups(List.of(groups)).addGroups("meta");
  }

  private void reports(String nodeId, String backupId, String groupId, long done, long rate) {
    CopyProgress.Builder copy =
        CopyProgress.newBuilder()
            .setJobId(7)
            .setBackupId(backupId)
            .setGroupId(groupId)
            .setBytesDone(done)
            .setBytesTotal(1_000)
            .setBytesPerSecond(rate);
    cluster.node(nodeId, node -> node.addCopies(copy));
  }

  private @Nullable JobTransfer transfer() {
    return cluster.view(catalog -> catalog.addJobs(job)).jobs().get(0).transfer();
  }

  @Test
  void aJobEndsWithItsSlowestNodeAndCountsFinishedGroupsOnce() {
    backingUp("g2", "g3", "g4");
    job.getBackupBuilder().setBytesDone(1_000);
    reports("n1", "b", "g1", 1_000, 0);
    reports("n1", "b", "g2", 500, 100);
    reports("n1", "b", "g3", 0, 0);
    reports("n2", "b", "g4", 900, 50);

    assertThat(transfer()).isEqualTo(new JobTransfer(2_400, 4_000, 150, 15L));
  }

  @Test
  void theTimeLeftIsUnknownWhileANodeCopiesNothing() {
    backingUp("g1", "g2");
    reports("n1", "b", "g1", 0, 0);
    reports("n2", "b", "g2", 500, 100);

    assertThat(transfer()).isEqualTo(new JobTransfer(500, 2_000, 100, null));
  }

  /** An older node reports no backup id, and another node may still report the previous phase. */
  @Test
  void thereAreNoFiguresUntilEveryGroupHasReportedThisPhase() {
    backingUp("g1", "g2");
    reports("n1", "b", "g1", 500, 100);
    reports("n2", "", "g2", 0, 0);
    reports("n3", "previous", "g2", 1_000, 0);

    assertThat(transfer()).isNull();
  }

  /** One group of 1,000 bytes has been moved, and n3 has 400 bytes of the second; n4 is next. */
  @Test
  void aMembershipChangeCountsWhatNewReplicasLack() {
    job.setCopyBytes(3_000).addSteps(voters("n1", "n2", "n3", "n4"));

    assertThat(transferWhileN3IsAdded()).isEqualTo(new JobTransfer(1_400, 3_000, 100, 16L));
  }

  @Test
  void anAutomaticRepairCopiesTheSizeOfItsGroup() {
    job.setKind("member.repair").addChanging("g1");

    assertThat(transferWhileN3IsAdded()).isEqualTo(new JobTransfer(400, 1_000, 28, 22L));
  }

  @Test
  void theProgressOfANewVoterOnlyRises() {
    job.setCopyBytes(1_000);
    cluster.replica(
        "g1",
        "n2",
        leader ->
            leader.setSizeBytes(1_000).setLogFirstIndex(51).setSnapshotIndex(80).setLogBytes(500));
    List<String> seen = new ArrayList<>();
    Runnable look =
        () -> {
          JobInfo info = addingN3();
          seen.add(requireNonNull(info.transfer()).bytesDone() + " " + info.progress());
        };

    // The replica of an earlier membership is still there.
    cluster.replica("g1", "n3", stale -> stale.setJoinedEpoch(0));
    look.run();
    // The leader has not heard from the new replica, and so reports no lag.
    cluster
        .member("g1", "n2", 2, member -> member.setLearner(true).setMatchIndex(0))
        .replica(
            "g1", "n3", added -> added.setJoinedEpoch(3).setCommittedIndex(0).setAppliedIndex(0));
    look.run();
    cluster.replica("g1", "n3", added -> added.setCopiedBytes(1_000));
    look.run();
    cluster.replica("g1", "n3", added -> added.setAppliedIndex(80));
    look.run();
    cluster.replica("g1", "n3", added -> added.setAppliedIndex(100));
    look.run();
    // The promotion removes the learner before it adds the voter.
    cluster.replica("g1", "n2", leader -> leader.removeMembers(2));
    look.run();

    assertThat(seen)
        .containsExactly(
            "0 g1: copying the state to n3",
            "0 g1: copying the state to n3",
            "800 g1: copying the state to n3",
            "800 g1: changing the members",
            "1000 g1: changing the members",
            "1000 g1: changing the members");
  }

  /** After 14 seconds, n3 has 400 of the 1,000 bytes of g1. */
  private @Nullable JobTransfer transferWhileN3IsAdded() {
    cluster
        .replica("g1", "n2", leader -> leader.setSizeBytes(1_000).setLogFirstIndex(50))
        .member("g1", "n2", 2, member -> member.setMatchIndex(0).setLagEntries(100))
        .replica("g1", "n3", added -> added.setAppliedIndex(0).setCopiedBytes(400));
    return addingN3().transfer();
  }

  /** n3 is added to g1 in the catalog's epoch 3. */
  private JobInfo addingN3() {
    CatalogView.Builder catalog = cluster.catalog().toBuilder().addJobs(job);
    catalog
        .getGroupsBuilder(1)
        .putJoined("n3", 3)
        .setChange(
            GroupChange.newBuilder()
                .setJobId(7)
                .setBefore(voters("n1", "n2"))
                .setWanted(voters("n1", "n2", "n3")));
    var seen =
        new ClusterObservation(
            Instant.ofEpochSecond(14), catalog.build(), cluster.observe().nodes());

    return ClusterView.assess(seen).jobs().get(0);
  }

  private static WantedMembers voters(String... nodeIds) {
    return WantedMembers.newBuilder().setGroupId("g1").addAllVoters(List.of(nodeIds)).build();
  }
}
