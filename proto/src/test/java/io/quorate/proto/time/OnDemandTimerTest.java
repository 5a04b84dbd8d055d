package io.quorate.proto.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OnDemandTimerTest {
  private final List<Runnable> scheduled = new ArrayList<>();
  private boolean hasWork = true;
  private int runs;
  private final OnDemandTimer timer =
      new OnDemandTimer(scheduled::add, () -> hasWork, () -> runs++);

  @Test
  void itRunsWhileThereIsWorkAndOnceMore() {
    timer.arm();
    timer.arm();
    scheduled.remove(0).run();
    hasWork = false;
    scheduled.remove(0).run();

    assertThat(runs).isEqualTo(2);
    assertThat(scheduled).isEmpty();
    timer.arm();
    assertThat(scheduled).hasSize(1);
  }
}
