package io.quorate.system.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ComparisonTest {
  private final Comparison comparison = new Comparison();

  private static Turns turns(double perSecond, double p99Ms, double failedPercent) {
    return new Turns(List.of(new Figures(perSecond, 1, p99Ms, 100, 0, failedPercent)), true);
  }

  @Test
  void namesEachFigureThatIsBehind() {
    comparison.add(ComparedLoad.PUT_1, turns(90, 8, 2), turns(91, 7, 0));
    assertThat(comparison.behind())
        .containsExactly(
            "Behind etcd in throughput: HTTP put, 1 connection, 0.99 ×",
            "Behind etcd in p99: HTTP put, 1 connection, 8.0 against 7.0 ms",
            "Behind etcd in failures: HTTP put, 1 connection, 2.00 %");
  }

  @Test
  void aSmallDifferenceAtAFixedRateDoesNotCount() {
    comparison.add(ComparedLoad.OPEN_4000, turns(3_999, 5, 0), turns(4_000, 7, 0));
    assertThat(comparison.behind()).isEmpty();
  }
}
