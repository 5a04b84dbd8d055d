package io.quorate.gateway.watch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class NotifyThrottleTest {
  private static final long MS = 1_000_000;

  @Test
  void allAreToldAtOnceWhenThatIsCheap() {
    assertThat(NotifyThrottle.after(0, 100)).isEqualTo(NotifyThrottle.START);
    assertThat(NotifyThrottle.after(MS / 3, 1)).isEqualTo(NotifyThrottle.START);
    assertThat(NotifyThrottle.after(MS / 3, 2)).isNotEqualTo(NotifyThrottle.START);
  }

  @Test
  void dearTurnsLeaveAThirdOfTheTime() {
    assertThat(NotifyThrottle.after(4 * MS, 1).pauseNanos()).isEqualTo(2 * MS);
    assertThat(NotifyThrottle.after(1_000 * MS, 1).pauseNanos()).as("at most").isEqualTo(20 * MS);
  }

  @Test
  void groupsAreAskedOnceATurnOrSomeTimesARound() {
    assertThat(NotifyThrottle.after(4 * MS, 1).fetchDelayNanos()).isEqualTo(6 * MS);
    assertThat(NotifyThrottle.after(4 * MS, 8).fetchDelayNanos()).isEqualTo(6 * MS);
    assertThat(NotifyThrottle.after(4 * MS, 16).fetchDelayNanos()).isEqualTo(12 * MS);
    assertThat(NotifyThrottle.after(400 * MS, 16).fetchDelayNanos())
        .as("at most")
        .isEqualTo(20 * MS);
  }
}
