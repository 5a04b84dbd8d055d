package io.quorate.system.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class FiguresTest {
  private static final Figures FIRST = new Figures(10, 1, 9, 5, 0, 0);
  private static final Figures SECOND = new Figures(30, 2, 7, 4, 0, 0);

  @Test
  void medianIsTakenOfEachFigureByItself() {
    assertThat(Figures.median(List.of(FIRST, SECOND, new Figures(20, 3, 8, 6, 0, 1))))
        .isEqualTo(new Figures(20, 2, 8, 5, 0, 0));
    assertThat(Figures.median(List.of(FIRST, SECOND)))
        .isEqualTo(new Figures(20, 1.5, 8, 4.5, 0, 0));
  }

  @Test
  void rateShowsFailures() {
    assertThat(FIRST.rate()).isEqualTo("10");
    assertThat(new Figures(1_200, 1, 2, 3, 0, 1.1).rate()).isEqualTo("1,200 (1.1 % failed)");
  }

  @Test
  void turnsShowTheirSpreadAndAnUnfinishedWarmUp() {
    assertThat(new Turns(List.of(FIRST, SECOND), true).rate()).isEqualTo("20 ±50%");
    assertThat(new Turns(List.of(FIRST), false).rate()).isEqualTo("10 (not warm)");
  }
}
