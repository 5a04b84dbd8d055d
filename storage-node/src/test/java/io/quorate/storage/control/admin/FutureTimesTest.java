package io.quorate.storage.control.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.BackupStoreRecord;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.control.admin.tenant.TenantLifecycle;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FutureTimesTest {
  private static final long NOW = MapCatalog.NOW_MS;
  private static final long DAY = 86_400_000;
  private static final long AHEAD = NOW + 400 * DAY;

  private final MapCatalog catalog = new MapCatalog();

  @BeforeEach
  void aClockWasAhead() {
    catalog.put(
        CatalogKeys.tenant("a"),
        TenantRecord.newBuilder()
            .setName("a")
            .setTenantId(3)
            .setShards(1)
            .setCreatedAtMs(AHEAD)
            .setRemoveAtMs(AHEAD + DAY)
            .setGraceMs(DAY)
            .setBackupSchedule(
                BackupSchedule.newBuilder()
                    .setCron("* * * * *")
                    .setTimeZone("UTC")
                    .setNextAtMs(AHEAD))
            .build());
    catalog.put(
        CatalogKeys.signingKey("k"),
        SigningKeyRecord.newBuilder().setKeyId("k").setCreatedAtMs(AHEAD).build());
    catalog.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder()
            .setBackupStore(BackupStoreRecord.newBuilder().setArchiveGapAtMs(AHEAD))
            .build());
  }

  private CatalogView view() {
    CatalogTransaction read = new CatalogTransaction(catalog, NOW);
    return CatalogView.newBuilder()
        .setCluster(read.cluster())
        .addAllTenants(read.tenants())
        .addAllRoutes(read.routes(3))
        .addAllSigningKeys(read.list(CatalogKeys.SIGNING_KEYS, 9, SigningKeyRecord.parser()))
        .build();
  }

  private boolean repair(ClusterTime time) {
    return FutureTimes.plan(catalog, view(), time).map(catalog::apply).orElse(false);
  }

  @Test
  void futureTimesAreCorrectedOnce() {
    assertThat(repair(ClusterTime.exactly(NOW))).isTrue();
    TenantRecord tenant = view().getTenants(0);
    assertThat(tenant.getBackupSchedule().getNextAtMs()).isBetween(NOW, NOW + 60_000);
    assertThat(tenant.getRemoveAtMs()).isEqualTo(NOW + DAY);
    assertThat(view().getSigningKeys(0).getCreatedAtMs()).isEqualTo(NOW);
    assertThat(view().getCluster().getBackupStore().getArchiveGapAtMs()).isEqualTo(NOW + 1);
    assertThat(repair(ClusterTime.exactly(NOW))).isFalse();
  }

  @Test
  void aClockThatMayBeBehindShortensNoGracePeriod() {
    ClusterTime time = new ClusterTime(NOW, NOW, AHEAD);
    assertThat(repair(time)).as("the schedule").isTrue();
    TenantRecord tenant = view().getTenants(0);
    assertThat(tenant.getRemoveAtMs()).isEqualTo(AHEAD + DAY);
    assertThat(
            TenantLifecycle.deleted(tenant, 7 * DAY, new CatalogTransaction(catalog, time))
                .getRemoveAtMs())
        .isEqualTo(AHEAD + 7 * DAY);
  }

  @Test
  void handoversAreCorrectedInTheirOrder() {
    ShardRangeRecord.Builder route = ShardRangeRecord.newBuilder().setTenantId(3);
    route.addHandoversBuilder().setEpoch(1).setAtMs(AHEAD);
    route.addHandoversBuilder().setEpoch(2).setAtMs(NOW - 1);
    route.addHandoversBuilder().setEpoch(3).setAtMs(AHEAD);
    catalog.put(CatalogKeys.route(3, 0), route.build());

    assertThat(repair(ClusterTime.exactly(NOW))).isTrue();

    assertThat(view().getRoutes(0).getHandoversList())
        .extracting(Handover::getAtMs)
        .containsExactly(NOW - 1, NOW - 1, NOW);
  }
}
