package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.job.Job;
import io.quorate.proto.op.Lifetime;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restored cluster has its tenants in as many groups as before, and with their reservations. */
@SlowTest
@Tag(Suite.BACKUP)
class RestoredPlacementTest extends BackupCalls {
  @TempDir Path directory;

  @Test
  void tenantsKeepTheirPlacementInASmallerCluster() throws Exception {
    try (TestCluster old = new TestCluster(directory.resolve("old"), "dev", 1, 4).patient()) {
      cluster = old;
      old.startAndAwaitReady();
      TestCluster.eventually(
          30_000,
          "store",
          () -> assertThat(old.catalog().getCluster().getBackupStore().getStoreId()).isNotEmpty());
      put("default", Map.of("a", "1", "b", "2", "c", "3"), Lifetime.FOREVER);
      moveDefault("g1");
      createTenant(CreateTenantRequest.newBuilder().setName("own").addAllowedGroups("g3"));
      createTenant(CreateTenantRequest.newBuilder().setName("lost").addAllowedGroups("g4"));
      createTenant("small", 0);
      createTenant("wide", 16);
      String backupId = succeeded(create("system")).getBackup().getBackupId();
      old.stopAll();

      try (TestCluster next =
          new TestCluster(directory.resolve("new"), "dev", 1, 3).sharing(old).patient()) {
        cluster = next;
        next.startAndAwaitReady();
        JobRecord job =
            succeeded(
                change(
                    CatalogChange.newBuilder()
                        .setRestoreBackup(
                            RestoreBackupRequest.newBuilder().setBackupId(backupId))));
        assertThat(Job.of(job).info().warning()).contains("the reservation of g4 is not restored");
        assertPlaced();
      }
    }
  }

  private static void assertPlaced() {
    assertThat(tenant("own").getAllowedGroupsList()).containsExactly("g3");
    assertThat(groups("own")).containsExactly("g3");
    assertThat(groups("wide")).containsExactly("g1", "g2");
    for (String name : List.of("default", "small", "lost")) {
      assertThat(groups(name)).as(name).hasSize(1).doesNotContain("g3");
    }
    // The other group had shards of this tenant at the bootstrap.
    moveDefault(groups("default").contains("g1") ? "g2" : "g1");
    assertThat(contents("default")).containsOnlyKeys("a", "b", "c");
  }

  private static List<String> groups(String name) {
    return TenantDirectory.of(cluster.catalog()).groups(tenant(name).getTenantId());
  }

  private static void moveDefault(String groupId) {
    CatalogChange.Builder move = CatalogChange.newBuilder();
    move.getMoveTenantBuilder()
        .setTenant("default")
        .setTarget(groupId)
        .setLastShard(tenant("default").getShards() - 1);
    succeeded(change(move));
  }
}
