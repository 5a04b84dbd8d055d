package io.quorate.storage.data.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.runtime.fair.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AttemptAdmissionTest {
  private final List<Runnable> timers = new ArrayList<>();
  private long nowMs;
  private boolean hasNeighbour;
  private final AttemptAdmission admission =
      new AttemptAdmission(
          tenantId -> hasNeighbour,
          () -> nowMs * 1_000_000,
          (delayMs, task) -> {
            timers.add(task);
            return () -> timers.remove(task);
          });

  private List<AttemptAdmission.Slot> enter(int tenantId, int count, long work, int waitMs) {
    return Stream.generate(() -> admission.enter(tenantId, work, waitMs)).limit(count).toList();
  }

  private void pass(long ms) {
    nowMs += ms;
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  /** A letter for each slot: admitted, queued or rejected. */
  private static String states(List<AttemptAdmission.Slot> slots) {
    return slots.stream()
        .map(slot ->
            slot.isAdmitted().thenApply(is -> is ? "a" : "r").toCompletableFuture().getNow("q"))
        .collect(Collectors.joining());
  }

  @Test
  void hundredsOfNarrowAttemptsRunAtOnce() {
    assertThat(states(enter(1, AttemptAdmission.MAX_RUNNING + 1, 2_700, 4_000)))
        .matches("a{256,}q");
  }

  @Test
  void theExcessStartsInOrderOrIsRejectedAtHalfOfItsTime() {
    var slots = enter(1, 7, Work.TURN, 4_000);
    slots.get(0).release(false);
    assertThat(states(slots)).isEqualTo("aaaaaqq");
    pass(2_001);
    assertThat(states(slots)).isEqualTo("aaaaarr");
    assertThat(timers).isEmpty();
  }

  @Test
  void anAttemptThatCannotFinishInTimeDoesNotStart() {
    var slots = enter(1, 2, Work.TURN, 4_000);
    pass(1_000);
    slots.get(0).release(true);
    assertThat(states(enter(1, 1, Work.TURN, 900))).isEqualTo("r");
    assertThat(states(enter(1, 1, Work.TURN, 4_000))).isEqualTo("a");
  }

  @Test
  void theWindowGrowsWithFastCommitsAndShrinksWithSlowOnes() {
    var slots = enter(1, 20, Work.TURN, 60_000);
    slots.subList(0, 4).forEach(slot -> slot.release(true));
    assertThat(states(slots.subList(4, 20))).matches("a{6}q+");
    pass(1_000);
    slots.subList(4, 10).forEach(slot -> slot.release(true));
    assertThat(states(slots.subList(10, 20))).matches("a{4}q+");
  }

  @Test
  void stuckAttemptsBlockNoOtherTenantAndLaterMakeRoomForTheirOwn() {
    var stuck = enter(1, 8, Work.TURN, 60_000);
    assertThat(states(enter(2, 2, Work.TURN, 4_000))).isEqualTo("aa");
    pass(3_000);
    assertThat(states(stuck)).isEqualTo("aaaaaaaq");
  }

  @Test
  void waitersForAHotKeyLeaveRoomForOtherKeys() {
    for (int i = 0; i < 40; i++) {
      admission.enter(1, Work.TURN, 4_000).blocked();
    }
    assertThat(states(enter(1, 3, Work.TURN, 4_000))).isEqualTo("aaq");
  }

  @Test
  void aLightNeighbourNarrowsTheWindow() {
    hasNeighbour = true;
    assertThat(states(enter(1, 4, Work.TURN, 4_000))).isEqualTo("aaqq");
  }
}
