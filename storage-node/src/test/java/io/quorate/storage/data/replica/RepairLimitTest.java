package io.quorate.storage.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RepairLimitTest {
  private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

  @Test
  void aReplicaGetsAnotherRepairADayAfterItsOldestOne() {
    RepairLimit limit = new RepairLimit(() -> 2);
    limit.repaired("g1", 0);
    assertThat(limit.allows("g1", 1)).isTrue();
    limit.repaired("g1", 1_000);

    assertThat(limit.allows("g1", DAY_MS - 1)).isFalse();
    assertThat(limit.allows("g2", DAY_MS - 1)).isTrue();
    assertThat(limit.allows("g1", DAY_MS)).isTrue();
  }

  @Test
  void zeroAllowsNone() {
    assertThat(new RepairLimit(() -> 0).allows("g1", 0)).isFalse();
  }
}
