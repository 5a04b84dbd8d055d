package io.quorate.storage.platform.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.runtime.clock.ClockOffset;
import io.quorate.runtime.clock.ClusterClock;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.platform.identity.ClockFile;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest {
  private static final long START = 1_700_000_000_000L;
  private static final long YEAR = 365 * 86_400_000L;

  @TempDir Path directory;
  private long elapsedMs;
  private long ownErrorMs;
  private ClusterClock clock = open(List.of());

  private ClusterClock open(List<ClusterClock.Saved> saved) {
    return new ClusterClock(() -> START + elapsedMs + ownErrorMs, () -> elapsedMs, saved);
  }

  private void restartWith(long errorMs) {
    new ClockFile(directory).saveIfDue(clock);
    ownErrorMs = errorMs;
    clock = open(new ClockFile(directory).read());
  }

  /** The clocks that reply are wrong by so much for a while. The first is the node's own. */
  private void run(long ms, int voters, long... errors) {
    ownErrorMs = errors[0];
    List<ClockOffset> heard =
        Arrays.stream(errors).mapToObj(error -> ClockOffset.of(START + error, 0, 0)).toList();
    clock.observe(heard, voters);
    elapsedMs += ms;
    clock.observe(heard, voters);
  }

  private void assertErrors(long earliest, long now, long latest) {
    long trueMs = START + elapsedMs;
    assertThat(clock.time())
        .isEqualTo(new ClusterTime(trueMs + earliest, trueMs + now, trueMs + latest));
  }

  @ParameterizedTest
  @ValueSource(longs = {YEAR, -YEAR, 10_000, 1_500, -400})
  void oneWrongClockHasNoEffect(long errorMs) {
    run(0, 3, 0, 0, 0);
    ownErrorMs = errorMs;
    assertErrors(0, 0, 0);
    run(YEAR, 3, errorMs, 0, 0);
    assertErrors(0, 0, 0);
    run(YEAR, 3, errorMs, 0);
    assertErrors(0, 0, 0);
    restartWith(errorMs);
    run(0, 3, errorMs);
    assertThat(clock.time().isKnown()).isFalse();
    run(0, 3, errorMs, 0, 0);
    assertErrors(0, 0, 0);
  }

  @Test
  void twoClocksThatNeverAgreedBoundTheTime() {
    run(YEAR, 2, YEAR, 0);
    assertErrors(0, YEAR, YEAR);
  }

  @Test
  void aStepOfAllClocksIsFollowedAfterAMinuteAndTrustedAfterADay() {
    run(0, 1, 0);
    run(ClusterClock.HOLD_MS - 1, 1, YEAR);
    assertErrors(0, 0, YEAR);
    run(1, 1, YEAR);
    assertErrors(0, YEAR, YEAR);
    restartWith(YEAR);
    run(TimeUnit.HOURS.toMillis(24) - 1, 1, YEAR);
    assertErrors(0, YEAR, YEAR);
    run(1, 1, YEAR);
    assertErrors(YEAR, YEAR, YEAR);
  }

  @Test
  void aCorrectionEndsTheDoubtAtOnce() {
    run(0, 1, 0);
    run(ClusterClock.HOLD_MS, 1, YEAR);
    run(0, 1, 0);
    assertErrors(0, 0, 0);
  }

  @Test
  void oneClockDoesNotProveADowntime() {
    run(0, 1, 0);
    restartWith(YEAR);
    run(0, 1, YEAR);
    assertErrors(0, YEAR, YEAR);
  }

  @Test
  void severalClocksProveADowntimeButNoEarlierTime() {
    run(0, 3, 0, 0);
    restartWith(YEAR);
    run(0, 3, YEAR, YEAR);
    assertErrors(YEAR, YEAR, YEAR);
    restartWith(0);
    run(0, 3, 0, 0);
    assertErrors(0, 0, YEAR);
  }

  @Test
  void tokensFollowAMajorityAtOnceButNoSingleClock() {
    run(0, 3, YEAR, 0, 0);
    assertThat(clock.tokenTimeMs()).isEqualTo(START);

    run(0, 3, YEAR, YEAR, YEAR);
    assertThat(clock.tokenTimeMs()).isEqualTo(START + YEAR);
  }

  @Test
  void aDowntimeIsNoStep() {
    run(0, 1, 0);
    restartWith(YEAR);
    run(0, 1, YEAR);

    assertThat(clock.doubtedStepMs()).isZero();
  }

  @Test
  void theSkewShowsDriftAndStepsOfTheOwnClockUntilItIsCorrected() {
    long[] ownMs = {0};
    ClusterClock skewed = new ClusterClock(() -> ownMs[0], () -> 0, List.of());
    ClockOffset right = new ClockOffset(0, 0);
    for (long aheadMs : new long[] {0, 1_500, -3_600_000, 0}) {
      ownMs[0] = aheadMs;
      skewed.observe(List.of(new ClockOffset(aheadMs, aheadMs), right, right), 3);

      assertThat(skewed.skewMs()).isEqualTo(aheadMs);
    }
  }
}
