package io.quorate.system.fault;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.fault.inject.FaultKind;
import io.quorate.system.harness.ResultTable;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The result of a run, as docs/internals/RELIABILITY.md shows it. */
final class FaultReport {
  private final RunResult result;
  private final List<RunResult.Stretch> rounds;
  private final ResultTable summary = new ResultTable("Measure", "Result");

  /** For one report. */
  FaultReport(RunResult result) {
    this.result = result;
    this.rounds = result.slots();
    summary.note("The run took " + Math.round(result.seconds() / 60.0) + " minutes.");
  }

  String soak(String caption) {
    int faults = rounds.stream().mapToInt(round -> round.faults().size()).sum();
    summary.add("Faults injected", cell("%,d", faults));
    summary.add("Operations checked", cell("%,d", result.operationCount()));
    summary.add("Scans checked", cell("%,d", result.scans()));
    addFindings();
    ResultTable byFault =
        new ResultTable(
            "Fault",
            "Rounds",
            "Longest time that a client could not write",
            "Longest time from the end of the fault until all groups served");
    for (FaultKind kind : FaultKind.values()) {
      addRow(byFault, kind.label(), labels -> labels.equals(List.of(kind.label())));
    }
    addRow(byFault, "Two faults at once", labels -> labels.size() > 1);
    return summary.text(caption) + "\n\n" + byFault.text();
  }

  private void addRow(ResultTable table, String title, Predicate<List<String>> faults) {
    List<RunResult.Stretch> some = rounds.stream().filter(r -> faults.test(r.faults())).toList();
    if (!some.isEmpty()) {
      table.add(
          title,
          Integer.toString(some.size()),
          cell("%.1f s", longest(some, RunResult.Stretch::longestOutageMs) / 1e3),
          cell("%.1f s", longest(some, RunResult.Stretch::recoveryMs) / 1e3));
    }
  }

  String leaderKills(String caption) {
    List<RunResult.Stretch> kills = rounds.stream().filter(r -> !r.faults().isEmpty()).toList();
    summary.add("Leaders killed", Integer.toString(kills.size()));
    if (!kills.isEmpty()) {
      summary.add(
          "Longest time that a client could not write",
          medianAndWorst(kills, RunResult.Stretch::longestOutageMs));
      summary.add(
          "Longest time that a group accepted no write",
          medianAndWorst(kills, RunResult.Stretch::longestGroupOutageMs));
    }
    addFindings();
    return summary.text(caption);
  }

  private void addFindings() {
    long writes =
        result.operations().entrySet().stream()
            .filter(count -> count.getKey().matches(".* (Written|Deleted)"))
            .mapToLong(Map.Entry::getValue)
            .sum();
    summary.add(
        "Acknowledged writes lost", cell("%,d of %,d", result.findings().lost().size(), writes));
    summary.add("Consistency violations", cell("%,d", result.findings().violations().size()));
    summary.add("Checks that could not decide", cell("%,d", result.findings().unknown().size()));
    if (!result.passes()) {
      summary.add("Problems", String.join("; ", result.problems()));
    }
  }

  private static String medianAndWorst(
      List<RunResult.Stretch> kills, ToLongFunction<RunResult.Stretch> millis) {
    long[] sorted = kills.stream().mapToLong(millis).sorted().toArray();
    long median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    return cell(
        "%,d ms after the median crash, %,d ms after the worst", median, longest(kills, millis));
  }

  private static long longest(
      List<RunResult.Stretch> some, ToLongFunction<RunResult.Stretch> millis) {
    return some.stream().mapToLong(millis).max().orElseThrow();
  }
}
