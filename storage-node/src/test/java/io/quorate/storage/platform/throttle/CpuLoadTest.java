package io.quorate.storage.platform.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
    assertThat(new CpuLoad().getAsDouble()).isBetween(-1.0, 2.0);
  }
}
