package io.quorate.storage.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class CpuLoadTest {
  @Test
  void whatTheHostTakesAwayIsNotIdle() {
    List<Long> before = CpuLoad.parse("cpu  100 0 50 800 10 0 5 35 7 0");
    List<Long> after = CpuLoad.parse("cpu  130 0 60 810 10 0 5 85 9 0");
    assertThat(CpuLoad.stolen(before, after)).isEqualTo(0.5);
    assertThat(CpuLoad.stolen(after, after)).isZero();
  }

  @Test
  void systemsWithoutSuchTimesHaveTheJvmsLoad() {
    assertThat(CpuLoad.stolen(CpuLoad.parse(""), CpuLoad.parse(""))).isZero();
    AtomicLong requests = new AtomicLong();
    assertThat(new CpuLoad(requests::incrementAndGet).getAsDouble()).isBetween(-1.0, 2.0);
  }

  @Test
  void withoutRequestsNobodyNeedsTheCores() {
    AtomicLong requests = new AtomicLong(5);
    List<String> states = new ArrayList<>();
    CpuLoad load = new CpuLoad(requests::get);
    var unusedFirst = load.getAsDouble(); // Of a time that is too short.
    for (int more : new int[] {3, 0, 3, 0}) {
      requests.addAndGet(more);
      long end = System.nanoTime() + 50_000_000;
      while (System.nanoTime() - end < 0) {
        Thread.onSpinWait();
      }
      states.add(load.getAsDouble() > 0 ? "busy" : "idle");
    }
    assertThat(states).containsExactly("busy", "idle", "busy", "idle");
  }
}
