package io.quorate.storage.control.job.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.BackupKeys;
import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.JobContexts;
import io.quorate.storage.platform.config.BackupConfig;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A new cluster with the default settings and a store. */
final class DefaultBackupsTest {
  private final CatalogView.Builder view = CatalogView.newBuilder();
  private final TenantRecord.Builder system =
      view.addTenantsBuilder().setTenantId(Principal.SYSTEM_TENANT_ID);
  private Optional<Path> store = Optional.of(Path.of("backups"));
  private boolean isRequired = true;
  private boolean isReadOnly;

  @BeforeEach
  void adoptTheStore() {
    view.addTenantsBuilder().setName("default");
    view.getClusterBuilder()
        .setFormatLevel(FormatLevel.SUPPORTED.number())
        .getBackupStoreBuilder()
        .setKeys(BackupKeys.getDefaultInstance());
  }

  @Test
  void aStoreBringsATestedScheduleOnceThereIsData() {
    assertThat(next()).isEmpty();
    view.addTenantsBuilder().setName("acme");
    assertThat(next().orElseThrow().getScheduleBackups().getSchedule().getTrial()).isTrue();
    assertThat(finding()).isEmpty();
  }

  @Test
  void theScheduleKeepsAWeekAlsoIfItIsMadeHourly() {
    view.addTenantsBuilder().setName("acme");

    assertThat(next().orElseThrow().getScheduleBackups().getSchedule().getKeepDays()).isEqualTo(7);
  }

  @Test
  void anEmptyClusterMakesNoBackupThatWouldBlockARestore() {
    schedule();

    assertThat(next()).isEmpty();
    assertThat(finding()).isEmpty();
  }

  @Test
  void aClusterWithDataMakesItsFirstBackupOnce() {
    schedule();
    view.addTenantsBuilder().setName("acme");
    assertThat(next().orElseThrow().getCreateBackup().getScheduled()).isTrue();

    system.getBackupScheduleBuilder().setLastAtMs(1).setFailed(true);

    assertThat(next()).isEmpty();
    assertThat(finding()).get().asString().contains("no usable backup");
  }

  @Test
  void aFirstBackupThatWaitsForAnotherJobIsMissing() {
    schedule();
    view.addTenantsBuilder().setName("acme");
    view.addJobsBuilder().setJobId(1);

    assertThat(next()).isEmpty();
    assertThat(finding()).isPresent();
  }

  @Test
  void aDeletedScheduleLeavesAFindingUntilThereIsABackup() {
    system.setBackupScheduleDecided(true);
    assertThat(next()).isEmpty();
    assertThat(finding()).isPresent();

    system.setLastBackupAtMs(1);

    assertThat(finding()).isEmpty();
    assertThat(backups().finding(true, false)).as("after its loss").isPresent();
  }

  @Test
  void aStoreThatFailsBringsNoBackup() {
    assertThat(backups().finding(false, true)).isPresent();
  }

  @Test
  void aClusterWithoutAStoreIsAFindingInProduction() {
    store = Optional.empty();
    assertThat(next()).isEmpty();
    assertThat(finding()).get().asString().contains("no backup store");

    isRequired = false;

    assertThat(finding()).isEmpty();
  }

  @Test
  void aRehearsalLeavesTheStoreAlone() {
    isReadOnly = true;
    view.addTenantsBuilder().setName("acme");

    assertThat(next()).isEmpty();
  }

  private void schedule() {
    system.setBackupScheduleDecided(true).setBackupSchedule(BackupSchedule.getDefaultInstance());
  }

  @Test
  void aTenantThatTheClustersBackupLacksGetsOneOfItsOwn() {
    long minute = 60_000;
    system.setBackupScheduleDecided(true).setLastBackupAtMs(50 * minute).getBackupScheduleBuilder();
    view.addTenantsBuilder().setName("old").setShards(1).setCreatedAtMs(49 * minute);
    TenantRecord.Builder tenant =
        view.addTenantsBuilder().setName("new").setShards(1).setCreatedAtMs(60 * minute);
    assertThat(ofNewTenant(64 * minute)).isEmpty();
    assertThat(ofNewTenant(65 * minute).orElseThrow().getCreateBackup().getTenant())
        .isEqualTo("new");

    tenant.setFirstBackupAtMs(65 * minute);
    assertThat(ofNewTenant(124 * minute)).as("after a failure").isEmpty();
    assertThat(ofNewTenant(125 * minute)).isPresent();

    tenant.setLastBackupAtMs(125 * minute);
    assertThat(ofNewTenant(200 * minute)).isEmpty();
  }

  private Optional<CatalogChange.Builder> next() {
    return backups().next(context(0));
  }

  private Optional<CatalogChange.Builder> ofNewTenant(long nowMs) {
    return backups().nextOfNewTenant(context(nowMs));
  }

  private JobContext context(long nowMs) {
    return JobContexts.of(view.build(), new NodeStates(), Set.of(), nowMs, 0);
  }

  private Optional<String> finding() {
    return backups().finding(false, false).map(Finding::getMessage);
  }

  private DefaultBackups backups() {
    BackupConfig config =
        new BackupConfig(
            store, Optional.empty(), MasterKeySource.NONE, 0, 0, 0, isReadOnly, true, isRequired);
    return new DefaultBackups(config, view.build());
  }
}
