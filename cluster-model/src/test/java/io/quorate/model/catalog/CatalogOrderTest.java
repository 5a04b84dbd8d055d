package io.quorate.model.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import org.junit.jupiter.api.Test;

final class CatalogOrderTest {
  @Test
  void afterARecoveryLowerRevisionsAreNewer() {
    CatalogView known = view(90, 0);
    assertThat(CatalogOrder.isNewer(view(91, 0), known)).isTrue();
    assertThat(CatalogOrder.isNewer(view(90, 0), known)).isFalse();
    CatalogView recovered = view(70, 5_000);
    assertThat(CatalogOrder.isNewer(recovered, known)).isTrue();
    assertThat(CatalogOrder.isNewer(known, recovered)).isFalse();
    assertThat(CatalogOrder.isNewer(view(71, 5_000), recovered)).isTrue();
  }

  private static CatalogView view(long revision, long recoveredAtMs) {
    return CatalogView.newBuilder()
        .setRevision(revision)
        .setCluster(ClusterRecord.newBuilder().setRecoveredAtMs(recoveredAtMs))
        .build();
  }
}
