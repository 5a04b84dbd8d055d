package io.quorate.model.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.PlanRestore;
import io.quorate.client.admin.RestoredShards;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.placement.Placement;
import io.quorate.model.plan.RestorePlanner;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which shards a backup of g1 has, of a tenant that had shards 0-3 there and 4-7 in g2. */
final class GroupBackupTest {
  private static final long SAVED_AT = 100;
  private List<ShardRangeRecord> routes = Placement.routes(2, 8, List.of("g1", "g2"), 1);

  @Test
  void recordedShardsAreFoundWhereTheyAreNow() {
    move(0, 1, "g1", "g3", 101);
    move(4, 7, "g2", "g1", 102);
    assertThat(backup("0-3", null).tenants())
        .containsExactly(new RestoredShards("acme", "0-3", "4-7", List.of("g1", "g3"), null));
  }

  @Test
  void theShardsOfAnEarlierVersionsBackupFollowFromTheHandovers() {
    move(7, 7, "g2", "g1", 50);
    move(3, 3, "g1", "g2", 60);
    move(0, 1, "g1", "g3", 101);
    move(0, 0, "g3", "g1", 102);
    move(3, 5, "g2", "g1", 103);
    move(5, 5, "g1", "g3", 104);
    assertThat(backup(null, null).tenants())
        .extracting(RestoredShards::shards)
        .containsExactly("0-2,7");
  }

  @Test
  void shardsThatCannotBeDeterminedAreNotGuessed() {
    for (int i = 0; i < MoveWorks.KEPT_HANDOVERS; i++) {
      move(0, 0, "g1", "g2", 101 + 2L * i);
      move(0, 0, "g2", "g1", 102 + 2L * i);
    }
    assertThatThrownBy(() -> backup(null, null).scope()).hasMessageContaining("moved too often");
    assertThat(backup("0-3", null).scope().getRangesList()).hasSize(1);
  }

  @Test
  void shardsThatARecoveryHasRoutedToTheGroupAreNotTakenForSavedOnes() {
    routes =
        MoveWorks.rerouted(routes, 4, 7, Handover.newBuilder().setEpoch(9).setTarget("g1").build());
    assertThat(backup(null, null).hasMoved()).isTrue();
    assertThatThrownBy(() -> backup(null, null).scope()).hasMessageContaining("recovered");
  }

  @Test
  void aPlanRejectsATenantThatHadLostShards() {
    BackupInfo group = backup(null, "1").backup();
    BackupInfo cluster =
        new BackupInfo(
            2,
            "b",
            "c",
            "system",
            0,
            group.createdAt(),
            0,
            0,
            false,
            group.parts(),
            group.tenants());
    RestorePlanner planner =
        new RestorePlanner(
            CatalogView.getDefaultInstance(), new PlanRestore("b", "copy", "acme", null), cluster);
    assertThat(planner.plan(true).obstacle()).contains("had lost shards 1");
  }

  @Test
  void shardsThatWereLostAreNotEmptiedByARestore() {
    assertThat(backup("0-3", "1-2,6").tenants())
        .extracting(RestoredShards::shards)
        .containsExactly("0,3");
  }

  private void move(int first, int last, String source, String target, long at) {
    routes =
        MoveWorks.rerouted(
            routes,
            first,
            last,
            Handover.newBuilder()
                .setSource(source)
                .setTarget(target)
                .setEpoch(at)
                .setAtMs(at)
                .setSourceRevision(at)
                .setTargetRevision(at)
                .build());
  }

  private GroupBackup backup(@Nullable String saved, @Nullable String lost) {
    var tenant =
        new BackupInfo.Tenant("acme", 2, 8, List.of("g1", "g2"), lost, List.of(), List.of(), saved);
    var part = new BackupInfo.Part("file", "g1", 0, 0, SAVED_AT, 0, 0);
    String time = Instant.ofEpochMilli(SAVED_AT).toString();
    CatalogView.Builder view = CatalogView.newBuilder().addAllRoutes(routes);
    view.addTenantsBuilder().setTenantId(2).setName("acme").setShards(8);
    return new GroupBackup(
        new BackupInfo(
            2, "b", "c", "system", 0, time, 0, 0, false, List.of(part), List.of(tenant), "g1"),
        TenantDirectory.of(view.build()));
  }
}
