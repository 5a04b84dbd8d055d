package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.internal.v1.CancelJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.JoinRequest;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RemoveNodeRequest;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.storage.platform.identity.DataDirectory;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas of groups move between four nodes, by jobs of the catalog. */
@SlowTest
@Tag(Suite.RAFT)
class ClusterMembersTest {

  @TempDir Path directory;

  private TestCluster cluster;
  private ClusterOperator operator;

  @BeforeEach
  void start() {
    cluster = new TestCluster(directory, "dev", 4, 1).patient();
    operator = new ClusterOperator(cluster);
    cluster.startAndAwaitReady();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aDeadNodeIsReplacedAndItsReplicaIsDeletedWhenItComesBack() {
    operator.put("before");
    GroupRecord group = operator.group("g1");
    String dead = follower(group);
    cluster.stop(dead);
    String spare = spare(group);

    JobRecord job = replace(group, dead, spare);
    assertSucceeds(job);
    GroupRecord moved = operator.group("g1");
    assertThat(moved.getReplicasList()).contains(spare).doesNotContain(dead).hasSize(3);
    assertThat(moved.hasChange()).isFalse();
    ReplicaStatus leader = cluster.replica(cluster.leaderOf("g1"), "g1");
    assertThat(leader.getMembersList())
        .extracting(member -> member.getNodeId())
        .containsExactlyInAnyOrderElementsOf(moved.getReplicasList());

    cluster.start(dead);
    Path replica = cluster.directoryOf(dead).resolve("groups").resolve("g1");
    TestCluster.eventually(30_000, "deletion", () -> assertThat(replica).doesNotExist());
    assertThat(operator.value()).isEqualTo("before");

    // The node can become a member again, with an empty replica.
    assertSucceeds(replace(moved, spare, dead));
    TestCluster.eventually(
        30_000,
        "copy",
        () ->
            assertThat(cluster.replica(dead, "g1").getRevision())
                .isEqualTo(cluster.replica(cluster.leaderOf("g1"), "g1").getRevision()));
    assertThat(Files.exists(replica)).isTrue();
  }

  /** It would otherwise follow a leader that the deleted replica had helped to depose. */
  @Test
  void aReplicaThatIsAddedAgainStartsInTheTermOfTheDeletedOne() {
    GroupRecord group = operator.group("g1");
    String removed = follower(group);
    String spare = spare(group);
    long term = cluster.replica(removed, "g1").getTerm();
    assertSucceeds(replace(group, removed, spare));
    Path data = cluster.directoryOf(removed);
    TestCluster.eventually(
        30_000, "deletion", () -> assertThat(data.resolve("groups/g1")).doesNotExist());
    cluster.stop(removed);
    try (DataDirectory stopped = DataDirectory.open(data, removed, "dev")) {
      assertThat(stopped.identity().deletedTerms().get("g1")).isGreaterThanOrEqualTo(term);
      stopped.recordDeletedTerm("g1", 500);
    }
    cluster.start(removed);

    assertSucceeds(replace(operator.group("g1"), spare, removed));

    assertThat(cluster.replica(cluster.leaderOf("g1"), "g1").getTerm()).isGreaterThan(500);
  }

  /** A node that has lost its disk has no term of a deleted replica, like this spare one. */
  @Test
  void aNewReplicaHasTheTermOfTheLastChangeBeforeAnyLeaderReachesIt() {
    String spare = spare(operator.group("g1"));
    String only = follower(operator.group("g1"));
    assertSucceeds(operator.setVoters("g1", List.of(only)));
    long term = cluster.replica(only, "g1").getTerm();
    cluster.stop(only);

    var _ =
        change(operator.group("g1"), WantedMembers.newBuilder().addVoters(only).addVoters(spare));

    ReplicaStatus added =
        TestCluster.eventually(
            30_000,
            "replica",
            () -> {
              assertThat(cluster.group(spare, "g1")).isPresent();
              return cluster.replica(spare, "g1");
            });
    assertThat(added.getTerm()).isGreaterThan(1).isEqualTo(term);
  }

  @Test
  void leadersAreReplacedThoseOfTheCatalogToo() {
    operator.put("before");
    for (String groupId : List.of("g1", "meta")) {
      GroupRecord group = operator.group(groupId);
      String leader = cluster.leaderOf(groupId);
      String spare = spare(group);
      assertSucceeds(replace(group, leader, spare));
      // The new member is cold, and may be busy with other groups.
      assertThat(cluster.leaderOf(groupId)).isNotIn(leader, spare);
      assertThat(operator.group(groupId).getReplicasList()).doesNotContain(leader);
    }
    assertThat(operator.value()).isEqualTo("before");
  }

  /** Its replica of meta gets no more updates, so it must watch the catalog at another node. */
  @Test
  void aNodeThatLeftTheCatalogStillGetsReplicas() {
    GroupRecord meta = operator.group("meta");
    String left = follower(meta);
    assertSucceeds(replace(meta, left, spare(meta)));
    GroupRecord g1 = operator.group("g1");
    if (g1.getReplicasList().contains(left)) {
      assertSucceeds(replace(g1, left, spare(g1)));
    }
    GroupRecord without = operator.group("g1");
    String other = without.getReplicas(0);
    assertSucceeds(replace(without, other, left));
    assertThat(operator.group("g1").getReplicasList()).contains(left);
  }

  @Test
  void aChangeThatCanNotEndIsCancelled() {
    GroupRecord group = operator.group("g1");
    String spare = spare(group);
    cluster.stop(spare);
    JobRecord job = replace(group, follower(group), spare);
    assertThat(
            catchThrowableOfType(Refused.class, () -> replace(group, follower(group), spare))
                .code())
        .isEqualTo("change_in_progress");

    var _ =
        operator.changeOnce(
            CatalogChange.newBuilder()
                .setCancelJob(CancelJobRequest.newBuilder().setJobId(job.getJobId())));
    assertThat(operator.ended(job).getResult()).isEqualTo("cancelled");
    assertThat(operator.group("g1").getReplicasList())
        .containsExactlyInAnyOrderElementsOf(group.getReplicasList());
  }

  /** As a leader of an earlier version leaves it, which applied a change that was cancelled. */
  @Test
  void aGroupReturnsToTheMembersOfTheCatalog() throws Exception {
    operator.put("before");
    GroupRecord group = operator.group("g1");
    Set<String> voters = Set.copyOf(group.getReplicasList());
    boolean added =
        TestCluster.eventually(
            20_000,
            "a learner",
            () ->
                cluster
                    .group(cluster.leaderOf("g1"), "g1")
                    .orElseThrow()
                    .replica()
                    .changeMembers(voters, Set.of(spare(group)))
                    .toCompletableFuture()
                    .get());
    assertThat(added).isTrue();

    TestCluster.eventually(
        30_000,
        "its removal",
        () ->
            assertThat(cluster.replica(cluster.leaderOf("g1"), "g1").getMembersList())
                .extracting(member -> member.getNodeId())
                .containsExactlyInAnyOrderElementsOf(voters));
  }

  @Test
  void aNewNodeJoinsWithATokenAndIsRemovedOnceItHasNoReplicas() {
    JoinRequest guess = JoinRequest.newBuilder().setToken("a guess").build();
    assertThat(
            catchThrowableOfType(
                    Refused.class,
                    () -> operator.changeOnce(CatalogChange.newBuilder().setJoin(guess)))
                .code())
        .isEqualTo("join_token_invalid");
    cluster.join("n5", operator.joinToken());
    cluster.awaitReady();
    assertThat(nodes()).contains("n5");

    GroupRecord group = operator.group("g1");
    String old = follower(group);
    assertSucceeds(replace(group, old, "n5"));
    assertThat(catchThrowableOfType(Refused.class, () -> remove("n5")).getMessage())
        .contains("quorate cluster drain n5");
    assertSucceeds(replace(operator.group("g1"), "n5", old));
    remove("n5");
    // Watchers get a change of the catalog after its response.
    TestCluster.eventually(20_000, "its removal", () -> assertThat(nodes()).doesNotContain("n5"));
  }

  /** The others were configured before it joined, and it without them. */
  @Test
  void aCatalogOnAJoinedNodeIsServedAgainAfterAllWereStopped() {
    cluster.join("n5", operator.joinToken());
    cluster.awaitReady();
    GroupRecord meta = operator.group("meta");
    assertSucceeds(replace(meta, follower(meta), "n5"));
    String other =
        operator.group("meta").getReplicasList().stream()
            .filter(n -> !n.equals("n5"))
            .findFirst()
            .get();
    cluster.stopAll();

    cluster.startAgain(other);
    cluster.startAgain("n5");
    assertThat(cluster.leaderOf("meta")).isIn(other, "n5");
  }

  /** Two of four nodes are lost permanently, and with them the quorum of g1 and of the catalog. */
  @Test
  void whatTheSurvivorHasIsRecovered() throws Exception {
    operator.put("before");
    GroupRecord group = operator.group("g1");
    List<String> meta = operator.group("meta").getReplicasList();
    String survivor =
        group.getReplicasList().stream().filter(meta::contains).findFirst().orElseThrow();
    TestCluster.eventually(
        20_000,
        "copy",
        () ->
            assertThat(cluster.replica(survivor, "g1").getRevision())
                .isEqualTo(cluster.replica(cluster.leaderOf("g1"), "g1").getRevision()));
    cluster.stopAll();
    assertThat(recoverMeta(survivor, "no")).contains("Nothing was changed.");
    assertThat(recoverMeta(survivor, "recover meta")).contains("index").contains("Start the node");

    cluster.start(survivor);
    assertThat(cluster.leaderOf("meta")).isEqualTo(survivor);
    TestCluster.eventually(
        60_000,
        "recovery of meta",
        () -> assertThat(operator.group("meta").getReplicasList()).containsExactly(survivor));
    assertThat(lostNodes()).hasSize(2).isSubsetOf(meta).doesNotContain(survivor);
    JobRecord job =
        change(group, WantedMembers.newBuilder().addVoters(survivor).setSurvivor(survivor));
    assertSucceeds(job);
    assertThat(operator.value()).isEqualTo("before");
    operator.put("after");

    // A node that was given up as lost returns, and its stale replica is deleted.
    String back =
        group.getReplicasList().stream().filter(n -> !n.equals(survivor)).findFirst().get();
    cluster.start(back);
    Path replica = cluster.directoryOf(back).resolve("groups").resolve("g1");
    TestCluster.eventually(30_000, "deletion", () -> assertThat(replica).doesNotExist());
    TestCluster.eventually(
        20_000, "its report", () -> assertThat(lostNodes()).doesNotContain(back));
    assertThat(operator.value()).isEqualTo("after");
    cluster.stop(survivor);
    cluster.start(survivor);
    assertThat(operator.value()).isEqualTo("after");
  }

  /** The leader of meta still has the last report of the lost node, which is no sign of life. */
  @Test
  void aLearnerSurvivesItsOnlyVoterWhichIsMarkedAsLost() {
    operator.put("before");
    String voter = follower(operator.group("g1"));
    String learner =
        operator.group("g1").getReplicasList().stream()
            .filter(node -> !node.equals(voter))
            .findFirst()
            .orElseThrow();
    JobRecord shrink =
        change(
            operator.group("g1"), WantedMembers.newBuilder().addVoters(voter).addLearners(learner));
    assertSucceeds(shrink);
    cluster.stop(learner);
    cluster.start(learner);
    TestCluster.eventually(
        20_000,
        "its leader",
        () -> assertThat(cluster.replica(learner, "g1").getLeaderId()).isEqualTo(voter));
    cluster.stop(voter);

    JobRecord job =
        TestCluster.eventually(
            20_000,
            "a job",
            () ->
                change(
                    operator.group("g1"),
                    WantedMembers.newBuilder().addVoters(learner).setSurvivor(learner)));

    assertSucceeds(job);
    assertThat(operator.value()).isEqualTo("before");
    assertThat(lostNodes()).containsExactly(voter);
  }

  private String recoverMeta(String nodeId, String typed) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream text = new PrintStream(out, true, StandardCharsets.UTF_8);
    boolean confirmed =
        RecoveryPrompt.confirm(
            cluster.config(nodeId),
            new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)),
            text);
    assertThat(confirmed).isEqualTo(typed.equals("recover meta"));
    return out.toString(StandardCharsets.UTF_8);
  }

  private List<String> lostNodes() {
    return cluster.catalog().getNodesList().stream()
        .filter(NodeRecord::getLost)
        .map(NodeRecord::getNodeId)
        .toList();
  }

  private List<String> nodes() {
    return cluster.catalog().getNodesList().stream().map(NodeRecord::getNodeId).toList();
  }

  private void remove(String nodeId) {
    var _ =
        operator.changeOnce(
            CatalogChange.newBuilder()
                .setRemoveNode(RemoveNodeRequest.newBuilder().setNodeId(nodeId)));
  }

  private JobRecord replace(GroupRecord group, String from, String to) {
    List<String> voters = new ArrayList<>(group.getReplicasList());
    voters.set(voters.indexOf(from), to);
    return change(group, WantedMembers.newBuilder().addAllVoters(voters));
  }

  private JobRecord change(GroupRecord group, WantedMembers.Builder wanted) {
    var request = ClusterOperator.membersRequest(wanted.setGroupId(group.getGroupId()));
    return operator
        .changeOnce(CatalogChange.newBuilder().setChangeMembers(request.addPlannedFor(group)))
        .getJob();
  }

  private void assertSucceeds(JobRecord job) {
    assertThat(operator.ended(job).getResult()).isEqualTo("ok");
  }

  private String follower(GroupRecord group) {
    String leader = cluster.leaderOf(group.getGroupId());
    String meta = cluster.leaderOf("meta");
    return group.getReplicasList().stream()
        .filter(node -> !node.equals(leader) && !node.equals(meta))
        .findFirst()
        .orElseThrow();
  }

  private String spare(GroupRecord group) {
    return List.of("n1", "n2", "n3", "n4").stream()
        .filter(node -> !group.getReplicasList().contains(node))
        .findFirst()
        .orElseThrow();
  }
}
