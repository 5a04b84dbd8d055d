package io.quorate.storage.cluster.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ForeignKeysTest {
  @ParameterizedTest
  @CsvSource({"17, false, true", "16, true, true", "16, false, false"})
  void aCloneWaitsForItsOwnKeysExceptDuringARollingUpgrade(
      int level, boolean isFirstStart, boolean waits) {
    CatalogView.Builder view = CatalogView.newBuilder();
    view.getClusterBuilder().setFormatLevel(level);
    view.addSigningKeysBuilder().setCreatedAtMs(1);
    CatalogFeed feed = new CatalogFeed();
    feed.distrustKeysBefore(() -> 2, () -> isFirstStart);

    assertThat(feed.hasForeignKeys(view.build())).isEqualTo(waits);
  }
}
