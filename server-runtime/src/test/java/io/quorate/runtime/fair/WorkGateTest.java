package io.quorate.runtime.fair;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Test;

final class WorkGateTest {
  private static final int BUSY = 1;
  private static final int QUIET = 2;
  private static final int OTHER = 3;
  private static final long COSTLY = 4L * Work.TURN;

  private record Timer(long dueMs, Runnable task) {}

  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(Timer::dueMs));
  private long nowMs;
  private long tripMs;
  private final Contention contention = new Contention();
  private final WorkGate gate =
      new WorkGate(
          1,
          64,
          contention,
          () -> tripMs * 1_000_000,
          () -> nowMs * 1_000_000,
          (delayMs, task) -> timers.add(new Timer(nowMs + delayMs, task)));
  private final Deque<WorkGate.Permit> running = new ArrayDeque<>();
  private final List<Integer> started = new ArrayList<>();
  private final List<Integer> rejected = new ArrayList<>();

  private void submit(int tenantId, long work, int tasks) {
    contention.saw(tenantId, work, nowMs * 1_000_000);
    for (int i = 0; i < tasks; i++) {
      gate.submit(
          tenantId,
          work,
          1_000,
          permit -> {
            started.add(tenantId);
            running.add(permit);
          },
          () -> rejected.add(tenantId));
    }
  }

  private void advance(long ms) {
    nowMs += ms;
    while (!timers.isEmpty() && timers.peek().dueMs() <= nowMs) {
      timers.remove().task().run();
    }
  }

  @Test
  void aTenantWhoseNeighbourHasLeftIsNotPaced() {
    contention.saw(QUIET, Work.OPERATION, 0);
    advance(10_001);
    submit(BUSY, COSTLY, 100);
    assertThat(started).hasSize(100);
  }

  @Test
  void lightTasksPassTheQueueOfCostlyOnes() {
    submit(QUIET, Work.OPERATION, 1);
    submit(BUSY, COSTLY, 5);
    submit(QUIET, Work.OPERATION, 1);
    assertThat(started).containsExactly(QUIET, BUSY, QUIET);
  }

  @Test
  void manyLightTasksOfOneTenantAreQueuedToo() {
    contention.saw(QUIET, Work.OPERATION, 0);
    submit(BUSY, Work.TURN / 4, 100);
    assertThat(started).as("its own turn, and the window").hasSize(8);
  }

  @Test
  void theWindowGrowsWithTheRoundTrip() {
    tripMs = 80;
    contention.saw(QUIET, Work.OPERATION, 0);

    submit(BUSY, Work.TURN, 20);

    assertThat(started).as("its own turn, and the window").hasSize(9);
  }

  @Test
  void aLargeTaskRunsAloneAndItsPauseLeavesOutTheRoundTrip() {
    tripMs = 80;
    contention.saw(QUIET, Work.OPERATION, 0);
    submit(BUSY, 9L * Work.TURN, 2);

    advance(90);
    running.remove().release(9L * Work.TURN);

    advance(19);
    assertThat(started).hasSize(1);
    advance(1);
    assertThat(started).hasSize(2);
  }

  @Test
  void thePauseOfALocalTaskCountsAllItsTime() {
    tripMs = 80;
    contention.saw(QUIET, Work.OPERATION, 0);
    contention.saw(BUSY, 9L * Work.TURN, 0);
    gate.submitLocal(BUSY, 9L * Work.TURN, 1_000, running::add, () -> rejected.add(BUSY));
    submit(BUSY, 9L * Work.TURN, 1);

    advance(10);
    running.remove().release(9L * Work.TURN);

    advance(19);
    assertThat(started).isEmpty();
    advance(1);
    assertThat(started).hasSize(1);
  }

  @Test
  void aCostlyTaskIsFollowedByAPause() {
    contention.saw(QUIET, Work.OPERATION, 0);
    submit(BUSY, COSTLY, 2);
    advance(40);
    running.remove().release(COSTLY);
    advance(49);
    assertThat(started).hasSize(1);
    advance(1);
    assertThat(started).hasSize(2);
  }

  @Test
  void costlyTenantsGetEqualWorkWithoutPausesDespiteWrongEstimates() {
    contention.saw(OTHER, COSTLY, 0);
    submit(BUSY, 2L * Work.TURN, 8);
    submit(OTHER, 2L * Work.TURN, 24);
    while (started.size() < 20) {
      advance(10);
      running.remove().release((started.get(started.size() - 1) == BUSY ? 8L : 2L) * Work.TURN);
    }
    assertThat(Collections.frequency(started, BUSY)).isBetween(4, 5);
  }

  @Test
  void aFullQueueShedsTheLongestLineAndTheRestExpires() {
    contention.saw(QUIET, Work.OPERATION, 0);
    submit(BUSY, COSTLY, 17);
    submit(OTHER, COSTLY, 1);
    assertThat(rejected).containsExactly(BUSY);
    advance(1_000);
    assertThat(rejected).hasSize(17);
    assertThat(timers).isEmpty();
  }

  @Test
  void aTaskThatThrowsFreesItsPlace() {
    contention.saw(QUIET, Work.OPERATION, 0);
    contention.saw(BUSY, COSTLY, 0);
    gate.submit(
        BUSY,
        COSTLY,
        1_000,
        permit -> {
          throw new IllegalStateException("planted");
        },
        () -> {});
    submit(BUSY, COSTLY, 1);
    assertThat(started).containsExactly(BUSY);
  }

  @Test
  void anUrgentTaskGoesFirstAndIsNeverRejected() {
    contention.saw(QUIET, Work.OPERATION, 0);
    submit(BUSY, COSTLY, 3);
    List<WorkGate.Permit> urgent = new ArrayList<>();
    gate.submitUrgent(BUSY, COSTLY, 100, urgent::add);
    gate.submitUrgent(BUSY, COSTLY, 100, urgent::add);
    running.remove().release(0);
    assertThat(urgent).hasSize(1);
    advance(100);
    assertThat(urgent).hasSize(2);
    assertThat(started).hasSize(1);
  }
}
