package io.quorate.system.bench.age;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.harness.ResultTable;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The figures of a finished run. The first system is Quorate. */
public final class AgeResults {
  private final List<AgeingSystem> systems;

  AgeResults(List<AgeingSystem> systems) {
    this.systems = List.copyOf(systems);
  }

  public ResultTable table() {
    ResultTable table =
        new ResultTable(
            row(
                "Figure",
                IntStream.rangeClosed(1, Trend.TENTHS).mapToObj(Integer::toString),
                "Last to first"));
    for (AgeingSystem system : systems) {
      String suffix = system.equals(systems.get(0)) ? "" : " (" + system.name() + ")";
      table.note(
          cell("After the warm-up, %s made %,d changes.", system.name(), system.warmChanges()));
      system
          .trends()
          .forEach(
              (title, trend) ->
                  table.add(
                      row(
                          title + suffix,
                          trend.values().mapToObj(Trend::format),
                          cell("%.2f ×", trend.lastToFirst()))));
    }
    return table;
  }

  private static String[] row(String first, Stream<String> tenths, String last) {
    return Stream.concat(Stream.concat(Stream.of(first), tenths), Stream.of(last))
        .toArray(String[]::new);
  }

  public String svg() {
    return TrendPlot.svg(systems);
  }

  /** Prints a verdict on each of Quorate's figures, and returns whether all are level. */
  public boolean judge() {
    Map<String, Trend> trends = systems.get(0).trends();
    trends.forEach(
        (title, trend) ->
            System.out.println(
                cell("%s  %-38s %s", trend.isLevel() ? "level" : "GROWS", title, trend.growth())));
    return trends.values().stream().allMatch(Trend::isLevel);
  }
}
