package io.quorate.storage.control.job.move;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.RemoveGroupRequest;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.cluster.health.NodeStates.LostRemoval;
import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.command.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A recovery can set the catalog, the source and the target back independently. */
final class MoveRecoveryTest {
  private static final int KEYS = 3;
  private static final long FLOOR = 1_000_000;

  @TempDir Path directory;
  private MoveFixture whole;

  @BeforeEach
  void moveWithoutFaults() throws IOException {
    whole = filled();
    whole.finish();
  }

  private MoveFixture filled() throws IOException {
    MoveFixture cluster = new MoveFixture(directory);
    IntStream.range(0, KEYS)
        .forEach(key -> cluster.put("g1", key, new byte[1], Lifetime.ofTtl(60_000)));
    return cluster;
  }

  private List<MoveCall> log(String groupId) {
    return whole.commands.stream().filter(call -> call.getGroupId().equals(groupId)).toList();
  }

  private MoveFixture after(int events, int ofSource, int ofTarget) throws IOException {
    MoveFixture cluster = filled();
    whole.events.subList(0, events).forEach(cluster::record);
    log("g1").subList(0, ofSource).forEach(cluster::serve);
    log("g2").subList(0, ofTarget).forEach(cluster::serve);
    return cluster;
  }

  /** The length of a group's log after a step. */
  private int through(String groupId, Predicate<MoveCommand> step) {
    return 1
        + (int) log(groupId).stream().map(MoveCall::getCommand).takeWhile(step.negate()).count();
  }

  private int sealed() {
    return through("g2", command -> command.getStage().getLast());
  }

  private int frozen() {
    return through("g1", MoveCommand::hasFreeze);
  }

  private static MoveRepair repair(MoveFixture cluster, Set<String> led) {
    return cluster.repair(led, Map.of());
  }

  private static void repairAll(MoveFixture cluster) {
    cluster.repairAll(Map.of());
  }

  private static List<String> owners(MoveFixture cluster) {
    long epoch = cluster.catalog.view().getEpoch();
    return cluster.groups.keySet().stream()
        .filter(id -> cluster.ownership(id).owns(TENANT, 0, epoch))
        .toList();
  }

  private static void assertWhole(MoveFixture cluster, String state) {
    ShardRangeRecord route = cluster.catalog.view().getRoutes(0);
    assertThat(owners(cluster)).as(state).containsExactly(route.getGroupId());
    assertThat(cluster.ownership(route.getGroupId()).lacks(route)).as(state).isFalse();
    assertThat(LostShards.text(cluster.tenant())).as(state).isEmpty();
    for (String id : cluster.groups.keySet()) {
      assertThat(cluster.keys(id))
          .as("%s: %s", state, id)
          .hasSize(id.equals(route.getGroupId()) ? KEYS : 0);
      assertThat(cluster.ownership(id).inventory().getMovesList()).as(state).isEmpty();
    }
  }

  @Test
  void aCommittedJobKeepsAnyWholeCopyAndFailsIfThereIsNone() throws IOException {
    for (int source = 0; source <= log("g1").size(); source++) {
      for (int target = 0; target <= log("g2").size(); target++) {
        MoveFixture cluster = after(1, source, target);
        assertThat(repair(cluster, Set.of()).isConclusive()).isFalse();
        cluster.finish();
        if (source <= frozen() || target >= sealed()) {
          assertWhole(cluster, source + "/" + target);
          assertThat(cluster.job.getResult()).isEqualTo("ok");
          assertThat(cluster.job.getMove().getMovedKeys()).isEqualTo(KEYS);
        } else {
          assertThat(cluster.job.getError()).contains("Restore a backup");
          assertThat(LostShards.text(cluster.tenant())).isEqualTo("0-3");
          assertThat(owners(cluster)).containsExactly("g2");
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aRecoveredCatalogFindsAnyWholeCopy(int events) throws IOException {
    for (int source = 0; source <= log("g1").size(); source++) {
      for (int target = source <= frozen() ? 0 : sealed(); target <= log("g2").size(); target++) {
        MoveFixture cluster = after(events, source, target);
        cluster.catalog.recover();
        repairAll(cluster);
        assertWhole(cluster, source + "/" + target);
      }
    }
  }

  @Test
  void aSourceThatWasRecoveredTooGetsItsShardsBack() throws IOException {
    MoveFixture cluster = after(1, frozen(), sealed() - 1);
    cluster.groups.get("g1").apply(new Command.RaiseRevision(FLOOR));
    cluster.finish();
    assertWhole(cluster, "both recovered");
  }

  @Test
  void aSourceThatIsRecoveredWhileFrozenMovesAgain() throws IOException {
    MoveFixture cluster = after(0, frozen(), sealed());
    cluster.groups.get("g1").apply(new Command.RaiseRevision(FLOOR));
    cluster.finish();
    assertThat(cluster.events.get(0).getAbort()).contains("g1 was recovered during the handover");
    assertWhole(cluster, "source recovered");
  }

  /** The target may have served the shards before it lost them. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSourceThatGetsItsShardsBackIssuesNoRevisionTwice(boolean isCatalogRecovered)
      throws IOException {
    MoveFixture cluster = after(1, frozen(), sealed() - 1);
    if (isCatalogRecovered) {
      cluster.catalog.recover();
    }
    cluster.catalog.setFloor("g2", FLOOR);
    if (isCatalogRecovered) {
      repairAll(cluster);
    } else {
      cluster.runUntil(() -> owners(cluster).equals(List.of("g1")));
    }
    assertThat(cluster.put("g1", 0, new byte[1], Lifetime.FOREVER))
        .isInstanceOfSatisfying(
            Outcome.Written.class,
            written -> assertThat(written.modRevision()).isGreaterThan(FLOOR));
  }

  @Test
  void anAbortAfterTheCatalogsRecoveryTakesNoFloorOfAnotherGroup() throws IOException {
    MoveFixture cluster = after(0, frozen(), sealed());
    cluster.catalog.recover();
    cluster.catalog.setFloor("g2", 0);
    cluster.catalog.setFloor("g3", FLOOR);
    repairAll(cluster);
    assertThat(cluster.groups.get("g1").machine().position().revision()).isLessThan(FLOOR);
  }

  @Test
  void shardsWithoutAnyCopyAreMarkedAsLostOnlyWhenAllGroupsAreKnown() throws IOException {
    MoveFixture cluster = after(2, log("g1").size(), 0);
    assertThat(repair(cluster, Set.of("g4")).changes()).isEmpty();
    assertThat(
            cluster
                .ownership("g2")
                .contradicts(cluster.catalog.view().getRoutes(0), GroupRecord.getDefaultInstance()))
        .as("a backup would be empty")
        .isTrue();
    repairAll(cluster);
    assertThat(owners(cluster)).containsExactly("g2");
    assertThat(LostShards.text(cluster.tenant())).isEqualTo("0-3");
  }

  @Test
  void aNewLeaderMarksNothingAsLostBeforeAllNodesHaveReported() throws IOException {
    MoveFixture cluster = after(2, log("g1").size(), 0);
    cluster.hasAllReports = false;
    assertThat(repair(cluster, Set.of()).changes()).isEmpty();
    assertThat(repair(cluster, Set.of()).isConclusive()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopyOfLostShardsThatTurnsUpIsNeverDeleted(boolean isLossAccepted) throws IOException {
    MoveFixture cluster = after(2, log("g1").size(), 0);
    repairAll(cluster);
    if (isLossAccepted) {
      cluster.catalog.change(CatalogChange.newBuilder().setAcceptLoss("acme"));
    }
    cluster.groups.put("g1", filled().groups.get("g1"));
    repairAll(cluster);

    assertThat(cluster.keys("g1")).hasSize(KEYS);
    assertThat(cluster.catalog.view().getRoutes(0).getGroupId())
        .isEqualTo(isLossAccepted ? "g2" : "g1");
    assertThat(LostShards.isDamaged(cluster.tenant())).isFalse();
  }

  @Test
  void aCopyOfLostShardsIsAlsoKeptIfItTurnsUpDuringItsMove() throws IOException {
    MoveFixture cluster = after(2, log("g1").size(), 0);
    repairAll(cluster);
    cluster.catalog.change(CatalogChange.newBuilder().setAcceptLoss("acme"));
    cluster.groups.put("g1", after(0, frozen(), 0).groups.get("g1"));
    repairAll(cluster);

    assertThat(cluster.keys("g1")).hasSize(KEYS);
    assertThat(cluster.ownership("g1").inventory().getMovesList()).isEmpty();
  }

  @Test
  void theCopyOfAnAbortedAttemptDoesNotReplaceItsSource() throws IOException {
    MoveFixture cluster = after(0, frozen(), sealed());
    MachineFixture lagging = after(0, 0, sealed()).groups.get("g2");
    cluster.record(MoveEvent.newBuilder().setAbort("test").build());
    cluster.runUntil(() -> cluster.isIn("g1", MovePhase.MOVE_PHASE_EXPORTING));
    cluster.put("g1", KEYS, new byte[1], Lifetime.FOREVER);
    cluster.runUntil(() -> cluster.job.getMove().hasDecision());
    cluster.groups.put("g2", lagging);
    cluster.catalog.recover();
    repairAll(cluster);

    assertThat(owners(cluster))
        .singleElement()
        .satisfies(id -> assertThat(cluster.keys(id)).hasSize(KEYS + 1));
  }

  @Test
  void theCopyOfAnAbortedAttemptIsNotWholeAfterALaterOneHasEnded() throws IOException {
    MoveFixture cluster = after(0, frozen(), sealed());
    MachineFixture lagging = after(0, 0, sealed()).groups.get("g2");
    cluster.record(MoveEvent.newBuilder().setAbort("test").build());
    cluster.runUntil(() -> cluster.isIn("g1", MovePhase.MOVE_PHASE_EXPORTING));
    cluster.put("g1", KEYS, new byte[1], Lifetime.FOREVER);
    cluster.finish();
    cluster.groups.put("g2", lagging);
    cluster.catalog.recover("g2");
    repairAll(cluster);

    assertThat(cluster.keys("g2")).hasSize(KEYS);
    assertThat(LostShards.text(cluster.tenant())).isEqualTo("0-3");
  }

  @Test
  void aSealedCopyIsAdoptedAlthoughSomeOfItsShardsHaveMovedOn() throws IOException {
    whole.job = whole.catalog.begin("g3", 0, 1);
    MachineFixture lagging = after(0, 0, sealed()).groups.get("g2");
    whole.finish();
    whole.groups.put("g2", lagging);
    whole.catalog.recover("g2");
    repairAll(whole);

    assertThat(LostShards.text(whole.tenant())).isEmpty();
    assertThat(whole.keys("g2")).hasSize(1);
    assertThat(whole.keys("g3")).hasSize(2);
    assertThat(owners(whole)).containsExactly("g3");
  }

  @Test
  void aCommittedJobEndsAlthoughNeitherGroupHasEverHadItsShards() throws IOException {
    MoveFixture cluster = after(1, 0, 0);
    cluster.groups.put("g1", new MachineFixture(Files.createTempDirectory(directory, "empty")));
    cluster.runUntil(() -> !cluster.job.getMove().getAbortReason().isEmpty());
    repairAll(cluster);
    cluster.finish();
    assertThat(LostShards.text(cluster.tenant())).isEqualTo("0-3");
  }

  @Test
  void aTenantThatIsNewerThanTheSurvivorIsMarkedAsLost() throws IOException {
    MoveFixture cluster = after(0, 0, 0);
    cluster.catalog.recover();
    cluster.groups.put("g1", new MachineFixture(Files.createTempDirectory(directory, "empty")));
    cluster.catalog.recover("g1");
    repairAll(cluster);
    assertThat(LostShards.text(cluster.tenant())).isEqualTo("0-3");
  }

  @Test
  void theOnlyCopyIsKeptWhileAnUnrelatedGroupIsDown() throws IOException {
    MoveFixture cluster = after(0, through("g1", MoveCommand::hasResolveSource), sealed());
    cluster.catalog.recover();
    MachineFixture down = cluster.groups.remove("g3");
    repairAll(cluster);
    cluster.groups.put("g3", down);
    repairAll(cluster);
    assertWhole(cluster, "with g3 again");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRemovalThatTheCatalogHasLostIsRepeated(boolean targetHasTheShards) throws IOException {
    MoveFixture cluster = after(0, 0, targetHasTheShards ? log("g2").size() : 0);
    cluster.groups.remove("g1");
    cluster.catalog.recover();
    assertThat(repair(cluster, Set.of()).cluster().missing).containsExactly("g1");
    long epoch = whole.catalog.view().getEpoch();
    cluster.repairAll(Map.of("g1", new LostRemoval(epoch, true)));
    assertThat(Memberships.group(cluster.catalog.view(), "g1").isPresent())
        .as("a replica with the only copy is kept")
        .isEqualTo(!targetHasTheShards);
    cluster.repairAll(Map.of("g1", new LostRemoval(epoch, false)));

    assertThat(cluster.catalog.view().getCluster().getRemovedGroupsList()).containsExactly("g1");
    assertThat(repair(cluster, Set.of()).isConclusive()).isTrue();
    assertThat(owners(cluster)).containsExactly("g2");
    assertThat(LostShards.isDamaged(cluster.tenant())).isEqualTo(!targetHasTheShards);
  }

  @Test
  void aRemovedGroupThatWasRecoveredSinceStays() throws IOException {
    MoveFixture cluster = after(0, 0, 0);
    cluster.groups.remove("g3");
    cluster.catalog.recover();
    cluster.catalog.recover("g3");
    assertThat(cluster.repair(Set.of(), Map.of("g3", new LostRemoval(5, false))).changes())
        .isEmpty();
  }

  @Test
  void anEmptyGroupWithoutALeaderDoesNotBlockItsOwnRemoval() throws IOException {
    whole.groups.remove("g3");
    whole.catalog.recover();
    assertThat(repair(whole, Set.of()).allowsRemoval()).isFalse();
    whole.catalog.change(
        CatalogChange.newBuilder()
            .setRemoveGroup(RemoveGroupRequest.newBuilder().setGroupId("g3")));
    assertThat(repair(whole, Set.of()).allowsRemoval()).isTrue();
  }

  @Test
  void theSourceOfACommittedMoveStaysFrozenUntilItReleases() throws IOException {
    MoveFixture cluster = after(1, frozen(), sealed());
    cluster.catalog.recover();
    assertThat(repair(cluster, Set.of()).commands())
        .extracting(MoveCall::getGroupId)
        .containsExactly("g2");
  }

  @Test
  void anUnrelatedGroupThatIsDownDoesNotProlongThePause() throws IOException {
    MoveFixture cluster = after(0, frozen(), sealed());
    cluster.catalog.recover();
    cluster.groups.remove("g3");
    repairAll(cluster);
    assertWhole(cluster, "without g3");
  }

  @Test
  void anEmptiedSourceIsNeitherClaimedNorBackedUpWhileAnUnknownGroupRuns() throws IOException {
    MoveFixture cluster = after(0, log("g1").size(), 0);
    cluster.catalog.recover();
    assertThat(cluster.ownership("g1").hasReleased(cluster.catalog.view().getRoutes(0))).isTrue();
    assertThat(repair(cluster, Set.of("g4")).changes()).isEmpty();
    assertThat(repair(cluster, Set.of()).changes()).hasSize(1);
  }

  @Test
  void listsFromBeforeTheEndOfAMoveAreNotUsed() throws IOException {
    MoveRepair repair = repair(whole, Set.of());
    assertThat(repair.hasChangedSince(after(0, 0, 0).catalog.view())).isTrue();
    assertThat(repair.hasChangedSince(after(1, 0, 0).catalog.view())).isTrue();
    assertThat(repair.hasChangedSince(whole.catalog.view())).isFalse();
  }
}
