package io.quorate.storage.service.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.runtime.clock.ClockOffset;
import io.quorate.runtime.clock.ClusterClock;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClockFindingTest {
  private long elapsedMs;
  private final ClusterClock clock = new ClusterClock(() -> elapsedMs, () -> elapsedMs, List.of());

  private void runMinute(long errorMs) {
    List<ClockOffset> heard = List.of(new ClockOffset(errorMs, errorMs));
    clock.observe(heard, 1);
    elapsedMs += 60_000;
    clock.observe(heard, 1);
  }

  @Test
  void aStepIsReportedUntilTheClocksReturn() {
    runMinute(0);
    runMinute(3_600_000);
    assertThat(ClockFinding.of(clock).orElseThrow().getMessage()).contains("forward by 60 minutes");

    runMinute(0);
    assertThat(ClockFinding.of(clock)).isEmpty();
  }
}
