package io.quorate.system.bench.age;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TrendTest {
  private static Trend trend(Trend.Kind kind, IntToDoubleFunction sample) {
    Trend trend = new Trend(kind);
    IntStream.rangeClosed(1, Trend.TENTHS)
        .forEach(tenth -> trend.add(tenth, sample.applyAsDouble(tenth)));
    return trend;
  }

  @Test
  void costThatRisesByAQuarterIsNotLevel() {
    assertThat(trend(Trend.Kind.COST, tenth -> tenth == 1 ? 100 : 125).isLevel()).isFalse();
  }

  @Test
  void oneExpensiveSliceDoesNotDecide() {
    Trend cost = trend(Trend.Kind.COST, tenth -> 100);
    cost.add(10, 110);
    cost.add(10, 900);
    assertThat(cost.isLevel()).isTrue();
  }

  @Test
  void sizeMustStopGrowing() {
    assertThat(trend(Trend.Kind.SIZE, tenth -> Math.min(tenth, 5)).isLevel()).isTrue();
    assertThat(trend(Trend.Kind.SIZE, tenth -> 10 + tenth).isLevel()).isFalse();
  }
}
