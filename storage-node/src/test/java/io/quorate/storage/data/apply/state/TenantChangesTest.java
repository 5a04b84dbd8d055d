package io.quorate.storage.data.apply.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TenantChangesTest {
  private final TenantChanges changes = new TenantChanges(10);

  @Test
  void keysShardsAndMovesAreATenantsDataButIntentsAreNot() {
    changes.record(StoreKeys.of(1, 0, new byte[1]), 11);
    changes.record(StoreKeys.removalKey(2), 12);
    changes.record(StoreKeys.ownOfTenant(StoreKeys.MOVES, 3), 13);
    changes.record(StoreKeys.ownOfTenant(StoreKeys.INTENTS, 4), 14);
    changes.record(StoreKeys.ownOfTenant(StoreKeys.COMMIT_RECORDS, 5), 15);

    assertThat(changes.withDataAfter(10, 0)).containsExactly(1, 2, 3);
    assertThat(changes.withDataAfter(11, 0)).containsExactly(2, 3);
    assertThat(changes.withDataAfter(10, 2)).containsExactly(2);
    assertThat(changes.withCommitsAfter(10, 0)).containsExactly(5);
  }

  @Test
  void itDoesNotReachBackBeyondItsStartOrAnEviction() {
    assertThat(changes.reachesBackTo(9)).isFalse();
    assertThat(changes.reachesBackTo(10)).isTrue();

    for (int tenantId = 1; tenantId <= TenantChanges.MAX_TENANTS + 1; tenantId++) {
      changes.record(StoreKeys.of(tenantId, 0, new byte[1]), 10 + tenantId);
    }

    assertThat(changes.reachesBackTo(10 + TenantChanges.MAX_TENANTS)).isFalse();
    assertThat(changes.withDataAfter(10, 0)).hasSize(1);
  }
}
