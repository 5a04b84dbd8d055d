package io.quorate.system.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ComparisonTest {
  private final Comparison comparison = new Comparison();

  private static Figures figures(double perSecond, double p99Ms) {
    return new Figures(perSecond, 1, p99Ms, 100, 0);
  }

  @Test
  void namesEachFigureThatIsBehind() {
    comparison.add(
        ComparedLoad.PUT_1, new Figures(90, 1, 8, 9, 2), figures(91, 7), figures(100, 9));
    assertThat(comparison.behind())
        .containsExactly(
            "Behind etcd in throughput: HTTP put, 1 connection, 0.99 ×",
            "Behind etcd in p99: HTTP put, 1 connection, 8.0 against 7.0 ms",
            "Behind etcd in failures: HTTP put, 1 connection, 2.00 %",
            "Behind the baseline in throughput: HTTP put, 1 connection, 0.90 ×");
  }

  @Test
  void smallDifferencesFromTheBaselineAndAtAFixedRateDoNotCount() {
    comparison.add(ComparedLoad.PUT_1, figures(96, 7), figures(96, 7), figures(100, 5));
    comparison.add(ComparedLoad.OPEN_4000, figures(3_999, 5), figures(4_000, 7), null);
    assertThat(comparison.behind()).isEmpty();
  }
}
