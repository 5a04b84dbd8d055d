package io.quorate.storage.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ReconcilePacingTest {
  private final ReconcilePacing pacing = new ReconcilePacing();

  @Test
  void passesSlowDownUntilAnInputChanges() {
    assertThat(passes("n1", 0, 2_800)).hasSize(15);
    assertThat(passes("n1", 3_000, 5_200)).containsExactly(3_000L, 4_000L, 5_000L);
    assertThat(passes("n2", 5_400, 5_600)).containsExactly(5_400L, 5_600L);
  }

  private List<Long> passes(String leader, long fromMs, long toMs) {
    return LongStream.iterate(fromMs, ms -> ms <= toMs, ms -> ms + 200)
        .filter(ms -> pacing.isDue(List.of(leader), ms))
        .boxed()
        .toList();
  }
}
