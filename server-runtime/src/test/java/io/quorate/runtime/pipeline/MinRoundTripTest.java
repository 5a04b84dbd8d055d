package io.quorate.runtime.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class MinRoundTripTest {
  private final MinRoundTrip trip = new MinRoundTrip();
  private long nowNanos;

  private long after(int samples, long tripNanos, long intervalMs) {
    for (int i = 0; i < samples; i++) {
      nowNanos += intervalMs * 1_000_000;
      trip.add(tripNanos, nowNanos);
    }
    return trip.nanos();
  }

  @Test
  void aFewSlowRepliesAreNoDelay() {
    assertThat(after(7, 500, 60_000)).isZero();
  }

  @Test
  void followsAShorterDelayAtOnceAndALongerOneWhenItLasts() {
    assertThat(after(30, 80, 100)).isEqualTo(80);
    assertThat(after(1, 2, 100)).isEqualTo(2);
    assertThat(after(20, 30, 100)).isEqualTo(2);
    assertThat(after(22, 30, 100)).isEqualTo(30);
  }
}
