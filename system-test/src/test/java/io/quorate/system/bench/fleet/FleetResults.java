package io.quorate.system.bench.fleet;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.bench.Figures;
import io.quorate.system.bench.fleet.FleetOptions.Part;
import io.quorate.system.bench.fleet.FleetOptions.Product;
import io.quorate.system.harness.ResultPage;
import io.quorate.system.harness.ResultTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The tables of the fleet benchmark, and the reasons for which it fails. */
public final class FleetResults {
  static final String NONE = "–";

  /** One part, on one system, with one size of the fleet. */
  record Case(int planes, Part part, Product system) {
    @Override
    public String toString() {
      return planes + " planes, " + system.title + ", " + part;
    }
  }

  /** The cells that don't come from the planes' tally. */
  record Outcome(String watchesBack, String cores, String residentMib, String remark) {
    static Outcome remark(String remark) {
      return new Outcome(NONE, NONE, NONE, remark);
    }
  }

  private final Map<Case, List<String>> rows =
      new TreeMap<>(
          Comparator.comparingInt(Case::planes)
              .thenComparing(Case::part)
              .thenComparing(Case::system));
  private final List<String> failures = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  void note(String sentence) {
    notes.add(sentence);
  }

  void add(Case measured, Outcome outcome, Tally tally) {
    check(measured.toString(), tally);
    List<String> cells =
        List.of(
            outcome.watchesBack(),
            tally.updateNanos.getTotalCount() == 0 ? NONE : Figures.latency(tally.updateNanos),
            cell("%,d", tally.errorCount()),
            cell("%,d", tally.cancelledWatches),
            cell("%,d", tally.deposedPlanes),
            outcome.cores(),
            outcome.residentMib(),
            outcome.remark());
    rows.put(measured, cells);
    System.out.println(measured + ": " + String.join(" | ", cells));
  }

  /** Prints the errors of a period, and keeps its wrong results as failures. */
  void check(String period, Tally tally) {
    tally.errors.forEach(
        (error, count) -> System.out.println("  " + period + ": " + count + " × " + error));
    tally.wrong.forEach((wrong, count) -> failures.add(period + ": wrong result: " + wrong));
  }

  void addFailed(Case failed, String reason, Tally tally) {
    add(failed, Outcome.remark("Failed: " + reason), tally);
    fail(failed.toString(), reason);
  }

  /** Gives a reason to a case that has no row yet. */
  void addNotRun(Case skipped, String reason) {
    List<String> cells = new ArrayList<>(Collections.nCopies(7, NONE));
    cells.add("Not run: " + reason);
    if (rows.putIfAbsent(skipped, cells) == null) {
      fail(skipped.toString(), "not run: " + reason);
    }
  }

  void fail(String what, String reason) {
    failures.add(what + ": " + reason);
  }

  void addMemory(int fewer, GatewayMemory before, int more, GatewayMemory after) {
    double heap = (after.heapBytes() - before.heapBytes()) / 1e3 / (more - fewer);
    double outside = (after.nativeBytes() - before.nativeBytes()) / 1e3 / (more - fewer);
    ResultTable memory =
        new ResultTable(
            "Connections", "Heap for each, KB", "Native memory for each, KB", "Together, KB");
    memory.add(
        cell("From %,d to %,d", fewer, more),
        cell("%.1f", heap),
        cell("%.1f", outside),
        cell("%.1f", heap + outside));
    System.out.println(memory.text());
  }

  public void publish(ResultPage page) throws IOException {
    if (!rows.isEmpty()) {
      page.publish("fleet", table());
    }
  }

  ResultTable table() {
    ResultTable table =
        new ResultTable(
            "Planes",
            "Situation",
            "System",
            "All watches back",
            "Update p50 / p99, ms",
            "Errors",
            "Cancelled watches",
            "Deposed",
            "CPU, cores",
            "Resident memory, MiB",
            "Remark");
    notes.forEach(table::note);
    rows.forEach((measured, cells) -> {
      List<String> row =
          new ArrayList<>(
              List.of(
                  Integer.toString(measured.planes()),
                  measured.part().title,
                  measured.system().title));
      row.addAll(cells);
      table.add(row.toArray(String[]::new));
    });
    return table;
  }

  public List<String> failures() {
    return List.copyOf(failures);
  }
}
