package io.quorate.storage.background.cut;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RoundTimesTest {
  private final RoundTimes times = new RoundTimes();

  @Test
  void theSlowestNodeDecidesAlthoughOthersReplyAtOnce() {
    times.confirmed(300);
    times.confirmed(0);
    times.confirmed(0);

    assertThat(times.holdMs()).as("three round trips of 150 ms").isGreaterThan(450);
    assertThat(times.drainMs()).as("twelve of them").isGreaterThan(1_800);
  }

  @Test
  void aWaitThatWasUsedUpDoubles() {
    times.observed(times.holdMs());
    times.paused(times.drainMs());

    assertThat(times.holdMs()).isGreaterThanOrEqualTo(100);
    assertThat(times.drainMs()).isGreaterThanOrEqualTo(500);
  }

  @Test
  void theReplyOfAPausedNodeHasABoundedEffectThatEnds() {
    times.confirmed(60_000);
    assertThat(times.holdMs()).isEqualTo(GroupHolds.MAX_HOLD_MS);

    for (int i = 0; i < 100; i++) {
      times.confirmed(1);
    }

    assertThat(times.holdMs()).isLessThan(60);
  }
}
