package io.quorate.gateway.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.batch.FakeLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The loop's dice always fall on the middle: 120 ms. */
final class DelayedRejectionsTest {
  private final FakeLoop loop = new FakeLoop();
  private final DelayedRejections late = new DelayedRejections(loop);
  private final List<String> told = new ArrayList<>();

  @Test
  void eachIsToldOnceAndLater() {
    add("a");
    loop.advance(50);
    add("b");
    loop.advance(60);
    assertThat(told).isEmpty();
    loop.advance(10);
    assertThat(told).containsExactly("a");
    loop.advance(50);
    assertThat(told).containsExactly("a", "b");
    add("c");
    loop.advance(1_000);
    assertThat(told).containsExactly("a", "b", "c");
  }

  @Test
  void whoeverIsToldMayBeRefusedAgain() {
    late.add(() -> late.add(() -> told.add("again")));
    loop.advance(120);
    assertThat(told).isEmpty();
    loop.advance(120);
    assertThat(told).containsExactly("again");
  }

  /** Its timers would be more each time, forever. */
  @Test
  void whoeverIsRefusedWhileBeingToldLeavesOneTimer() {
    for (int round = 0; round < 5; round++) {
      late.add(() -> add("next"));
      loop.advance(120);
      assertThat(loop.waiting()).as("timers in round " + round).isEqualTo(1);
    }
    loop.advance(1_000);
    assertThat(loop.waiting()).as("timers when all are told").isZero();
  }

  @Test
  void tooManyAreToldAtOnce() {
    for (int i = 0; i < DelayedRejections.MOST; i++) {
      add("late");
    }
    add("now");
    assertThat(told).containsExactly("now");
  }

  private void add(String name) {
    late.add(() -> told.add(name));
  }
}
