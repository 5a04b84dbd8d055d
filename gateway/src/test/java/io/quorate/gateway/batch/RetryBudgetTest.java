package io.quorate.gateway.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RetryBudgetTest {
  private final FakeLoop loop = new FakeLoop();
  private final RetryBudget budget = new RetryBudget(loop);

  @Test
  void manyRetriesAreSpreadOverASecondAndDelayNoOtherTenant() {
    int[] delaysMs = IntStream.range(0, 5_000).map(_ -> budget.delayMs(7, 0)).toArray();

    assertThat(delaysMs[99]).isLessThanOrEqualTo(2);
    assertThat(delaysMs[350]).isBetween(500, 502);
    assertThat(delaysMs[4_999]).isBetween(1_000, 1_002);
    assertThat(budget.delayMs(8, 0)).isLessThanOrEqualTo(2);
    loop.advance(1_002);
    assertThat(budget.delayMs(7, 0)).isLessThanOrEqualTo(2);
  }
}
