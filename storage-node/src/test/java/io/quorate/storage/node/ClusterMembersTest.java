package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CancelJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.CreateJoinTokenRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.JoinRequest;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RemoveNodeRequest;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.v1.GetRequest;
import io.quorate.v1.PutRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas of groups move between four nodes, by jobs of the catalog. */
class ClusterMembersTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("moved");

  @TempDir Path directory;

  private TestCluster cluster;

  @BeforeEach
  void start() {
    cluster = new TestCluster(directory, "dev", 4, 1).patient();
    cluster.startAll();
    cluster.awaitReady();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aDeadNodeIsReplacedAndItsReplicaIsDeletedWhenItComesBack() {
    put("before");
    GroupRecord group = group("g1");
    String dead = follower(group);
    cluster.stop(dead);
    String spare = spare(group);

    JobRecord job = replace(group, dead, spare);
    assertThat(ended(job).getResult()).isEqualTo("ok");
    GroupRecord moved = group("g1");
    assertThat(moved.getReplicasList()).contains(spare).doesNotContain(dead).hasSize(3);
    assertThat(moved.hasChange()).isFalse();
    ReplicaStatus leader = cluster.replica(cluster.leaderOf("g1"), "g1");
    assertThat(leader.getMembersList())
        .extracting(member -> member.getNodeId())
        .containsExactlyInAnyOrderElementsOf(moved.getReplicasList());

    cluster.start(dead);
    Path replica = cluster.directoryOf(dead).resolve("groups").resolve("g1");
    TestCluster.eventually(30_000, "deletion", () -> assertThat(replica).doesNotExist());
    assertThat(get()).isEqualTo("before");

    // It may join again: with nothing of what it had.
    assertThat(ended(replace(moved, spare, dead)).getResult()).isEqualTo("ok");
    TestCluster.eventually(
        30_000,
        "copy",
        () ->
            assertThat(cluster.replica(dead, "g1").getRevision())
                .isEqualTo(cluster.replica(cluster.leaderOf("g1"), "g1").getRevision()));
    assertThat(Files.exists(replica)).isTrue();
  }

  @Test
  void leadersAreReplacedThoseOfTheCatalogToo() {
    put("before");
    for (String groupId : List.of("g1", "meta")) {
      GroupRecord group = group(groupId);
      String leader = cluster.leaderOf(groupId);
      String spare = spare(group);
      assertThat(ended(replace(group, leader, spare)).getResult()).isEqualTo("ok");
      // The new member is cold, and may be busy with other groups.
      assertThat(cluster.leaderOf(groupId)).isNotIn(leader, spare);
      assertThat(group(groupId).getReplicasList()).doesNotContain(leader);
    }
    assertThat(get()).isEqualTo("before");
  }

  /** Its replica of the catalog hears no more news: it must get them elsewhere. */
  @Test
  void aNodeThatLeftTheCatalogStillGetsReplicas() {
    GroupRecord meta = group("meta");
    String left = follower(meta);
    assertThat(ended(replace(meta, left, spare(meta))).getResult()).isEqualTo("ok");
    GroupRecord g1 = group("g1");
    if (g1.getReplicasList().contains(left)) {
      assertThat(ended(replace(g1, left, spare(g1))).getResult()).isEqualTo("ok");
    }
    GroupRecord without = group("g1");
    String other = without.getReplicas(0);
    assertThat(ended(replace(without, other, left)).getResult()).isEqualTo("ok");
    assertThat(group("g1").getReplicasList()).contains(left);
  }

  @Test
  void aChangeThatCanNotEndIsCancelled() {
    GroupRecord group = group("g1");
    String spare = spare(group);
    cluster.stop(spare);
    JobRecord job = replace(group, follower(group), spare);
    assertThat(refusal(group, follower(group), spare).code()).isEqualTo("change_in_progress");

    var unused =
        change(
            CatalogChange.newBuilder()
                .setCancelJob(CancelJobRequest.newBuilder().setJobId(job.getJobId())));
    assertThat(ended(job).getResult()).isEqualTo("cancelled");
    assertThat(group("g1").getReplicasList())
        .containsExactlyInAnyOrderElementsOf(group.getReplicasList());
  }

  /** As a leader of an earlier version leaves it, which applied a change that was cancelled. */
  @Test
  void aGroupReturnsToTheMembersOfTheCatalog() throws Exception {
    put("before");
    GroupRecord group = group("g1");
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
                    Refused.class, () -> changed(CatalogChange.newBuilder().setJoin(guess)))
                .code())
        .isEqualTo("join_token_invalid");
    cluster.join("n5", token());
    cluster.awaitReady();
    assertThat(nodes()).contains("n5");

    GroupRecord group = group("g1");
    String old = follower(group);
    assertThat(ended(replace(group, old, "n5")).getResult()).isEqualTo("ok");
    assertThat(catchThrowableOfType(Refused.class, () -> remove("n5")).getMessage())
        .contains("quorate cluster drain n5");
    assertThat(ended(replace(group("g1"), "n5", old)).getResult()).isEqualTo("ok");
    remove("n5");
    assertThat(nodes()).doesNotContain("n5");
  }

  /** The others were configured before it joined, and it without them. */
  @Test
  void aCatalogOnAJoinedNodeIsServedAgainAfterAllWereStopped() {
    cluster.join("n5", token());
    cluster.awaitReady();
    GroupRecord meta = group("meta");
    assertThat(ended(replace(meta, follower(meta), "n5")).getResult()).isEqualTo("ok");
    String other =
        group("meta").getReplicasList().stream().filter(n -> !n.equals("n5")).findFirst().get();
    cluster.stopAll();

    cluster.startAgain(other);
    cluster.startAgain("n5");
    assertThat(cluster.leaderOf("meta")).isIn(other, "n5");
  }

  private String token() {
    return changed(
            CatalogChange.newBuilder()
                .setCreateJoinToken(CreateJoinTokenRequest.getDefaultInstance()))
        .getJoinToken()
        .getToken();
  }

  /** Two of four nodes are lost for good, and with them the quorum of g1 and of the catalog. */
  @Test
  void whatTheSurvivorHasIsRecovered() throws Exception {
    put("before");
    GroupRecord group = group("g1");
    List<String> meta = group("meta").getReplicasList();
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
        () -> assertThat(group("meta").getReplicasList()).containsExactly(survivor));
    assertThat(lostNodes()).hasSize(2).isSubsetOf(meta).doesNotContain(survivor);
    JobRecord job =
        change(group, WantedMembers.newBuilder().addVoters(survivor).setSurvivor(survivor));
    assertThat(ended(job).getResult()).isEqualTo("ok");
    assertThat(get()).isEqualTo("before");
    put("after");

    // One that was thought lost is back: it has nothing to say.
    String back =
        group.getReplicasList().stream().filter(n -> !n.equals(survivor)).findFirst().get();
    cluster.start(back);
    Path replica = cluster.directoryOf(back).resolve("groups").resolve("g1");
    TestCluster.eventually(30_000, "deletion", () -> assertThat(replica).doesNotExist());
    TestCluster.eventually(
        20_000, "its report", () -> assertThat(lostNodes()).doesNotContain(back));
    assertThat(get()).isEqualTo("after");
    cluster.stop(survivor);
    cluster.start(survivor);
    assertThat(get()).isEqualTo("after");
  }

  /** The leader of meta still has the last report of the lost node, which is no sign of life. */
  @Test
  void aLearnerSurvivesItsOnlyVoterWhichIsMarkedAsLost() {
    put("before");
    String voter = follower(group("g1"));
    String learner =
        group("g1").getReplicasList().stream()
            .filter(node -> !node.equals(voter))
            .findFirst()
            .orElseThrow();
    JobRecord shrink =
        change(group("g1"), WantedMembers.newBuilder().addVoters(voter).addLearners(learner));
    assertThat(ended(shrink).getResult()).isEqualTo("ok");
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
                    group("g1"),
                    WantedMembers.newBuilder().addVoters(learner).setSurvivor(learner)));

    assertThat(ended(job).getResult()).isEqualTo("ok");
    assertThat(get()).isEqualTo("before");
    assertThat(lostNodes()).containsExactly(voter);
  }

  private String recoverMeta(String nodeId, String typed) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream text = new PrintStream(out, true, StandardCharsets.UTF_8);
    boolean confirmed =
        RecoveryPrompt.confirm(cluster.config(nodeId), new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)), text);
    assertThat(confirmed).isEqualTo(typed.equals("recover meta"));
    return out.toString(StandardCharsets.UTF_8);
  }

  private List<String> lostNodes() {
    return cluster.catalog(cluster.leaderOf("meta")).getNodesList().stream()
        .filter(NodeRecord::getLost)
        .map(NodeRecord::getNodeId)
        .toList();
  }

  private List<String> nodes() {
    return cluster.catalog(cluster.leaderOf("meta")).getNodesList().stream()
        .map(NodeRecord::getNodeId)
        .toList();
  }

  private void remove(String nodeId) {
    var unused =
        changed(
            CatalogChange.newBuilder()
                .setRemoveNode(RemoveNodeRequest.newBuilder().setNodeId(nodeId)));
  }

  private Refused refusal(GroupRecord group, String from, String to) {
    return catchThrowableOfType(Refused.class, () -> replace(group, from, to));
  }

  private JobRecord replace(GroupRecord group, String from, String to) {
    List<String> voters = new ArrayList<>(group.getReplicasList());
    voters.set(voters.indexOf(from), to);
    return change(group, WantedMembers.newBuilder().addAllVoters(voters));
  }

  private JobRecord change(GroupRecord group, WantedMembers.Builder wanted) {
    return change(
        CatalogChange.newBuilder()
            .setChangeMembers(
                ChangeMembersRequest.newBuilder()
                    .setKind("group.change_members")
                    .setTarget("group/" + group.getGroupId())
                    .addSteps(wanted.setGroupId(group.getGroupId()))
                    .addPlannedFor(group)));
  }

  private JobRecord change(CatalogChange.Builder change) {
    return changed(change).getJob();
  }

  private CatalogChanged changed(CatalogChange.Builder change) {
    return cluster
        .calls()
        .call(
            cluster.addressOf(cluster.leaderOf("meta")),
            Methods.CATALOG_CHANGE,
            change.setActor(Actor.newBuilder().setSubject("test")).build(),
            Map.of());
  }

  /** The job's record once it has ended. */
  private JobRecord ended(JobRecord job) {
    return TestCluster.eventually(
        60_000,
        "end of the job",
        () -> {
          ListCatalogResponse found =
              cluster
                  .calls()
                  .call(
                      cluster.addressOf(cluster.leaderOf("meta")),
                      Methods.CATALOG_LIST,
                      ListCatalogRequest.newBuilder()
                          .setPrefix(CatalogKeys.endedJob(job.getJobId()))
                          .build(),
                      Map.of());
          assertThat(found.getRowsList()).hasSize(1);
          return JobRecord.parseFrom(found.getRows(0).getRecord());
        });
  }

  private GroupRecord group(String groupId) {
    String meta = cluster.leaderOf("meta");
    return cluster.catalog(meta).getGroupsList().stream()
        .filter(group -> group.getGroupId().equals(groupId))
        .findFirst()
        .orElseThrow();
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

  private void put(String value) {
    PutRequest put =
        PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(value)).build();
    var unused = TestCluster.eventually(20_000, "write", () -> call(Methods.KV_PUT, put));
  }

  private String get() {
    GetRequest get = GetRequest.newBuilder().setKey(KEY).build();
    return TestCluster.eventually(20_000, "read", () -> call(Methods.KV_GET, get))
        .getKv()
        .getValue()
        .toStringUtf8();
  }

  private <Q, R> R call(io.quorate.proto.rpc.Method<Q, R> method, Q request) {
    String leader = cluster.leaderOf("g1");
    return cluster
        .calls()
        .call(
            cluster.addressOf(leader),
            method,
            request,
            Tokens.bearer(cluster.catalog(leader), "writer"));
  }
}
