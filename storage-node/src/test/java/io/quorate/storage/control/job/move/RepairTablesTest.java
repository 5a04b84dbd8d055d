package io.quorate.storage.control.job.move;

import static io.quorate.internal.v1.MovePhase.MOVE_PHASE_DROPPING;
import static io.quorate.internal.v1.MovePhase.MOVE_PHASE_EXPORTING;
import static io.quorate.internal.v1.MovePhase.MOVE_PHASE_FROZEN;
import static io.quorate.internal.v1.MovePhase.MOVE_PHASE_IMPORTING;
import static io.quorate.internal.v1.MovePhase.MOVE_PHASE_MISMATCHED;
import static io.quorate.internal.v1.MovePhase.MOVE_PHASE_SEALED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.ShardInventory;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.catalog.MoveOutcome;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.catalog.VerifiedCopy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * An example for each row of the repair's tables. The switches have no default, so a row without an
 * example does not compile.
 *
 * <p>The tenant's only shard begins in g1. Move 4 takes it to g2 at epoch 5, and the catalog's
 * epoch is 10. Since then, recoveries have set some of them back.
 */
final class RepairTablesTest {
  private static final int TENANT = 3;
  private static final long MOVE = 4;
  private static final long COMMIT = 5;
  private static final String KEEP = "keep";
  private static final String WAIT = "wait";

  private record Example(State state, String action) {}

  private static Example example(RouteRule row) {
    return switch (row) {
      case CATALOG_IS_BEHIND -> uncommitted().owns("g2", 20).gives(KEEP);
      case COMMIT_WAS_LOST -> uncommitted().owns("g1", 1).owns("g2", COMMIT).gives("g2 at 5");
      case COPY_WAS_FOUND -> lost().owns("g1", 1).gives("g1 at 11, found");
      case ROUTED_GROUP_IS_SILENT -> committed().owns("g1", 1).silent("g2").gives(KEEP);
      case JOB_IS_RUNNING -> committed().withJob().owns("g1", 1).gives(KEEP);
      case SHARDS_ARE_NEW -> uncommitted().gives(KEEP);
      case NEW_OWNER_IS_UNKNOWN ->
          committed().owns("g1", 1).released("g2", 7).silent("g3").gives(KEEP);
      case TARGET_WAS_SET_BACK ->
          committed().source(MOVE_PHASE_FROZEN).target(MOVE_PHASE_IMPORTING).gives("g1 at 11");
      case EPOCH_IS_OUTDATED -> uncommitted().owns("g1", 1).released("g2", 7).gives("g1 at 11");
      case ROUTE_IS_RIGHT -> committed().released("g1", COMMIT).owns("g2", COMMIT).gives(KEEP);
      case COPY_HAS_RETURNED ->
          committed().released("g2", 7).in("g2", MOVE_PHASE_SEALED, 8).gives("g2 at 11");
      case TARGET_IS_SEALED ->
          committed().source(MOVE_PHASE_FROZEN).target(MOVE_PHASE_SEALED).gives(KEEP);
      case OWNER_IS_UNKNOWN -> committed().silent("g1").gives(KEEP);
      case ONLY_A_COPY_IS_LEFT ->
          uncommitted().released("g1", COMMIT).target(MOVE_PHASE_SEALED).gives("g2 at 11");
      case SHARDS_ARE_LOST ->
          uncommitted().released("g1", COMMIT).target(MOVE_PHASE_IMPORTING).gives("g2 at 11, lost");
    };
  }

  /** The examples are about the move that is named last. */
  private static Example example(OrphanRule row) {
    return switch (row) {
      case CLEAN_UP -> committed().owns("g2", COMMIT).in("g1", MOVE_PHASE_DROPPING).gives("clean");
      case CATALOG_IS_BEHIND -> uncommitted().owns("g2", 20).source(MOVE_PHASE_FROZEN).gives(WAIT);
      case COPY_DIFFERS -> uncommitted().silent("g1").target(MOVE_PHASE_MISMATCHED).gives("abort");
      case TARGET_ADOPTS ->
          committed()
              .silent("g3")
              .source(MOVE_PHASE_FROZEN)
              .target(MOVE_PHASE_SEALED)
              .gives("adopt at 5");
      case TARGET_KEEPS_THE_REST -> lost().target(MOVE_PHASE_IMPORTING).gives("adopt at 6");
      case TARGET_WAITS -> committed().silent("g1").target(MOVE_PHASE_SEALED).gives(WAIT);
      case COPY_IS_SPARE ->
          uncommitted()
              .silent("g3")
              .source(MOVE_PHASE_FROZEN)
              .target(MOVE_PHASE_SEALED)
              .gives("abort");
      case COPY_WAS_NOT_CHOSEN ->
          committed().target(MOVE_PHASE_SEALED).in("g3", MOVE_PHASE_IMPORTING, 2).gives("abort");
      case SOURCE_RELEASES ->
          committed().owns("g2", COMMIT).source(MOVE_PHASE_FROZEN).gives("release at 5");
      case SOURCE_KEEPS_ITS_ROWS ->
          lostAndAccepted().owns("g2", 6).source(MOVE_PHASE_FROZEN).gives("abort");
      case SOURCE_WAITS ->
          committed().target(MOVE_PHASE_SEALED).source(MOVE_PHASE_FROZEN).gives(WAIT);
      case SOURCE_RESUMES -> uncommitted().source(MOVE_PHASE_EXPORTING).gives("abort");
      case OTHER_SIDE_IS_UNKNOWN ->
          uncommitted().silent("g2").source(MOVE_PHASE_FROZEN).gives(WAIT);
    };
  }

  @ParameterizedTest
  @EnumSource
  void eachRowDecidesItsRoute(RouteRule row) {
    Example example = example(row);
    ClusterInventory cluster = example.state().inventory();
    assertThat(RouteRule.of(cluster.shards.get(0), cluster)).isEqualTo(row);
    assertThat(correction(cluster)).isEqualTo(example.action());
  }

  @ParameterizedTest
  @EnumSource
  void eachRowDecidesItsMove(OrphanRule row) {
    Example example = example(row);
    String groupId = example.state().lastMoving;
    ClusterInventory cluster = example.state().inventory();
    assertThat(correction(cluster)).as("the route is settled").isEqualTo(KEEP);
    assertThat(cluster.orphans)
        .filteredOn(orphan -> orphan.groupId().equals(groupId))
        .extracting(orphan -> OrphanRule.of(orphan, cluster))
        .containsExactly(row);
    assertThat(step(groupId, cluster)).isEqualTo(example.action());
  }

  @Test
  void aFormerOwnerReleasesItsShardsOnlyWhenItsCopyIsNotTheNewest() {
    State state =
        uncommitted().routed(Handover.newBuilder().setEpoch(7).setSource("g1")).owns("g1", COMMIT);
    state.view.addGroupsBuilder().setGroupId("silent");
    assertThat(new MoveRepair(state.owns("g2", 7).inventory()).releases())
        .extracting(MoveCall::getGroupId)
        .containsExactly("g1");

    MoveRepair setBack =
        new MoveRepair(state.silent("g2").owns("g2", 3).released("g3", 9).inventory());
    assertThat(setBack.changes()).isEmpty();
    assertThat(setBack.releases()).isEmpty();
  }

  @Test
  void aTargetAdoptsNoCopyAtAnEpochBeforeItsOwnRelease() {
    State state = committed().released("g2", 7).in("g2", MOVE_PHASE_SEALED, 8);
    assertThat(step("g2", state.in("g1", MOVE_PHASE_DROPPING, 8).silent("g3").inventory()))
        .isEqualTo(WAIT);
  }

  @Test
  void theRemainsOfLostShardsAreNotFoundWhenTheyMoveOn() {
    State state = lost().owns("g2", COMMIT).owns("g3", 8);
    state
        .view
        .getRoutesBuilder(0)
        .setGroupId("g3")
        .setEpoch(8)
        .addHandoversBuilder()
        .setEpoch(8)
        .setSource("g2")
        .setTarget("g3");
    assertThat(correction(state.inventory())).isEqualTo(KEEP);
  }

  private static String correction(ClusterInventory cluster) {
    return new MoveRepair(cluster)
        .changes().stream()
            .map(change -> text(MoveWorks.lastHandover(change.getClaimShards())))
            .findFirst()
            .orElse(KEEP);
  }

  private static String text(Handover handover) {
    return handover.getTarget()
        + " at "
        + handover.getEpoch()
        + (handover.getLost() ? ", lost" : "")
        + (handover.getFound() ? ", found" : "");
  }

  private static String step(String groupId, ClusterInventory cluster) {
    return new MoveRepair(cluster)
        .commands().stream()
            .filter(call -> call.getGroupId().equals(groupId))
            .map(RepairTablesTest::text)
            .findFirst()
            .orElse(WAIT);
  }

  private static String text(MoveCall call) {
    if (call.getCommand().hasClean()) {
      return "clean";
    }
    return MoveCodec.outcome(call.getCommand()).orElseThrow() instanceof MoveOutcome.Forced forced
        ? (call.getCommand().hasResolveSource() ? "release at " : "adopt at ") + forced.epoch()
        : "abort";
  }

  private static State uncommitted() {
    return new State();
  }

  private static State committed() {
    return uncommitted().routed(Handover.newBuilder().setEpoch(COMMIT).setSource("g1"));
  }

  private static State lostAndAccepted() {
    return committed().routed(Handover.newBuilder().setEpoch(6).setLost(true));
  }

  private static State lost() {
    State state = lostAndAccepted();
    state.view.setTenants(0, LostShards.with(state.view.getTenants(0), 0, 0, true));
    return state;
  }

  /** The catalog and the groups, which have nothing until they are given it. */
  private static final class State {
    final CatalogView.Builder view = CatalogView.newBuilder().setEpoch(10);
    final Map<String, ShardInventory> groups = new TreeMap<>();
    String lastMoving = "";

    State() {
      view.addTenants(TenantRecord.newBuilder().setName("acme").setTenantId(TENANT).setShards(1));
      view.addRoutesBuilder().setTenantId(TENANT).setGroupId("g1").setEpoch(1);
      for (String id : List.of("g1", "g2", "g3")) {
        view.addGroupsBuilder().setGroupId(id);
        groups.put(id, ShardInventory.getDefaultInstance());
      }
    }

    State routed(Handover.Builder handover) {
      view.getRoutesBuilder(0)
          .setGroupId("g2")
          .setEpoch(handover.getEpoch())
          .addHandovers(handover.setTarget("g2"));
      return this;
    }

    State withJob() {
      VerifiedCopy copy = new VerifiedCopy(MoveCodec.point(7, 0), MoveCodec.point(8, 0), 1, 1, 0);
      view.addJobsBuilder()
          .getMoveBuilder()
          .setCurrent(move(MOVE))
          .setDecision(MoveCodec.encode(new MoveOutcome.Committed(COMMIT, copy)));
      return this;
    }

    State silent(String groupId) {
      groups.remove(groupId);
      return this;
    }

    State owns(String groupId, long epoch) {
      return lists(
          groupId,
          ShardInventory.Owned.newBuilder().setEpoch(epoch).setAdoptedRevision(epoch == 1 ? 0 : 8));
    }

    State released(String groupId, long epoch) {
      return lists(groupId, ShardInventory.Owned.newBuilder().setEpoch(epoch).setReleased(true));
    }

    private State lists(String groupId, ShardInventory.Owned.Builder owned) {
      groups.put(
          groupId,
          groups.getOrDefault(groupId, ShardInventory.getDefaultInstance()).toBuilder()
              .addOwned(owned.setTenantId(TENANT))
              .build());
      return this;
    }

    State source(MovePhase phase) {
      return owns("g1", 1).in("g1", phase);
    }

    State target(MovePhase phase) {
      return in("g2", phase);
    }

    State in(String groupId, MovePhase phase) {
      return in(groupId, phase, MOVE);
    }

    State in(String groupId, MovePhase phase, long moveId) {
      ShardInventory.Builder inventory = groups.get(groupId).toBuilder();
      inventory.addMovesBuilder().setPhase(phase).setMove(move(moveId));
      groups.put(groupId, inventory.build());
      lastMoving = groupId;
      return this;
    }

    private static ShardMove move(long moveId) {
      return ShardMove.newBuilder().setTenantId(TENANT).setMoveId(moveId).build();
    }

    Example gives(String action) {
      return new Example(this, action);
    }

    ClusterInventory inventory() {
      return new ClusterInventory(
          TenantDirectory.of(view.build()),
          groups,
          new ClusterInventory.Reports(true, Set.of(), Map.of()));
    }
  }
}
