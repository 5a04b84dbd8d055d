package io.quorate.model.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.RestoredShards;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.catalog.FormatLevel;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TornTransactionsTest {
  private final CatalogView.Builder catalog = CatalogView.newBuilder();

  TornTransactionsTest() {
    catalog.getClusterBuilder().setFormatLevel(FormatLevel.TRANSACTIONS.number());
  }

  @Test
  void aRecoveryNamesTheTenantsThatSpanItsGroupAndTheRemedy() {
    tenant("bank", in("g1"), in("g2"));
    tenant("elsewhere", in("g2"), in("g3"));
    tenant("together", in("g1"), in("g1"));
    assertThat(recovery("g1"))
        .contains(
            "the recovery of g1 may have torn transactions over several groups of tenant bank. Unless a tenant runs no such transactions, restore it in place to a time before the loss: quorate restore in-place BACKUP TENANT --at TIME");
    assertThat(recovery("g2").orElseThrow()).contains("of the tenants bank, elsewhere.");
    assertThat(recovery("g4")).isEmpty();
  }

  @Test
  void aTenantThatHasLeftTheGroupIsNamedIfItRanSuchTransactions() {
    tenant("merged", in("g2"), moved("g1", "g2", 7));
    tenant("plain", in("g2"), moved("g1", "g2", 0));
    assertThat(recovery("g1").orElseThrow()).contains("of tenant merged.");
    assertThat(recovery("g2").orElseThrow()).contains("of tenant merged.");
    assertThat(recovery("g3")).isEmpty();
  }

  @Test
  void aTenantWhoseEarlierGroupsAreUnknownIsNamed() {
    tenant("repaired", in("g2"), moved("", "g2", 0));
    assertThat(recovery("g1").orElseThrow()).contains("of tenant repaired.");
  }

  @Test
  void aCatalogThatWentBackClearsOnlyTenantsWithOneShard() {
    catalog.clearCluster();
    tenant("single", in("g1"));
    tenant("together", in("g2"), in("g2"));
    TornTransactions torn = TornTransactions.of(catalog.build());
    GroupRecord.Builder group = GroupRecord.newBuilder().setKnownEpoch(5);
    assertThat(torn.ofRecovery(group.setGroupId("g1").build()).orElseThrow())
        .contains("of tenant together.");
    assertThat(recovery("meta").orElseThrow())
        .startsWith("if the catalog has lost a group, the recovery of meta may have torn")
        .contains("of tenant together.");
    assertThat(torn.ofRollback().orElseThrow()).contains("may have torn", "of tenant together.");
  }

  @Test
  void noTenantIsNamedBeforeTheFormatLevel() {
    tenant("bank", in("g1"), in("g2"));
    catalog.getClusterBuilder().setFormatLevel(FormatLevel.ACCESS_CONTROL.number());
    assertThat(recovery("g1")).isEmpty();
  }

  @Test
  void theRestoreOfAGroupNamesTheTenantsThatSpanIt() {
    tenant("bank", in("g1"), in("g2"));
    tenant("together", in("g1"), in("g1"));
    List<RestoredShards> restored =
        List.of(
            new RestoredShards("bank", "0", "1", List.of("g1"), null),
            new RestoredShards("together", "0-1", null, List.of("g1"), null));
    assertThat(TornTransactions.of(catalog.build()).ofGroupRestore("g1", restored).orElseThrow())
        .startsWith("restoring only g1 can tear transactions over several groups of tenant bank.");
  }

  @Test
  void manyTenantsAreCounted() {
    for (int i = 0; i <= TornTransactions.MAX_NAMED; i++) {
      tenant("t" + (1_000 + i), in("g1"), in("g2"));
    }
    assertThat(recovery("g1").orElseThrow())
        .contains("of 201 tenants with more than one shard, among them t1000, ", "t1199.");
  }

  private Optional<String> recovery(String groupId) {
    return TornTransactions.of(catalog.build())
        .ofRecovery(GroupRecord.newBuilder().setGroupId(groupId).build());
  }

  /** Adds a tenant with one shard for each route. */
  private void tenant(String name, ShardRangeRecord.Builder... routes) {
    int tenantId = catalog.getTenantsCount() + 2;
    catalog.addTenantsBuilder().setTenantId(tenantId).setName(name).setShards(routes.length);
    for (int shard = 0; shard < routes.length; shard++) {
      catalog.addRoutes(
          routes[shard].setTenantId(tenantId).setFirstShard(shard).setLastShard(shard));
    }
  }

  private static ShardRangeRecord.Builder in(String groupId) {
    return ShardRangeRecord.newBuilder().setGroupId(groupId);
  }

  private static ShardRangeRecord.Builder moved(String source, String target, long lastCommit) {
    return in(target)
        .addHandovers(
            Handover.newBuilder().setSource(source).setTarget(target).setLastCommit(lastCommit));
  }
}
