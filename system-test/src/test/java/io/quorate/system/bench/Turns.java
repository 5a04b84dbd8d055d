package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The measured turns of one subject.
 *
 * @param isWarm whether its CPU time per operation was flat before the first turn
 */
public record Turns(List<Figures> all, boolean isWarm) {
  public Figures median() {
    return Figures.median(all);
  }

  /** The median rate, with half the distance between the slowest and the fastest turn. */
  public String rate() {
    DoubleSummaryStatistics rates =
        all.stream().mapToDouble(Figures::perSecond).summaryStatistics();
    double percent = 50 * (rates.getMax() - rates.getMin()) / median().perSecond();
    return median().rate()
        + (all.size() > 1 ? cell(" ±%.0f%%", percent) : "")
        + (isWarm ? "" : " (not warm)");
  }

  double sum(ToDoubleFunction<Figures> figure) {
    return all.stream().mapToDouble(figure).sum();
  }
}
