package io.quorate.storage.platform.throttle;

import static io.quorate.internal.v1.JobPriority.JOB_PRIORITY_HIGH;
import static io.quorate.internal.v1.JobPriority.JOB_PRIORITY_LOW;
import static io.quorate.internal.v1.JobPriority.JOB_PRIORITY_NORMAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.quorate.internal.v1.JobPriority;
import java.util.concurrent.CancellationException;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackgroundThrottleTest {
  private static final int PIECES = 10_000;
  private static final long PIECE_CPU_NANOS = 2_000_000;

  private final Machine machine = new Machine();
  private JobPriority priority = JOB_PRIORITY_NORMAL;
  private int pieceBytes = 64 << 10;
  private final BackgroundThrottle node =
      new BackgroundThrottle(
          new NodeLoad(
              () -> (long) machine.frames, () -> machine.cpuLoad, () -> (long) machine.logBytes, 2),
          machine);
  private final BackgroundThrottle job = node.withPriority(() -> priority);

  /** Two cores that requests keep busy, unless a test says otherwise. */
  private static final class Machine implements WorkClock {
    /** The clock wraps in each test. */
    static final long FIRST_NANOS = Long.MAX_VALUE - 1_000_000_000;

    long nanos = FIRST_NANOS;
    long cpuNanos;
    long oversleepNanos;
    double cpuLoad = 1;
    double framesPerSecond = 1_000;
    double logBytesPerSecond;
    double frames;
    double logBytes;

    void advance(long by) {
      nanos += by;
      frames += framesPerSecond * by / 1e9;
      logBytes += logBytesPerSecond * by / 1e9;
    }

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public long wallMs() {
      return (nanos - FIRST_NANOS) / 1_000_000;
    }

    @Override
    public long threadCpuNanos() {
      return cpuNanos;
    }

    @Override
    public void sleep(long by) {
      advance(by + oversleepNanos);
    }
  }

  /** Returns the elapsed time as a multiple of the CPU time, which the work takes alone. */
  private double slowdown(Runnable pass, IntToDoubleFunction schedulerSlowdown) {
    long began = machine.nanos;
    for (int piece = 0; piece < PIECES; piece++) {
      machine.cpuNanos += PIECE_CPU_NANOS;
      machine.advance((long) (PIECE_CPU_NANOS * schedulerSlowdown.applyAsDouble(piece)));
      pass.run();
    }
    return (machine.nanos - began) / (double) (PIECES * PIECE_CPU_NANOS);
  }

  private double slowdown(BackgroundThrottle throttle) {
    return slowdown(() -> throttle.pass(pieceBytes, () -> false), piece -> 1);
  }

  @ParameterizedTest
  @CsvSource({"1, 2.5", "2, 2.5", "2.5, 2.5", "4, 4"})
  void pausesOnlyFillUpWhatTheSchedulerLeaves(double byScheduler, double total) {
    assertThat(slowdown(() -> job.pass(pieceBytes, () -> false), piece -> byScheduler))
        .isCloseTo(total, within(0.05));
  }

  @Test
  void aLongWaitForACoreShortensThePausesAfterIt() {
    assertThat(slowdown(() -> job.pass(pieceBytes, () -> false), at -> at % 20 == 0 ? 25 : 1))
        .isCloseTo(2.5, within(0.05));
  }

  @Test
  void aLateWakeUpShortensTheNextPause() {
    machine.oversleepNanos = 10_000_000;
    assertThat(slowdown(job)).isCloseTo(2.5, within(0.05));
  }

  @ParameterizedTest
  @CsvSource({"0, JOB_PRIORITY_NORMAL", "10, JOB_PRIORITY_NORMAL", "10, JOB_PRIORITY_LOW"})
  void anIdleNodeNeverPausesEvenIfTheCoresAreFull(int framesPerSecond, JobPriority chosen) {
    machine.framesPerSecond = framesPerSecond;
    priority = chosen;
    pieceBytes = 1 << 20; // 500 MiB/s
    assertThat(slowdown(job)).isEqualTo(1);
    assertThat(job.isGivingWay()).isFalse();
  }

  @Test
  void theWorksOwnCpuTimeIsNoReasonToPause() {
    machine.cpuLoad = 0.7; // The work has one core, and requests have less than half of the other.
    assertThat(slowdown(job)).isEqualTo(1);
  }

  /** Alone, the pieces move 125 MiB/s and 500 MiB/s. */
  @ParameterizedTest
  @CsvSource({"262144, 1.95", "1048576, 2.5"})
  void fastWorkSparesTheDiskWithinTheSameBound(int bytes, double expected) {
    machine.cpuLoad = 0.5;
    pieceBytes = bytes;
    assertThat(slowdown(job)).isCloseTo(expected, within(0.05));
  }

  /** Alone, the blocks are written at 32.8 MB/s. */
  @ParameterizedTest
  @CsvSource({"0, 2.5", "1e6, 2.5", "8.192e6, 2", "30e6, 1", "200e6, 1"})
  void snapshotsStayAheadOfTheLog(double logBytesPerSecond, double expected) {
    machine.logBytesPerSecond = logBytesPerSecond;
    assertThat(slowdown(() -> node.passBlock(pieceBytes, () -> false), piece -> 1))
        .isCloseTo(expected, within(0.05));
  }

  /**
   * Returns the elapsed time of a restore as a multiple of its idle time. Its replicas use all CPU
   * time that requests leave, and its own thread uses almost none.
   */
  private double restoreSlowdown(double requestShare) {
    machine.cpuLoad = requestShare;
    long idleNanos = 10_000_000;
    long began = machine.nanos;
    for (int piece = 0; piece < PIECES; piece++) {
      machine.cpuNanos += idleNanos / 20;
      machine.advance((long) (idleNanos / (1 - requestShare)));
      job.passReplicated(pieceBytes, () -> false);
    }
    return (machine.nanos - began) / (double) (PIECES * idleNanos);
  }

  /** The last two loads leave room only for the pauses that measure them. */
  @ParameterizedTest
  @CsvSource({"0.02, 2.25", "0.2, 2.25", "0.4, 2.25", "0.5, 2.13", "0.6, 2.66"})
  void aRestorePausesForTheWorkOfItsReplicas(double requestShare, double expected) {
    assertThat(restoreSlowdown(requestShare)).isCloseTo(expected, within(0.08));
  }

  @Test
  void aRestoreFollowsTheLoadAndItsPriority() {
    assertThat(restoreSlowdown(0.1)).isCloseTo(2.25, within(0.08));
    assertThat(restoreSlowdown(0.6)).isLessThan(2.75);
    assertThat(restoreSlowdown(0.1)).isCloseTo(2.25, within(0.15));

    priority = JOB_PRIORITY_LOW;
    assertThat(restoreSlowdown(0)).isCloseTo(5, within(0.1));

    priority = JOB_PRIORITY_HIGH;
    assertThat(restoreSlowdown(0)).isEqualTo(1);

    priority = JOB_PRIORITY_NORMAL;
    machine.framesPerSecond = 0;
    assertThat(restoreSlowdown(0)).isCloseTo(1, within(0.01));
  }

  @Test
  void aChangeOfPriorityAppliesToRunningWork() {
    priority = JOB_PRIORITY_LOW;
    assertThat(slowdown(job)).isCloseTo(5, within(0.1));
    assertThat(job.isGivingWay()).isTrue();

    priority = JOB_PRIORITY_HIGH;
    assertThat(slowdown(job)).isEqualTo(1);

    priority = JOB_PRIORITY_NORMAL;
    assertThat(slowdown(job)).isCloseTo(2.5, within(0.05));
    assertThat(job.isGivingWay()).isFalse();
  }

  @Test
  void aConfiguredLimitHoldsForAllJobsTogetherAtAnyPriority() {
    machine.framesPerSecond = 0;
    BackgroundThrottle limited = node.limitedTo(() -> 1_000_000);
    long began = machine.nanos;
    for (int i = 0; i <= 10; i++) {
      limited.withPriority(() -> JOB_PRIORITY_HIGH).passBlock(100_000, () -> false);
    }
    assertThat(machine.nanos - began).isEqualTo(1_000_000_000L);
  }

  @Test
  void cancellingEndsALongWait() {
    BackgroundThrottle limited = node.limitedTo(() -> 1);
    limited.pass(1_000, () -> false);
    long began = machine.nanos;

    assertThatThrownBy(() -> limited.pass(1_000, () -> machine.nanos != began))
        .isInstanceOf(CancellationException.class);
    assertThat(machine.nanos - began).isLessThan(100_000_000L);
  }
}
