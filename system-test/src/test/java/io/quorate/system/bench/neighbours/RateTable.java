package io.quorate.system.bench.neighbours;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.harness.ResultTable;
import java.util.ArrayList;
import java.util.List;

/** Compares two rates of each load. The second must reach a share of the first. */
final class RateTable {
  private final ResultTable table;
  private final int leastPercent;
  private final List<String> failed = new ArrayList<>();

  RateTable(String first, String second, int leastPercent) {
    this.table = new ResultTable("Operations a second", first, second, "Share");
    this.leastPercent = leastPercent;
  }

  void add(BusyLoad load, BusyClients first, BusyClients second) {
    double percent = 100 * second.perSecond() / first.perSecond();
    if (first.perSecond() == 0 || percent < leastPercent) {
      failed.add(load.name());
    }
    String[] row = {load.title(), first.summary(), second.summary(), cell("%.0f %%", percent)};
    table.add(row);
    System.out.println(load.name() + ": " + String.join("; ", row));
  }

  /** Prints the table, and returns whether all loads are within the bound. */
  boolean report(String caption) {
    System.out.println("\n" + table.text(caption) + "\n");
    System.out.println("no success, or below " + leastPercent + " %: " + failed + "\n");
    return failed.isEmpty();
  }
}
