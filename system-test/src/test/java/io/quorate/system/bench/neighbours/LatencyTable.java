package io.quorate.system.bench.neighbours;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.bench.Figures;
import io.quorate.system.harness.ResultTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** What the quiet tenant notices of each load, relative to its puts beside small puts. */
final class LatencyTable {
  private static final int MEDIAN_BOUND = 3;
  private static final int P99_AIM = 2;

  private final ResultTable table =
      new ResultTable(
          "The busy tenant's operations",
          "A second",
          "Quiet put p50 / p99, ms",
          "Quiet get p50 / p99, ms",
          "p50",
          "p99",
          "Errors");
  private final List<String> failed = new ArrayList<>();
  private final List<String> aboveAim = new ArrayList<>();
  private final QuietTenant quiet;
  private final Duration length;
  private final QuietTenant.Observed base;

  /**
   * Measures small puts, for twice as long because all ratios depend on them, and an idle system.
   */
  LatencyTable(QuietTenant quiet, BusyClients smallPuts, Duration length) throws Exception {
    this.quiet = quiet;
    this.length = length;
    base = observe(smallPuts, length.multipliedBy(2));
    addRow("none", "None", "0", quiet.observe(length));
    add(WriteLoads.SMALL_PUTS, smallPuts, base);
  }

  void measure(BusyLoad load, BusyClients busy) throws Exception {
    add(load, busy, observe(busy, length));
  }

  /** While the load builds up, only the quiet tenant's errors count. */
  private QuietTenant.Observed observe(BusyClients busy, Duration time) throws Exception {
    return busy.during(() -> quiet.observe(time.dividedBy(4), time));
  }

  private void add(BusyLoad load, BusyClients busy, QuietTenant.Observed seen) {
    if (busy.perSecond() == 0) {
      failed.add(load.name() + " (no success)");
    }
    addRow(load.name(), load.title(), busy.summary(), seen);
  }

  private void addRow(String name, String title, String rate, QuietTenant.Observed seen) {
    double median = seen.relativeTo(base, 50);
    double p99 = seen.relativeTo(base, 99);
    if (median > MEDIAN_BOUND || !seen.failures().isEmpty()) {
      failed.add(name);
    }
    if (p99 > P99_AIM) {
      aboveAim.add(name);
    }
    String[] row = {
      title,
      rate,
      Figures.latency(seen.puts()),
      Figures.latency(seen.gets()),
      cell("%.1f ×", median),
      cell("%.1f ×", p99),
      seen.failures().toString()
    };
    table.add(row);
    System.out.println(name + ": " + String.join("; ", row));
  }

  /** Prints the table, and returns whether all loads are within the bound. */
  boolean report(String caption) {
    table.note("The ratios compare the slower of put and get with the put beside small puts.");
    System.out.println("\n" + table.text(caption) + "\n");
    System.out.println("errors, or a median above " + MEDIAN_BOUND + " ×: " + failed);
    System.out.println("p99 above the aim of " + P99_AIM + " ×: " + aboveAim + "\n");
    return failed.isEmpty();
  }
}
