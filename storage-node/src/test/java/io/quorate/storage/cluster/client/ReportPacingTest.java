package io.quorate.storage.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.UsageTotals;
import org.junit.jupiter.api.Test;

final class ReportPacingTest {
  private static final NodeState STATE = NodeState.newBuilder().setCatalogEpoch(1).build();

  private final UsageTotals.Builder totals = UsageTotals.newBuilder().setSettled(true);
  private final ReportPacing pacing = new ReportPacing();

  private void reportTwice() {
    pacing.responded(STATE, totals.build());
    assertThat(pacing.skips(STATE)).isFalse();
    pacing.responded(STATE, totals.build());
  }

  @Test
  void anIdleNodeLeavesOutOneReport() {
    reportTwice();
    assertThat(pacing.skips(STATE)).isTrue();
    assertThat(pacing.skips(STATE)).isFalse();
  }

  @Test
  void aChangeIsNotDelayed() {
    reportTwice();
    assertThat(pacing.skips(STATE.toBuilder().putDamaged("g1", 0).build())).isFalse();
  }

  @Test
  void theTotalsOfATenantNearItsQuotaStayFresh() {
    totals.addTenantsBuilder().setTenantId(2);
    reportTwice();
    assertThat(pacing.skips(STATE)).isFalse();
  }
}
