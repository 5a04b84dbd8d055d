package io.quorate.storage.control.job.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.NodeState.LedGroup;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.job.JobContexts;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.Member;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MembershipStepsTest {
  private static final long EPOCH = 7;

  private final MembershipSteps steps = new MembershipSteps("n1");
  private final List<Object> changes = new ArrayList<>();
  private final List<Object> learners = new ArrayList<>();
  private final List<Member> members =
      new ArrayList<>(List.of(voter("n1", true), voter("n2", true)));
  private long term = 2;
  private boolean hasMoreSteps = true;

  /** Leads, and notes which voters it is to get. */
  private final RaftReplica leader =
      (RaftReplica)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {RaftReplica.class},
              (proxy, method, arguments) ->
                  switch (method.getName()) {
                    case "isLeader" -> true;
                    case "groupId" -> "g1";
                    case "status" ->
                        new RaftReplica.Status(
                            "leader", term, "n1", 9, 9, 1, 9, term, 0, 0, members);
                    case "changeMembers" -> {
                      changes.add(arguments[0]);
                      learners.add(arguments[1]);
                      yield CompletableFuture.completedStage(hasMoreSteps);
                    }
                    default -> throw new UnsupportedOperationException(method.getName());
                  });

  /** n3 was removed and is added again; it may still have its old replica. */
  private final GroupRecord group =
      GroupRecord.newBuilder()
          .setGroupId("g1")
          .setChange(
              GroupChange.newBuilder()
                  .setEpoch(EPOCH)
                  .setBefore(WantedMembers.newBuilder().addVoters("n1").addVoters("n2"))
                  .setWanted(
                      WantedMembers.newBuilder().addVoters("n1").addVoters("n2").addVoters("n3")))
          .build();

  private final GroupRecord unchanging =
      GroupRecord.newBuilder().setGroupId("g1").addReplicas("n1").addReplicas("n2").build();

  @BeforeEach
  void confirm() {
    steps.confirmed("g1", term, 0);
  }

  @Test
  void membersFromTheLostEpochsAreNeitherRemovedNorAwaited() {
    members.add(voter("n3", false));
    for (int report = 0; report < 10; report++) {
      steps.confirmed("g1", term, 0);
      steps.tick(leader, unchanging.toBuilder().setKnownEpoch(3).build());
    }
    assertThat(changes).isEmpty();

    steps.tick(leader, group.toBuilder().setKnownEpoch(3).build());
    assertThat(changes).containsExactly(Set.of("n1", "n2", "n3"));
  }

  /** The group may have other members by now, which would keep a quorum of their own. */
  @Test
  void aSurvivorActsOnlyOnAConfirmedCatalog() {
    AtomicInteger resets = new AtomicInteger();
    RaftReplica leaderless =
        (RaftReplica)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RaftReplica.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("becomeOnlyMember")) {
                    resets.incrementAndGet();
                  }
                  return null;
                });
    GroupRecord.Builder recovering = unchanging.toBuilder();
    recovering.getChangeBuilder().getWantedBuilder().addVoters("n1").setSurvivor("n1");
    steps.reconciled(CatalogView.newBuilder().setEpoch(EPOCH).build());

    steps.tick(leaderless, recovering.build());
    steps.confirmed(EPOCH + 1);
    steps.tick(leaderless, recovering.build());
    assertThat(resets).hasValue(0);

    steps.reconciled(CatalogView.newBuilder().setEpoch(EPOCH + 1).build());
    steps.tick(leaderless, recovering.build());
    assertThat(resets).hasValue(1);
  }

  private static Member voter(String nodeId, boolean alive) {
    return new Member(nodeId, false, 9, 10, alive);
  }

  /** The change may have been cancelled and undone under the leader before. */
  @Test
  void aNewLeaderMakesNoChangeUntilItsCatalogIsConfirmed() {
    steps.setNodeEpochs(Map.of("n3", EPOCH));
    steps.reconciled(CatalogView.newBuilder().setEpoch(EPOCH).build());
    term++;

    steps.tick(leader, group);
    steps.confirmed("g1", term, EPOCH + 1);
    steps.tick(leader, group);
    assertThat(changes).isEmpty();

    steps.reconciled(CatalogView.newBuilder().setEpoch(EPOCH + 1).build());
    steps.tick(leader, group);
    assertThat(changes).hasSize(1);
  }

  @Test
  void aLearnerThatTheCatalogLacksIsRemovedAfterSeveralConfirmations() {
    members.add(new Member("n4", true, 0, 0, false));

    tickAndConfirm(3);
    assertThat(changes).isEmpty();
    tickAndConfirm(1);

    assertThat(changes).containsExactly(Set.of("n1", "n2"));
    assertThat(learners).containsExactly(Set.of());
  }

  @Test
  void aVoterThatTheCatalogLacksStaysWhileTheQuorumNeedsIt() {
    members.set(1, voter("n2", false));
    members.add(voter("n4", true));

    tickAndConfirm(10);

    assertThat(changes).isEmpty();
  }

  @Test
  void aGroupWithTheMembersOfTheCatalogIsLeftAlone() {
    tickAndConfirm(10);

    assertThat(changes).isEmpty();
  }

  private void tickAndConfirm(int times) {
    for (int i = 0; i < times; i++) {
      steps.tick(leader, unchanging);
      confirm();
    }
  }

  @Test
  void aChangeIsReportedAsDoneOnlyWhileTheGroupHasItsMembers() {
    steps.setNodeEpochs(Map.of("n3", EPOCH));
    hasMoreSteps = false;
    steps.tick(leader, group);

    assertThat(steps.changedEpoch("g1", group.getChange().getWanted())).isEqualTo(EPOCH);
    assertThat(steps.changedEpoch("g1", group.getChange().getBefore())).isZero();
  }

  /** A recovered catalog may repeat the epoch of a change that the leader completed before. */
  @Test
  void aJobAdvancesOnlyWhenTheLeaderReportsTheWantedMembers() {
    LedGroup.Builder led = LedGroup.newBuilder().setGroupId("g1").setChangedEpoch(EPOCH);

    assertThat(advances(led.setMembers(group.getChange().getBefore()))).isFalse();
    assertThat(advances(led.setMembers(group.getChange().getWanted()))).isTrue();
    assertThat(advances(led.clearMembers())).as("a leader of an earlier version").isTrue();
  }

  private boolean advances(LedGroup.Builder led) {
    NodeStates states = new NodeStates();
    states.report(1, NodeState.newBuilder().addGroups(led).build(), 0);
    CatalogView.Builder view = CatalogView.newBuilder().addGroups(group);
    view.addJobsBuilder().setJobId(group.getChange().getJobId()).addChanging(group.getGroupId());
    return JobContexts.next(JobContexts.of(view.build(), states, Set.of(), 0, 0)).isPresent();
  }

  @Test
  void aNewMemberIsAddedOnceItsOldReplicaIsGone() {
    steps.tick(leader, group);
    steps.setNodeEpochs(Map.of("n1", EPOCH));
    steps.tick(leader, group);
    steps.setNodeEpochs(Map.of("n1", EPOCH, "n3", EPOCH - 1));
    steps.tick(leader, group);
    assertThat(changes).isEmpty();

    steps.setNodeEpochs(Map.of("n1", EPOCH, "n3", EPOCH));
    steps.tick(leader, group);
    assertThat(changes).hasSize(1);
  }

  @Test
  void membersThatStayAreNotWaitedFor() {
    steps.setNodeEpochs(Map.of("n1", EPOCH));
    GroupRecord.Builder removal = group.toBuilder();
    removal.getChangeBuilder().getBeforeBuilder().addVoters("n3");
    steps.tick(leader, removal.build());
    assertThat(changes).hasSize(1);
  }

  @Test
  void anOlderLeaderOfMetaSendsNoEpochsAndIsNotAwaited() {
    steps.setNodeEpochs(Map.of());
    steps.tick(leader, group);
    assertThat(changes).hasSize(1);
  }

  @Test
  void aNodeReportsANewEpochAtOnceDuringAChange() {
    List<Long> reported = new ArrayList<>();
    steps.onProgress(() -> reported.add(steps.catalogEpoch()));
    CatalogView idle = CatalogView.newBuilder().setEpoch(EPOCH).build();
    steps.reconciled(idle);
    assertThat(reported).isEmpty();
    CatalogView changing = idle.toBuilder().setEpoch(EPOCH + 1).addGroups(group).build();
    steps.reconciled(changing);
    steps.reconciled(changing);
    assertThat(reported).containsExactly(EPOCH + 1);
  }
}
