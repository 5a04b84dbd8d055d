package io.quorate.gateway.fair;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.batch.FakeLoop;
import io.quorate.runtime.fair.Work;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LoopSchedulerTest {
  private static final int BUSY = 2;
  private static final int QUIET = 3;
  private final FakeLoop loop = new FakeLoop();
  private final LoopScheduler scheduler = new LoopScheduler(loop);
  private final List<Integer> ran = new ArrayList<>();

  private void submit(int tenantId, int tasks, long work) {
    for (int i = 0; i < tasks; i++) {
      scheduler.saw(tenantId);
      scheduler
          .inTurn(tenantId, work, tenantId)
          .onSuccess(id -> {
            ran.add(id);
            loop.spend(5);
          });
    }
  }

  @Test
  void aTenantThatIsAloneNeverWaits() {
    submit(BUSY, 16, 4L * Work.TURN);
    assertThat(ran).hasSize(16);
  }

  @Test
  void besideALightTenantCostlyTasksTakeHalfOfTheTime() {
    scheduler.saw(QUIET);
    submit(BUSY, 16, 2L * Work.TURN);
    loop.advance(80);
    assertThat(ran).hasSize(8);
    loop.advance(80);
    assertThat(ran).hasSize(16);
  }

  @Test
  void theLargestTasksTakeAQuarterOfTheTime() {
    scheduler.saw(QUIET);
    submit(BUSY, 16, 64L * Work.TURN);
    loop.advance(80);
    assertThat(ran).hasSize(4);
  }

  @Test
  void mediumTasksShareOneAllowanceAndSmallOnesNeedNone() {
    scheduler.saw(QUIET);
    submit(BUSY, 16, Work.TURN / 2);
    submit(QUIET, 1, Work.TURN / 2);
    submit(BUSY, 1, Work.OPERATION);
    assertThat(ran).containsExactly(BUSY, BUSY, QUIET, BUSY);
  }

  @Test
  void aCostlyTaskOvertakesTheBacklogOfAnotherTenant() {
    scheduler.saw(QUIET);
    submit(BUSY, 16, 4L * Work.TURN);
    submit(QUIET, 1, 4L * Work.TURN);
    loop.advance(20);
    assertThat(ran).containsExactly(BUSY, QUIET);
  }
}
