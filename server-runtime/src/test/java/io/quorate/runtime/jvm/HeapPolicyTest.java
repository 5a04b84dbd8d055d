package io.quorate.runtime.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.runtime.jvm.HeapPolicy.Step;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HeapPolicyTest {
  private static final long IDLE = 1 << 20;
  private static final long LIGHT = 8 << 20;
  private static final long BUSY = 100 << 20;

  private final HeapPolicy policy = new HeapPolicy();
  private long survivedBytes = 20 << 20;
  private boolean isShrunk;

  @Test
  void theHeapShrinksOnceAfterAnIdleMinute() {
    assertThat(run(20, BUSY)).isEmpty();
    assertThat(run(58, IDLE)).isEmpty();
    assertThat(run(2, IDLE)).containsExactly(Step.SHRINK);
    assertThat(run(3_600, IDLE)).isEmpty();
  }

  @Test
  void shortBurstsCauseNoPause() {
    run(60, IDLE);
    for (int burst = 0; burst < 5; burst++) {
      assertThat(run(8, BUSY)).isEmpty();
      assertThat(run(2, LIGHT)).isEmpty();
    }
  }

  @Test
  void sustainedLoadRestoresTheHeap() {
    run(60, IDLE);
    assertThat(run(8, BUSY)).isEmpty();
    assertThat(run(2, BUSY)).containsExactly(Step.GROW);
  }

  @Test
  void theHeapKeepsItsSizeLongerAfterEachShrinking() {
    run(60, IDLE);
    for (int seconds : List.of(60, 120, 240, 480, 600, 600)) {
      // A burst that fills the small heap grows it by itself.
      isShrunk = false;
      assertThat(run(2, BUSY)).isEmpty();
      assertThat(run(seconds - 2, IDLE)).isEmpty();
      assertThat(run(2, IDLE)).containsExactly(Step.SHRINK);
    }
  }

  @Test
  void aWarmServerKeepsItsHeapThroughALull() {
    run(30, BUSY);
    assertThat(run(898, IDLE)).isEmpty();
    assertThat(run(2, IDLE)).containsExactly(Step.SHRINK);
  }

  @Test
  void garbageIsCollectedEarlyUnlessManyObjectsAreLive() {
    long allowed = 192 << 20;
    assertThat(HeapPolicy.isCollectionDue(190 << 20, 20 << 20, allowed)).isFalse();
    assertThat(HeapPolicy.isCollectionDue(200 << 20, 20 << 20, allowed)).isTrue();
    assertThat(HeapPolicy.isCollectionDue(290 << 20, 100 << 20, allowed)).isFalse();
    assertThat(HeapPolicy.isCollectionDue(310 << 20, 100 << 20, allowed)).isTrue();
    assertThat(HeapPolicy.isCollectionDue(1_000 << 20, 300 << 20, allowed)).isFalse();
  }

  @Test
  void aLightLoadChangesNeitherSize() {
    assertThat(run(3_600, LIGHT)).isEmpty();
    isShrunk = true;
    assertThat(run(3_600, LIGHT)).isEmpty();
  }

  @Test
  void aHeapFullOfLiveObjectsIsNotCollectedAgainUntilTheyAreGone() {
    survivedBytes = 250 << 20;
    assertThat(run(60, IDLE)).containsExactly(Step.SHRINK);
    isShrunk = false;
    assertThat(run(3_600, IDLE)).isEmpty();
    survivedBytes = 20 << 20;
    assertThat(run(60, IDLE)).containsExactly(Step.SHRINK);
  }

  @Test
  void aLongPauseStopsShrinkingForADay() {
    run(60, IDLE);
    policy.paused(800);
    assertThat(run(10, BUSY)).containsExactly(Step.GROW);
    assertThat(run(86_000, IDLE)).isEmpty();
    assertThat(run(600, IDLE)).containsExactly(Step.SHRINK);
  }

  @Test
  void objectsThatSurvivedDuringABurstDoNotPreventShrinking() {
    run(600, IDLE);
    survivedBytes = 250 << 20;
    run(20, BUSY);
    assertThat(run(60, IDLE)).containsExactly(Step.SHRINK);
  }

  private List<Step> run(int seconds, long bytesPerSecond) {
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < seconds; i += HeapPolicy.CHECK_SECONDS) {
      Step step = policy.next(bytesPerSecond * HeapPolicy.CHECK_SECONDS, survivedBytes, isShrunk);
      if (step != Step.KEEP) {
        steps.add(step);
        isShrunk = step == Step.SHRINK;
      }
    }
    return steps;
  }
}
