package io.quorate.system.bench.age;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.harness.ResultTable;
import java.util.List;
import java.util.Map;

/** The figures of a finished run. The first system is Quorate. */
public final class AgeResults {
  private static final double LISTED_GROWTH = 1.1;

  private final List<AgeingSystem> systems;

  AgeResults(List<AgeingSystem> systems) {
    this.systems = List.copyOf(systems);
  }

  /** The figures that have grown by more than a tenth. The charts show all of them. */
  public ResultTable table() {
    ResultTable table =
        new ResultTable("Figure that grows", "First tenth", "Last tenth", "Last to first");
    for (AgeingSystem system : systems) {
      String suffix = system.equals(systems.get(0)) ? "" : " (" + system.name() + ")";
      table.note(
          cell("After the warm-up, %s made %,d changes.", system.name(), system.warmChanges()));
      system
          .trends()
          .forEach((title, trend) -> {
            if (trend.lastToFirst() > LISTED_GROWTH) {
              table.add(
                  title + suffix,
                  Trend.format(trend.at(1)),
                  Trend.format(trend.at(Trend.TENTHS)),
                  cell("%.2f ×", trend.lastToFirst()));
            }
          });
    }
    return table;
  }

  public String svg() {
    return TrendPlot.svg(systems);
  }

  /** Prints a verdict on each of Quorate's figures, and returns whether all are level. */
  public boolean judge() {
    Map<String, Trend> trends = systems.get(0).trends();
    trends.forEach((title, trend) ->
        System.out.println(
            cell("%s  %-38s %s", trend.isLevel() ? "level" : "GROWS", title, trend.growth())));
    return trends.values().stream().allMatch(Trend::isLevel);
  }
}
