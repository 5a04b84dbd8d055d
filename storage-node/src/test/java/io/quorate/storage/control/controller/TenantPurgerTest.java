package io.quorate.storage.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.cluster.health.NodeStates;
import org.junit.jupiter.api.Test;

class TenantPurgerTest {
  private final CatalogView.Builder catalog = CatalogView.newBuilder();

  private final TenantRecord acme =
      TenantRecord.newBuilder()
          .setTenantId(3)
          .setName("acme")
          .setShards(16)
          .setRemoveAtMs(1_000)
          .build();

  private boolean isPurged() {
    return TenantPurger.next(catalog.build(), new NodeStates(), ClusterTime.exactly(1_000))
        .isPresent();
  }

  private void backUp(TenantRecord tenant) {
    catalog.clearJobs().addJobsBuilder().getBackupBuilder().setTenant(tenant);
  }

  @Test
  void aTenantIsPurgedAfterItsBackup() {
    catalog.addTenants(acme);
    backUp(acme);
    assertThat(isPurged()).isFalse();
    backUp(TenantRecord.newBuilder().setTenantId(1).setName("system").build());
    assertThat(isPurged()).as("during a backup of the cluster").isFalse();
    backUp(acme.toBuilder().setTenantId(4).build());
    assertThat(isPurged()).as("during another tenant's backup").isTrue();
  }

  @Test
  void aTimeInDoubtPurgesOnlyTenantsWithoutAGracePeriod() {
    ClusterTime time = new ClusterTime(999, 5_000, 5_000);
    assertThat(TenantPurger.next(catalog.addTenants(acme).build(), new NodeStates(), time))
        .isEmpty();
    catalog.getTenantsBuilder(0).setGraceMs(0);
    assertThat(TenantPurger.next(catalog.build(), new NodeStates(), time)).isPresent();
  }
}
