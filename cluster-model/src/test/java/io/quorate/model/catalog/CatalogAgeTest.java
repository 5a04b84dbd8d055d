package io.quorate.model.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CatalogAgeTest {
  private static final long SECOND = 1_000_000_000;
  private static final long OFFSET = -777 * SECOND;
  private static final CatalogView VIEW = at(FormatLevel.LONG_RUNNING);
  private long now;
  private final CatalogAge sender = new CatalogAge(5_000, () -> now + OFFSET);
  private final CatalogAge age = new CatalogAge(5_000, () -> now);

  @Test
  void theTimeInTransitCounts() {
    now = 3 * SECOND;
    sender.confirm(2 * SECOND + OFFSET);
    CatalogView message = sender.message(OFFSET);
    now = 30 * SECOND;

    age.timeOf(message.getConfirmation(), 0).ifPresent(age::confirm);

    assertThat(age.ms()).isEqualTo(28_000);
  }

  @Test
  void aRestartMakesNoCatalogCurrent() {
    age.timeOf(sender.message(OFFSET).getConfirmation(), 0).ifPresent(age::confirm);

    assertThat(age.isExpired(VIEW)).isTrue();
  }

  @Test
  void aCatalogExpiresAtItsLimitAfterTheUpgrade() {
    age.confirm(0);
    now = 5 * SECOND;
    assertThat(age.isExpired(VIEW)).isFalse();
    now = 6 * SECOND;

    assertThatThrownBy(() -> age.requireUnexpired(VIEW)).hasMessageContaining("stale catalog");

    assertThat(age.isExpired(at(FormatLevel.TRANSACTIONS))).isFalse();
  }

  @Test
  void aSourceIsLeftWhenTheCatalogGrowsOldAndLaterRoundsAreSlower() {
    SourceRotation rotation = new SourceRotation(age);
    rotation.replied();
    age.confirm(0);
    assertThat(rotation.shouldLeave(2)).isFalse();
    now = 3 * SECOND;

    for (boolean leavesAtOnce : List.of(true, true, false)) {
      rotation.connecting();
      rotation.replied();
      assertThat(rotation.shouldLeave(2)).isEqualTo(leavesAtOnce);
    }
  }

  private static CatalogView at(FormatLevel level) {
    return CatalogView.newBuilder()
        .setCluster(ClusterRecord.newBuilder().setFormatLevel(level.number()))
        .build();
  }
}
