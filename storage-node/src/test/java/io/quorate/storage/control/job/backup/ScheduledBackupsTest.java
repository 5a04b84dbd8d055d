package io.quorate.storage.control.job.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.job.JobContexts;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which of the due backups starts beside those that run. */
final class ScheduledBackupsTest {
  private final CatalogView.Builder view = CatalogView.newBuilder();
  private Set<Integer> handingOver = Set.of();

  private TenantRecord due(String name, int shards) {
    int turn = view.getTenantsCount() + 1;
    return view.addTenantsBuilder()
        .setName(name)
        .setTenantId(turn)
        .setShards(shards)
        .setBackupSchedule(BackupSchedule.newBuilder().setLastAtMs(turn))
        .build();
  }

  private void running(TenantRecord tenant) {
    view.addJobsBuilder().getBackupBuilder().setTenant(tenant);
  }

  private Optional<String> next(int parallel) {
    return ScheduledBackups.next(
            TenantDirectory.of(view.build()),
            JobContexts.of(view.build(), new NodeStates(), handingOver, 1_000, 0),
            parallel,
            due -> true)
        .map(change -> change.getCreateBackup().getTenant());
  }

  @Test
  void anotherTenantStartsWithinTheBudget() {
    running(due("a", 1));
    due("b", 1);
    assertThat(next(2)).contains("b");
    assertThat(next(1)).isEmpty();
  }

  @Test
  void theClustersBackupWaitsWithoutLosingItsTurn() {
    running(due("a", 1));
    due("system", 0);
    due("b", 1);
    assertThat(next(4)).isEmpty();
  }

  @Test
  void nothingStartsBesideTheClustersBackup() {
    running(due("system", 0));
    due("a", 1);
    assertThat(next(4)).isEmpty();
  }

  @Test
  void aHandoverComesBeforeTheNextBackupOfItsTenantOrOfTheCluster() {
    due("system", 0);
    handingOver = Set.of(due("a", 1).getTenantId());
    assertThat(next(4)).isEmpty();
    due("b", 1);
    assertThat(next(4)).contains("b");
  }
}
