package io.quorate.storage.background.backup.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class MinimumRateTest {
  private static final Duration GRACE = Duration.ofMinutes(3);

  private final MinimumRate rate = new MinimumRate(GRACE);

  @Test
  void aClientAtTheMinimumRateKeepsItsGracePeriod() {
    for (int piece = 0; piece < 1_000; piece++) {
      rate.transferred(1 << 20, Duration.ofSeconds(64));
    }

    assertThat(rate.allowedWait()).isEqualTo(GRACE);
  }

  @Test
  void aFastStartDoesNotPayForALaterTrickle() {
    rate.transferred(1 << 30, Duration.ZERO);

    rate.transferred(1, Duration.ofSeconds(80));
    rate.transferred(1, Duration.ofSeconds(80));

    assertThat(rate.allowedWait().toSeconds()).isEqualTo(20);
  }
}
