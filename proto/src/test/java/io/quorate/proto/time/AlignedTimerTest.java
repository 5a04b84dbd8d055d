package io.quorate.proto.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Delayed;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class AlignedTimerTest {
  private static final long PERIOD_MS = TimeUnit.DAYS.toMillis(1_000);
  private final ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1);

  @AfterEach
  void stop() {
    var _ = scheduler.shutdownNow();
  }

  @Test
  void theSecondRunIsDueAtAMultipleOfThePeriod() throws Exception {
    long beforeNanos = System.nanoTime();
    var _ = afterFirstRun();

    long dueNanos =
        ((Delayed) scheduler.getQueue().element()).getDelay(TimeUnit.NANOSECONDS)
            + System.nanoTime();
    assertThat(Math.floorMod(dueNanos, TimeUnit.MILLISECONDS.toNanos(PERIOD_MS)))
        .isLessThanOrEqualTo(System.nanoTime() - beforeNanos);
  }

  @Test
  void aCancelledTimerHasNoNextRun() throws Exception {
    afterFirstRun().cancel();

    scheduler.purge();
    assertThat(scheduler.getQueue()).isEmpty();
  }

  private AlignedTimer afterFirstRun() throws Exception {
    AlignedTimer timer = AlignedTimer.start(scheduler, 0, PERIOD_MS, () -> {});
    scheduler.submit(() -> {}).get();
    return timer;
  }
}
