package io.quorate.storage.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.storage.background.backup.GroupHarness;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The catalog routes a tenant's only shard to a group that does not own it. */
final class ShardAssignerTest {
  private static final int TENANT = 7;

  private final ShardAssigner assigner = new ShardAssigner(new LeaderSpreader("n1"));
  private final CatalogView.Builder view = CatalogView.newBuilder();
  @AutoClose private Group group;

  @BeforeEach
  void open(@TempDir Path directory) {
    group = GroupHarness.group(directory, () -> false);
    view.addRoutesBuilder().setTenantId(TENANT).setGroupId("g1").setEpoch(9);
  }

  private void apply(MoveCommand.Builder step) {
    step.getMoveBuilder().setMoveId(8).setTenantId(TENANT);
    group.propose(new Command.Move(step.build())).toCompletableFuture().join();
  }

  private boolean ownsAfterTick() {
    assigner.tick(group, GroupRecord.getDefaultInstance(), view.build());
    // Proposals are applied in order, so this waits for an assignment.
    group.propose(new Command.Checkpoint(0, 0)).toCompletableFuture().join();
    try (StateView state = group.machine().view()) {
      return state.ownership().owns(TENANT, 0, 9);
    }
  }

  @Test
  void aDeletedReplicaKeepsNoRoutesInMemory() {
    CatalogView.Builder old =
        CatalogView.newBuilder().addRoutes(ShardRangeRecord.newBuilder().setGroupId("g2"));
    WeakReference<ShardRangeRecord> route = new WeakReference<>(old.getRoutes(0));
    assigner.tick(group, GroupRecord.getDefaultInstance(), old.build());
    old.clear();

    assigner.remove(group.groupId());

    System.gc();
    assertThat(route.get()).isNull();
  }

  @Test
  void aMovedShardIsNotStartedEmpty() {
    view.getRoutesBuilder(0).addHandoversBuilder().setSource("g2").setTarget("g1");
    assertThat(ownsAfterTick()).isFalse();
    view.getRoutesBuilder(0).addHandoversBuilder().setTarget("g1").setLost(true);
    assertThat(ownsAfterTick()).isTrue();
  }

  @Test
  void aShardIsAssignedOnceTheRowsOfAnAbortedMoveAreDeleted() {
    apply(MoveCommand.newBuilder().setBeginImport(true));
    apply(MoveCommand.newBuilder().setResolveTarget(MoveDecision.getDefaultInstance()));
    assertThat(ownsAfterTick()).isFalse();
    apply(MoveCommand.newBuilder().setClean(true));
    assertThat(ownsAfterTick()).isTrue();
  }
}
