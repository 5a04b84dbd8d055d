package io.quorate.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WriteBehindTest {
  private static final int MAX_WAITING_STEPS = 2;

  private long nowMs;
  private final List<Integer> synced = new ArrayList<>();
  private final WriteBehind writer = new WriteBehind(MAX_WAITING_STEPS, () -> nowMs);

  private void add(int... steps) {
    for (int step : steps) {
      writer.add(() -> synced.add(step));
    }
  }

  @Test
  void eachStepIsSyncedAfterItsOwnDelay() {
    add(1);
    nowMs = WriteBehind.DELAY_MS - 1;
    add(2);
    writer.syncDueSteps();
    assertThat(synced).isEmpty();

    nowMs++;
    writer.syncDueSteps();
    assertThat(synced).containsExactly(1);
  }

  @Test
  void theOldestStepsAreSyncedEarlyWhenTooManyWait() {
    add(1, 2, 3, 4);
    writer.syncDueSteps();
    assertThat(synced).containsExactly(1, 2);
  }

  @Test
  void aSlowDiskLeavesTheOldestStepsToTheKernel() {
    add(1, 2, 3, 4, 5, 6);
    nowMs = WriteBehind.DELAY_MS;
    writer.syncDueSteps();
    assertThat(synced).containsExactly(3, 4, 5, 6);
  }
}
