package io.quorate.storage.background.scrub;

import static io.quorate.storage.background.scrub.ScrubSchedule.AFTER_OPENING_MS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScrubScheduleTest {
  private static final long INTERVAL_MS = 1_000_000;

  private final ScrubSchedule schedule = new ScrubSchedule(() -> INTERVAL_MS);

  @Test
  void existingFilesAreScrubbedSoonAndThenAfterEachPause() {
    schedule.opened(0, false);
    assertThat(schedule.isDue(AFTER_OPENING_MS - 1)).isFalse();
    assertThat(schedule.isDue(AFTER_OPENING_MS)).isTrue();

    schedule.begun(AFTER_OPENING_MS);
    schedule.ended(500_000);
    assertThat(schedule.isDue(500_000 + INTERVAL_MS - 1)).isFalse();
    assertThat(schedule.isDue(500_000 + INTERVAL_MS)).isTrue();
  }

  @Test
  void aRestorePostponesAScrubUntilItIsOverdueOrRequested() {
    schedule.opened(0, false);
    long overdueMs = AFTER_OPENING_MS + ScrubSchedule.MAX_POSTPONED_MS;
    assertThat(schedule.mayBegin(AFTER_OPENING_MS, false)).isTrue();
    assertThat(schedule.mayBegin(overdueMs - 1, true)).isFalse();
    assertThat(schedule.mayBegin(overdueMs, true)).isTrue();

    schedule.request();
    assertThat(schedule.mayBegin(0, true)).isTrue();
  }

  @Test
  void aNewReplicaWaitsForTheInterval() {
    schedule.opened(0, true);
    assertThat(schedule.isDue(INTERVAL_MS - 1)).isFalse();
  }

  @Test
  void aRequestDuringAScrubCausesAnotherOne() {
    schedule.begun(0);
    schedule.request();
    schedule.ended(1);
    assertThat(schedule.isDue(1)).isTrue();
  }

  @Test
  void withoutAnIntervalOnlyRequestsCount() {
    ScrubSchedule manual = new ScrubSchedule(() -> 0);
    manual.opened(0, false);
    assertThat(manual.isDue(INTERVAL_MS)).isFalse();
    manual.request();
    assertThat(manual.isDue(0)).isTrue();
  }
}
